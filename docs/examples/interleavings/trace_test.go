package interleavings

import (
	"net/http"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
)

// A failing seed runs again with a full trace, which follows each call to the line that has made it. If that changed the
// run, the failure would be reported as nondeterminism.
func TestFullTraceChangesNoRun(t *testing.T) {
	faultline.ContinueSimulated(t)
	setup := func(w *faultline.World) {
		w.GoServer("back", func(*faultline.Node) { panic(http.ListenAndServe(":80", nil)) })
		w.GoServer("front", func(*faultline.Node) {
			for range time.Tick(100 * time.Millisecond) {
				go get("http://back/")
				get("http://back/")
			}
		})
	}
	opt := faultline.Options{Duration: 2 * time.Second}
	for seed := range uint64(60) {
		plain, err := faultline.Once(opt, seed, setup)
		if err != nil {
			t.Fatal(err)
		}
		if traced, err := faultline.Record(opt, seed, setup); err != nil || traced.Result.Hash != plain.Result.Hash {
			t.Errorf("with a full trace, seed %d is another run; the error is %v", seed, err)
		}
	}
}

func get(url string) {
	request, _ := http.NewRequest(http.MethodGet, url, nil)
	if resp, err := http.DefaultClient.Do(request); err == nil {
		_ = resp.Body.Close()
	}
}
