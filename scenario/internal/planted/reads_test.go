package planted

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"text/template"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/scenario"
)

func TestReadSeesHalfATransfer(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			from, to := 100, 0
			a.change("POST /", func() {
				from -= 30
				if a.hasBug {
					a.Unlock()
					a.Lock()
				}
				to += 30
			})
			a.show("GET /", func() any { return object{"from": from, "to": to} })
		},
		bug:   `GET / sees POST / half done`,
		fixed: `1 read beside a step(?s).*data races were not checked`,
	}.check(t)
}

func TestListAndItsTotal(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			var items []string
			a.change("POST /", func() { items = append(items, "tea") })
			a.HandleFunc("GET /", func(w http.ResponseWriter, _ *http.Request) {
				page := object{}
				a.locked(func() { page["items"] = items })
				a.locked(func() { page["total"] = len(items) })
				_ = json.NewEncoder(w).Encode(page)
			})
		},
		fixed: `note: GET / can mix the states before and after POST /`,
	}.check(t)
}

func TestOvertakenReadFillsTheCache(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			var cache atomic.Pointer[int]
			a.change("POST /", func() {
				save(load[int]() + 1)
				cache.Store(nil)
			})
			a.HandleFunc("GET /", func(w http.ResponseWriter, _ *http.Request) {
				if !a.hasBug {
					a.Lock()
					defer a.Unlock()
				}
				n := cache.Load()
				if n == nil {
					n = new(load[int]())
					cache.Store(n)
				}
				_ = json.NewEncoder(w).Encode(n)
			})
		},
		bug: `POST / and GET / at once can leave data too low`,
	}.check(t)
}

// Only package template synchronizes between the two calls.
func TestReadsShareATemplate(t *testing.T) {
	service{
		steps: func(s *scenario.Scenario, api *scenario.API) {
			postAndGet(s, api)
			api.Read("GET /other")
		},
		routes: func(a *app) {
			pathIs := func(path string) template.FuncMap { return template.FuncMap{"path": func() string { return path }} }
			shared := template.Must(template.New("").Funcs(pathIs("")).Parse(`{"path": "{{path}}", "posts": {{.}}}`))
			a.change("POST /", func() { save(load[int]() + 1) })
			a.HandleFunc("GET /", func(w http.ResponseWriter, r *http.Request) {
				page, posts := shared, load[int]()
				if !a.hasBug {
					page = template.Must(shared.Clone())
				}
				page.Funcs(pathIs(r.URL.Path))
				_ = page.Execute(w, posts)
			})
		},
		bug: `GET / and GET /other at once disturb each other`,
	}.check(t)
}

// A step loads the data too, so only the first reads after a start can meet there.
func TestReadsLoadLazilyAfterAStart(t *testing.T) {
	service{
		faults: kills,
		steps:  postAndGet,
		routes: func(a *app) {
			var isLoaded atomic.Bool
			var posts atomic.Int64
			a.change("POST /", func() {
				save(load[int64]() + 1)
				posts.Store(load[int64]())
				isLoaded.Store(true)
			})
			a.HandleFunc("GET /", func(w http.ResponseWriter, _ *http.Request) {
				if !isLoaded.Swap(true) || !a.hasBug {
					a.locked(func() { posts.Store(load[int64]()) })
				}
				_ = json.NewEncoder(w).Encode(posts.Load())
			})
		},
		bug: `two GET / at once disturb each other`,
	}.check(t)
}

// The read takes other locks first, but the first run of the pair holds it where it loads the greeting.
func TestFirstUseIsHeldFirst(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			var isLoaded atomic.Bool
			var posts int
			var greeting string
			a.change("POST /", func() { posts++ })
			a.HandleFunc("GET /", func(w http.ResponseWriter, _ *http.Request) {
				page := object{}
				a.locked(func() { page["posts"] = posts })
				if !isLoaded.Swap(true) || !a.hasBug {
					a.locked(func() { greeting = "hello" })
				}
				a.locked(func() { page["greeting"] = greeting })
				_ = json.NewEncoder(w).Encode(page)
			})
		},
		needsWholeSearch: true,
		bug:              `finding 1, in 1 run: race: two GET / at once disturb each other(?s:.*)seed: .*:race\.\w+\.0\n`,
	}.check(t)
}

func TestCutAnswerIsCached(t *testing.T) {
	service{
		faults: []fault.Kind{fault.CutAnswer},
		steps: func(s *scenario.Scenario, api *scenario.API) {
			s.Fake("terms.example.com", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				_, _ = io.WriteString(w, strings.Repeat("terms ", 200))
			}))
			postAndGet(s, api)
		},
		routes: func(a *app) {
			var terms []byte
			a.change("POST /", func() { save(load[int]() + 1) })
			a.show("GET /", func() any {
				if terms == nil {
					if body, err := download("http://terms.example.com"); err == nil || a.hasBug {
						terms = body
					}
				}
				return object{"posts": load[int](), "terms": len(terms)}
			})
		},
		bug:   `a fault in GET / can leave terms too low`,
		fixed: `a fault can make GET / succeed with a wrong response`,
	}.check(t)
}

func download(url string) ([]byte, error) {
	response, err := http.Get(url)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	return io.ReadAll(response.Body)
}

// The first write creates the directory, which is harmless. The bug is a helper that writes in place.
func TestHelperWritesFilesInPlace(t *testing.T) {
	service{
		steps: func(_ *scenario.Scenario, api *scenario.API) {
			api.Step("PUT /a", "")
			api.Step("PUT /b", "")
			api.Read("GET /")
		},
		routes: func(a *app) {
			write := func(name string) {
				must(os.MkdirAll("items", 0o700))
				if a.hasBug {
					must(os.WriteFile("items/"+name, []byte(name), 0o600))
					return
				}
				must(errors.Join(os.WriteFile("new", []byte(name), 0o600), os.Rename("new", "items/"+name)))
			}
			a.change("PUT /a", func() { write("a") })
			a.change("PUT /b", func() { write("b") })
			a.HandleFunc("GET /", func(w http.ResponseWriter, _ *http.Request) {
				files, err := os.ReadDir("items")
				if err != nil {
					w.WriteHeader(http.StatusInternalServerError)
					return
				}
				items := []object{}
				for _, file := range files {
					data, _ := os.ReadFile("items/" + file.Name())
					items = append(items, object{"name": file.Name(), "size": len(data)})
				}
				_ = json.NewEncoder(w).Encode(items)
			})
		},
		needsWholeSearch: true,
		bug:              `dirty read at:\n.*os.WriteFile\("items/(?s:.*)also: .*PUT /(?s:.*): 1 finding in`,
		fixed:            `GET / can find nothing while PUT /a runs`,
	}.check(t)
}
