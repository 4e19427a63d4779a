// Command forum is a web site with forms, cookies and HTML pages, on an append-only file. It is correct, but it does
// many things that look wrong to a test that compares runs. Its comments point them out.
package main

import (
	"crypto/rand"
	"fmt"
	"log"
	"net/http"
	"strconv"
	"time"

	"github.com/hmdsefi/faultline/docs/examples/scenarios/internal/limits"
)

func main() {
	f := &forum{sessions: map[string]string{}, threads: map[int]*thread{}}
	var err error
	if f.journal, err = openJournal(f.apply); err != nil {
		log.Fatal(err)
	}
	f.total = limits.Cached(20*time.Second, func() int { return len(f.titles()) })
	go f.index()
	f.removeClosed()
	http.HandleFunc("POST /sessions", f.signIn)
	http.HandleFunc("POST /threads", f.signedIn(f.open))
	http.HandleFunc("POST /threads/{number}/replies", f.signedIn(f.reply))
	http.HandleFunc("POST /threads/{number}/extend", f.signedIn(f.extend))
	http.HandleFunc("POST /threads/{number}/preview", f.signedIn(f.preview))
	http.HandleFunc("POST /threads/{number}/delete", f.signedIn(f.remove))
	http.HandleFunc("GET /{$}", f.showIndex)
	http.HandleFunc("GET /threads/{number}", f.showThread)
	http.HandleFunc("GET /titles", f.showTitles)
	http.HandleFunc("GET /metrics", f.showMetrics)
	log.Fatal(http.ListenAndServe(":80", limits.Rate(30, limits.Pool(3, http.HandlerFunc(serveWholeForms)))))
}

// serveWholeForms refuses a request that was cut off. FormValue would take its fields as empty.
func serveWholeForms(w http.ResponseWriter, r *http.Request) {
	if err := r.ParseForm(); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	http.DefaultServeMux.ServeHTTP(w, r)
}

func (f *forum) signIn(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	defer f.mu.Unlock()
	session := rand.Text()
	f.record(event{Kind: "sign in", User: r.FormValue("user"), Text: session})
	http.SetCookie(w, &http.Cookie{Name: "session", Value: session, Path: "/"})
	http.Redirect(w, r, "/", http.StatusSeeOther)
}

func (f *forum) signedIn(next func(w http.ResponseWriter, r *http.Request, user string)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var user string
		if cookie, err := r.Cookie("session"); err == nil {
			f.mu.Lock()
			user = f.sessions[cookie.Value]
			f.mu.Unlock()
		}
		if user == "" {
			http.Error(w, "sign in first", http.StatusUnauthorized)
			return
		}
		next(w, r, user)
	}
}

// open reserves a number first, so a failure leaves a gap. The loser of a race for a title gets status 503.
func (f *forum) open(w http.ResponseWriter, r *http.Request, user string) {
	title := r.FormValue("title")
	f.mu.Lock()
	if f.hasTitle(title) {
		f.mu.Unlock()
		http.Error(w, "the title is taken", http.StatusConflict)
		return
	}
	f.record(event{Kind: "reserve"})
	number := f.lastNumber
	f.mu.Unlock()

	f.mu.Lock()
	defer f.mu.Unlock()
	if f.hasTitle(title) {
		http.Error(w, "duplicate title", http.StatusServiceUnavailable)
		return
	}
	f.record(event{Kind: "open", Thread: number, User: user, Text: title})
	http.Redirect(w, r, fmt.Sprint("/threads/", number), http.StatusSeeOther)
}

func threadNumber(r *http.Request) int {
	number, _ := strconv.Atoi(r.PathValue("number")) // no thread has the number 0
	return number
}

// submit records an event of the request's thread, and redirects to the thread.
func (f *forum) submit(w http.ResponseWriter, r *http.Request, e event) {
	if !f.change(threadNumber(r), e) {
		http.NotFound(w, r)
		return
	}
	http.Redirect(w, r, fmt.Sprint("/threads/", threadNumber(r)), http.StatusSeeOther)
}

func (f *forum) reply(w http.ResponseWriter, r *http.Request, user string) {
	f.submit(w, r, event{Kind: "reply", User: user, Text: r.FormValue("text")})
}

// extend changes nothing but a time.
func (f *forum) extend(w http.ResponseWriter, r *http.Request, _ string) {
	f.submit(w, r, event{Kind: "extend"})
}

// preview fetches a link. If that fails, it records the error on purpose.
func (f *forum) preview(w http.ResponseWriter, r *http.Request, _ string) {
	client := http.Client{Timeout: time.Second}
	resp, err := client.Head(r.FormValue("link"))
	if err == nil {
		err = resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			err = fmt.Errorf("the link answers %s", resp.Status)
		}
	}
	if err != nil {
		f.change(threadNumber(r), event{Kind: "preview", Text: err.Error()})
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	f.submit(w, r, event{Kind: "preview", Text: resp.Header.Get("Content-Type")})
}

// remove may crash after it has emptied the thread, and a retry then finishes it. Two calls at once can both succeed.
func (f *forum) remove(w http.ResponseWriter, r *http.Request, _ string) {
	if !f.change(threadNumber(r), event{Kind: "empty"}) {
		http.NotFound(w, r)
		return
	}
	f.change(threadNumber(r), event{Kind: "delete"})
	http.Redirect(w, r, "/", http.StatusSeeOther)
}
