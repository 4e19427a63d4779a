package main

import (
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

func TestEcho(t *testing.T) {
	faultline.Run(t, faultline.Options{Seeds: 8, Duration: time.Second}, func(w *faultline.World) {
		w.Command("echo", ".", "--greeting=hello").Ready(faultline.Listens(8080))
		holds := w.Always("the server greets")
		for _, name := range []string{"a", "b"} {
			w.GoClient(name, func(*faultline.Client) {
				for range 20 {
					if text, err := get("http://echo:8080/" + name); err == nil {
						holds(text == "hello/"+name, "the response is %q", text)
					}
				}
			})
		}
	})
}

func get(url string) (string, error) {
	response, err := http.Get(url)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	return string(text), err
}
