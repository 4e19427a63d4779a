package sim

import (
	"io"
	"net/http"
	"os"
	"testing"
	"time"

	"app/model"

	"github.com/hmdsefi/faultline/faultline"
)

// expect demands that each URL answers with its text.
func expect(w *faultline.World, want ...string) {
	answers := 0
	w.GoClient("client", func(*faultline.Client) {
		time.Sleep(time.Second)
		for i := 0; i < len(want); i += 2 {
			resp, err := http.Get("http://" + want[i])
			if err != nil {
				panic(err)
			}
			if got, _ := io.ReadAll(resp.Body); string(got) != want[i+1] {
				w.Fail("answers", "%s answers\n%s\nwant\n%s", want[i], got, want[i+1])
			}
			answers++
		}
	})
	w.Final("all have answered", func() error {
		if answers < len(want)/2 {
			return io.ErrUnexpectedEOF
		}
		return nil
	})
}

// The files in testdata are what separately built binaries print.
func TestReleases(t *testing.T) {
	faultline.Run(t, faultline.Options{Seeds: 2, ShrinkBudget: -1}, func(w *faultline.World) {
		w.Command("v1", "../cmd/app@v1")
		w.Command("v2", "app/cmd/app@v2")
		w.Command("v3", "../cmd/app")
		var want []string
		for _, name := range []string{"v1", "v2", "v3"} {
			text, err := os.ReadFile("testdata/" + name)
			if err != nil {
				t.Fatal(err)
			}
			want = append(want, name, string(text))
		}
		expect(w, want...)
	})
}

// The test imports a package of the command, and -X reaches both.
func TestVersion(t *testing.T) {
	faultline.Run(t, faultline.Options{Seeds: 2, ShrinkBudget: -1}, func(w *faultline.World) {
		w.Command("new", "../cmd/app").Copy("../config", "/etc/app")
		w.Command("old", "../cmd/app@v1")
		w.Command("tool", "example.com/dep/cmd/ping")
		expect(w, "tool", "pong", "new/version", model.Label+" "+model.Label+" configured", "old/version", "none none ")
	})
}
