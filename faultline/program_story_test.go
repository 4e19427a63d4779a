//go:build linux

package faultline

import (
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/unit"
	"github.com/hmdsefi/faultline/internal/runner/world/image"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// fetchBody returns the body of an answer, or "".
func fetchBody(url string) string {
	resp, err := (&http.Client{Timeout: time.Second}).Get(url)
	if err != nil {
		return ""
	}
	defer func() { _ = resp.Body.Close() }()
	body, _ := io.ReadAll(resp.Body)
	return string(body)
}

// storyOfSetup returns the story of a run in one line.
func storyOfSetup(t *testing.T, setup func(*World)) string {
	t.Helper()
	var opt Options
	opt.Net.Contents = true
	out, err := Once(opt, 1, setup)
	if err != nil {
		t.Fatal(err)
	}
	lines, err := out.Story()
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(strings.Join(lines, " ")), " ")
}

func TestOverlappingRequestsKeepTheirAnswers(t *testing.T) {
	simulatedOnly(t)
	story := storyOfSetup(t, func(w *World) {
		w.GoServer("echo", func(*Node) {
			_ = http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
				time.Sleep(30 * time.Millisecond)
				_, _ = io.WriteString(rw, r.URL.Path)
			}))
		})
		w.GoClient("c1", func(c *Client) {
			time.Sleep(time.Second)
			c.Invoke("both", nil)
			go fetchBody("http://echo/first")
			time.Sleep(15 * time.Millisecond)
			w.Fail("it ends", "with %s", fetchBody("http://echo/second"))
		})
	})
	if strings.Contains(story, "GET /second → 200 OK: /first") || !strings.Contains(story, "/first [response to GET /first]") {
		t.Error(story)
	}
}

func TestStoryHasEachWaitOfADeadlock(t *testing.T) {
	simulatedOnly(t)
	lockTwice := func(*testing.T) {
		var mu sync.Mutex
		for range 2 {
			mu.Lock()
		}
	}
	for name, body := range map[string]func(*testing.T){
		"the test function": lockTwice,
		"another goroutine": func(t *testing.T) { go lockTwice(t) },
		"a bubble":          func(t *testing.T) { synctest.Test(t, lockTwice) },
	} {
		story := storyOfSetup(t, func(w *World) { w.parts.AddTest(unit.Test{Name: "TestX", Limit: time.Hour, Body: body}) })
		if !strings.Contains(story, "waits forever for lock 1, which was locked at program_story_test.go:") {
			t.Errorf("%s: %s", name, story)
		}
	}
}

func TestRelayWritesForItsCaller(t *testing.T) {
	simulatedOnly(t)
	var served string
	storyOfSetup(t, func(w *World) {
		w.GoServer("back", func(*Node) { _ = http.ListenAndServe(":80", nil) })
		front := w.GoServer("front", func(*Node) {
			forward, _ := image.NewForward("127.0.0.1", 8000, "back:80")
			_ = image.Forwards{forward}.Start()
			_ = http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
				fetchBody("http://localhost:8000/")
			}))
		})
		w.parts.Programs.Net.NoteRelay(front.Node, "127.0.0.1:8000", "back:80")
		w.parts.Sim.OnCall(func(site kernel.Site) {
			if task, ok := site.Call.For.(fact.Task); ok && site.Op == kernel.OpRequest {
				served = task.Text
			}
		})
		w.GoClient("c1", func(*Client) {
			time.Sleep(time.Second)
			fetchBody("http://front/orders")
		})
	})
	if served != "GET /orders" {
		t.Errorf("the relay's request serves %q, want GET /orders", served)
	}
}
