package planted

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/hmdsefi/faultline/scenario"
)

// wallet loses an update. The variable EDIT stands for an edit of its code and of its step's body
// that fixes nothing.
var wallet = service{
	routes: func(a *app) {
		total := 0
		get := func() (n int) { a.locked(func() { n = total }); return n }
		set := func(n int) { a.locked(func() { total = n }) }
		a.HandleFunc("POST /", func(http.ResponseWriter, *http.Request) {
			switch {
			case !a.hasBug:
				a.locked(func() { total++ })
			case walletEdit == "" || get()+get() >= 0:
				set(get() + 1)
			}
		})
		a.show("GET /", func() any { return object{"total": total} })
	},
	steps: func(_ *scenario.Scenario, api *scenario.API) {
		api.Step("POST /", "rent"+walletEdit)
		api.Read("GET /")
	},
}

var walletEdit = os.Getenv("EDIT")

func TestRecheckTellsAFixFromAnEdit(t *testing.T) {
	if wallet.searchesHere(t) {
		return
	}
	dir := t.TempDir()
	output, _ := accepting(t, "", "bug", "FAULTLINE_SITES=all", "FAULTLINE_ARTIFACTS="+dir).CombinedOutput()
	lists, _ := filepath.Glob(filepath.Join(dir, "*", "*", "recheck.json"))
	if len(lists) != 1 {
		t.Fatalf("the search has left the lists %q, want one:\n%s", lists, output)
	}
	for form, want := range map[string]string{"bug": "1: still there: it fails in another run", "fixed": "1: fixed"} {
		output, err := accepting(t, "", form, "EDIT=1", "FAULTLINE_RECHECK="+lists[0]).CombinedOutput()
		if (err != nil) != (form == "bug") || !regexp.MustCompile(want).Match(output) {
			t.Errorf("the form %q has ended with the error %v, and must print %q:\n%s", form, err, want, output)
		}
	}
}
