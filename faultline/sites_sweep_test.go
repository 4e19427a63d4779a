package faultline

import (
	"cmp"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
)

// siteScenarios have a server that replaces a file. Only the search of call sites crashes it.
func siteScenarios() map[string]scenario {
	replacing := func(save func()) scenario {
		return scenario{opt: Options{Seeds: 20}, setup: func(_ *testing.T, w *World) {
			w.GoServer("app", func(*Node) {
				time.AfterFunc(8*time.Minute, func() {})
				if text, err := os.ReadFile("state"); err == nil && len(text) == 0 {
					w.Fail("the state is whole", "it is empty")
				}
				for range time.Tick(200 * time.Millisecond) {
					save()
				}
			})
			w.Faults(rareKills())
		}}
	}
	return map[string]scenario{
		"sites-in-place": replacing(func() {
			_ = os.WriteFile("state", []byte("first"), 0o600)
			_ = os.WriteFile("state", []byte("second"), 0o600)
		}),
		"sites-pinned":    replacing(original{}.save),
		"sites-moved":     replacing(moved{}.save),
		"sites-commented": replacing(commented{}.save),
		"sites-mended":    replacing(mended{}.save),
		"sites-late": {opt: Options{Seeds: 20}, setup: func(_ *testing.T, w *World) {
			w.GoServer("app", func(*Node) {
				_ = os.Mkdir("cache", 0o700)
				time.Sleep(1800 * time.Millisecond)
				_ = os.Remove("cache")
				select {}
			})
			w.Faults(rareKills())
		}},
		"sites-trusting": checkingOut(false),
		"sites-careful":  checkingOut(true),
		"sites-renamed": replacing(func() {
			_ = os.WriteFile("new", []byte("whole"), 0o600)
			_ = os.Rename("new", "state")
		}),
	}
}

// checkingOut has a server that calls a bank and then a reliable ledger. Only a careful server survives a lost answer of the bank.
func checkingOut(isCareful bool) scenario {
	serve := func(*Node) { _ = http.ListenAndServe(":80", nil) }
	post := func(url string) error {
		response, err := http.Post(url, "", nil)
		if err != nil {
			return err
		}
		return response.Body.Close()
	}
	return scenario{opt: Options{Seeds: 20}, setup: func(_ *testing.T, w *World) {
		w.GoServer("bank", serve)
		w.AddService("ledger", func() (Service, error) { return Service{Main: serve}, nil })
		w.GoServer("app", func(*Node) {
			time.Sleep(100 * time.Millisecond)
			atBank := post("http://bank")
			atLedger := post("http://ledger")
			if atLedger != nil || atBank != nil && !isCareful {
				w.Fail("the order is booked", "an answer is lost")
			}
			select {}
		})
		w.Faults(fault.Default().Only(fault.LoseAnswer))
	}}
}

// These types have four texts of one function. A site names a method without its receiver.
type (
	original  struct{}
	moved     struct{}
	commented struct{}
	mended    struct{}
)

func (original) save() {
	_ = os.WriteFile("log", []byte("saving"), 0o600)
	_ = os.WriteFile("state", []byte("whole"), 0o600)
}

func (moved) save() {
	_ = os.WriteFile("log", []byte("saving"), 0o600)
	_ = os.WriteFile("state", []byte("whole"), 0o600)
}

func (commented) save() {
	// This line puts the harmless write where the pin expects the harmful write.
	_ = os.WriteFile("log", []byte("saving"), 0o600)
	_ = os.WriteFile("state", []byte("whole"), 0o600)
}

func (mended) save() {
	_ = os.WriteFile("log", []byte("saving"), 0o600)
	_ = os.WriteFile("new", []byte("whole"), 0o600)
	_ = os.Rename("new", "state")
}

// pinOfSite returns a directory in which the failure of a scenario is pinned.
func pinOfSite(t *testing.T, scenario string) (dir string) {
	t.Helper()
	dir = pinIn(t, runScenario(t, scenario, "FAULTLINE_SHRINK=off"), artifact.ScheduleFile)
	sources, _ := filepath.Glob("*_test.go") // a test with programs reads its own source
	for _, name := range sources {
		source, err := filepath.Abs(name)
		if err = cmp.Or(err, os.Symlink(source, filepath.Join(dir, name))); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// The calls near a pin include a call that the test has ruled out.
func TestPinAtSiteSparesReliableServices(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t)
	pins := pinOfSite(t, "sites-trusting")
	for name, fails := range map[string]bool{"sites-trusting": true, "sites-careful": false} {
		if o := runScenario(t, name, "SCENARIO_DIR="+pins, "FAULTLINE_SEEDS=1", "FAULTLINE_SHRINK=off"); o.failed != fails {
			t.Errorf("%s: want the failure %v:\n%s", name, fails, o.text)
		}
	}
}

func TestPinAtSiteSurvivesEdits(t *testing.T) {
	needsPrograms(t)
	ContinueSimulated(t) // only that binary runs programs in another folder
	pins := pinOfSite(t, "sites-pinned")
	for edit, fails := range map[string]bool{"sites-moved": true, "sites-commented": true, "sites-mended": false} {
		o := runScenario(t, edit, "SCENARIO_DIR="+pins, "FAULTLINE_SEEDS=1", "FAULTLINE_SHRINK=off")
		if o.failed != fails || fails != strings.Contains(o.text, "killed between the truncate and the write") {
			t.Errorf("%s: want the failure %v:\n%s", edit, fails, o.text)
		}
	}
}

// rareKills lets the search kill, and gives the seeds nothing to find.
func rareKills() fault.Rules { return fault.Default().Only(fault.Kill).Rarer(100_000) }

func TestSearchOfSitesReports(t *testing.T) {
	needsPrograms(t)
	expect := func(o *outcome, fails bool, parts ...string) {
		t.Helper()
		for _, part := range parts {
			if o.failed != fails || !strings.Contains(o.text, part) {
				t.Fatalf("want the failure %v and %q:\n%s", fails, part, o.text)
			}
		}
	}
	expect(runScenario(t, "sites-renamed"), false,
		"one fault at each of 6 call sites passes (7 runs), and 20 random seeds",
		"app: the rename at sites_sweep_test.go:",
		"timers that never fired: 8m0s at sites_sweep_test.go:")
	expect(runScenario(t, "sites-renamed", "FAULTLINE_SITES=every-call"), false, "6 call sites passes (25 runs)")
	expect(runScenario(t, "sites-in-place", "FAULTLINE_SITES=off"), false, "no call site was tried")
	expect(runScenario(t, "sites-late"), false, "only the quiet phase reaches them: the remove at sites_sweep_test.go:")

	const place = "app is killed between the truncate and the write at sites_sweep_test.go:"
	all := runScenario(t, "sites-in-place", "FAULTLINE_KEEP_GOING=1")
	expect(all, true, "faultline: "+place)
	names := regexp.MustCompile(`fails if `+place+`.*\((FAULTLINE_SEED=\S+)\)`).FindAllStringSubmatch(all.text, -1)
	if len(names) != 2 {
		t.Fatalf("want a failure for each of the two lines:\n%s", all.text)
	}
	again := runScenario(t, "sites-in-place", names[1][1])
	expect(again, true, "faultline: "+place)
	shrunk, _ := filepath.Glob(filepath.Join(again.root, "*", "*", "*", "schedule.min.json"))
	if len(shrunk) != 1 {
		t.Fatalf("the shrunk schedules are %q", shrunk)
	}
	expect(runScenario(t, "sites-in-place", "FAULTLINE_SCHEDULE="+shrunk[0]), true, "faultline: "+place)
}
