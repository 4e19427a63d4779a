package main

import (
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

func TestCommand(t *testing.T) {
	faultline.Run(t, faultline.Options{Seeds: 2, Duration: time.Second}, func(w *faultline.World) {
		//faultline:build . -tags=sqlite_fts5
		w.Command("app", ".").Job()
	})
}
