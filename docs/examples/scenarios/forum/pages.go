package main

import (
	"crypto/rand"
	"fmt"
	"html"
	"net/http"
	"strings"
	"sync/atomic"
	"time"
)

// A restart resets these statistics.
var (
	started = time.Now()
	views   atomic.Int64
)

// showPage adds a token that differs in each answer.
func showPage(w http.ResponseWriter, body string) {
	const page = "<!doctype html>\n<meta name=\"csrf\" content=\"%s\">\n%s\n<footer>%d page views</footer>\n"
	_, _ = fmt.Fprintf(w, page, rand.Text(), body, views.Add(1)) // the client may be gone
}

// showIndex lists the threads on one line, in the order of a map.
func (f *forum) showIndex(w http.ResponseWriter, _ *http.Request) {
	f.mu.Lock()
	defer f.mu.Unlock()
	var items strings.Builder
	for _, t := range f.threads {
		fmt.Fprintf(&items, `<li><a href="/threads/%d">%s</a> by %s, %d replies</li>`,
			t.Number, html.EscapeString(t.Title), html.EscapeString(t.Author), len(t.Replies))
	}
	showPage(w, "<ul>"+items.String()+"</ul>")
}

func (f *forum) showThread(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	defer f.mu.Unlock()
	t := f.threads[threadNumber(r)]
	if t == nil {
		http.NotFound(w, r)
		return
	}
	var body strings.Builder
	fmt.Fprintf(&body, "<h1>#%d %s</h1>\n", t.Number, html.EscapeString(t.Title))
	fmt.Fprintf(&body, "<p>Opened on %s</p>\n", t.Opened.Format(time.RFC1123))
	fmt.Fprintf(&body, "<p>Closes on %s</p>\n", t.Closes.Format(time.DateTime))
	fmt.Fprintf(&body, "<p>Searchable: %t</p>\n<aside>%s</aside>\n", t.Indexed, html.EscapeString(t.LinkPreview))
	for _, reply := range t.Replies {
		fmt.Fprintf(&body, "<blockquote>%s wrote %s ago: %s</blockquote>\n",
			html.EscapeString(reply.User), time.Since(reply.At).Round(time.Second), html.EscapeString(reply.Text))
	}
	showPage(w, body.String())
}

// showTitles shows one title on each page. The number of pages can be out of date.
func (f *forum) showTitles(w http.ResponseWriter, r *http.Request) {
	var next string
	for _, title := range f.titles() {
		if next == "" && title > r.FormValue("after") {
			next = title
		}
	}
	showPage(w, fmt.Sprintf("<h1>%s</h1>\n<nav>%d pages</nav>", html.EscapeString(next), f.total()))
}

func (f *forum) showMetrics(w http.ResponseWriter, _ *http.Request) {
	f.mu.Lock()
	defer f.mu.Unlock()
	_, _ = fmt.Fprintf(w, "threads %d\npage_views %d\nstart_time_seconds %d\n", len(f.threads), views.Load(), started.Unix())
}
