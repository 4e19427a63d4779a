//go:build linux

package faultline

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/simnet"
)

// askAndFail adds a client that fails the run with the answer to its last request. It waits a second before each.
func askAndFail(w *World, urls ...string) {
	w.GoClient("user", func(*Client) {
		var answer string
		for _, url := range urls {
			time.Sleep(time.Second)
			answer = fetchBody(url)
		}
		w.Fail("the answer is right", "it is %q", answer)
	})
}

func TestStoryKnowsAnAnswerThatLeavesWithTheCrash(t *testing.T) {
	simulatedOnly(t)
	story := storyOfSetup(t, func(w *World) {
		w.GoServer("app", func(*Node) { serveText(strings.ToUpper) })
		w.Script(fault.Fault{Kind: fault.Kill, For: time.Second, When: fault.Trigger{Node: "app", Op: "send", Message: "data"}})
		askAndFail(w, "http://app/seat")
	})
	if !strings.Contains(story, "200 OK") || strings.Contains(story, "no response") {
		t.Error(story)
	}
}

func TestStoryHasAFailedStat(t *testing.T) {
	simulatedOnly(t)
	story := storyOfSetup(t, func(w *World) {
		w.GoServer("app", func(*Node) {
			_ = os.Mkdir("/draft", 0o700)
			time.AfterFunc(1100*time.Millisecond, func() { _ = os.Remove("/draft") })
			serveText(func(path string) string {
				time.Sleep(200 * time.Millisecond)
				return fmt.Sprint(exists(path))
			})
		})
		askAndFail(w, "http://app/draft")
	})
	if !regexp.MustCompile(`removes draft.* does not find draft.* 200 OK`).MatchString(story) {
		t.Error(story)
	}
}

func TestStoryFoldsALoopOverFiles(t *testing.T) {
	simulatedOnly(t)
	story := storyOfSetup(t, func(w *World) {
		w.GoServer("app", func(*Node) {
			serveText(func(path string) string {
				if path != "/init" {
					return "none"
				}
				for _, letter := range "abcdefghijklm" {
					_ = os.Mkdir("/shelf-"+string(letter), 0o700)
				}
				return "done"
			})
		})
		app := fault.Target{Nodes: []string{"app"}}
		w.Script(fault.Fault{Kind: fault.PowerLoss, At: 1500 * time.Millisecond, For: time.Second, Target: app})
		askAndFail(w, "http://app/init", "http://app/shelves")
	})
	if n := strings.Count(story, "makes the directory"); n < 1 || n > 2 {
		t.Error(story)
	}
}

func TestStoryHasTheWriteThatLosesAnUpdate(t *testing.T) {
	simulatedOnly(t)
	story := storyOfSetup(t, func(w *World) {
		w.GoServer("store", func(*Node) {
			list := ""
			panic(http.ListenAndServe(":80", http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
				if body, _ := io.ReadAll(r.Body); len(body) > 0 {
					list = string(body)
					return
				}
				_, _ = io.WriteString(rw, list)
			})))
		})
		w.GoServer("app", func(*Node) {
			http.DefaultTransport.(*http.Transport).DisableKeepAlives = true // each request takes as long
			serveText(func(path string) string {
				list := fetchBody("http://store/list")
				put, _ := http.NewRequest(http.MethodPut, "http://store/list", strings.NewReader(list+" "+path[1:]))
				_, err := http.DefaultClient.Do(put)
				return fmt.Sprint(err)
			})
		})
		w.Link("store", "app", simnet.Link{Latency: 200 * time.Millisecond})
		for i, at := range []time.Duration{1000, 2000, 3000, 4000, 4300, 6000} {
			w.GoClient(fmt.Sprint("c", i), func(*Client) {
				time.Sleep(at * time.Millisecond)
				fetchBody(fmt.Sprint("http://app/item-", i))
			})
		}
		w.Final("items are kept", func() error { return errors.New("item-3 is lost") })
	})
	if !strings.Contains(story, "PUT /list item-0 item-1 item-2 item-4 ") {
		t.Error(story)
	}
}
