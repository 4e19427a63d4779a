package main

import (
	"net/url"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/docs/examples/scenarios/internal/findings"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/scenario"
)

// steps has what the tests below choose from.
var steps = map[string]func(*scenario.API){
	"buy": func(api *scenario.API) { api.Step("POST /tickets", `{"seat": "A1"}`).Save("ticket", "id") },
	"key": func(api *scenario.API) {
		api.Step("POST /tickets", `{"seat": "B2"}`, "Idempotency-Key: k").Save("b", "id").Idempotent()
	},
	"unsaved": func(api *scenario.API) { api.Step("POST /tickets", `{"seat": "C3"}`) },
	"keys": func(api *scenario.API) { // a repeat adds no ticket
		api.Step("POST /tickets", `{"seat": "D4"}`, "Idempotency-Key: d")
		api.Step("POST /tickets", `{"seat": "E5"}`, "Idempotency-Key: e")
	},
	"redeem": func(api *scenario.API) { api.Step("POST /vouchers/club", "").Once() },
	"renew":  func(api *scenario.API) { api.Step("POST /renew", "") },
	"ping":   func(api *scenario.API) { api.Step("POST /ping", "") },
	"cancel": func(api *scenario.API) { api.Step("DELETE /tickets/{{ticket}}", "") },
	"wrong":  func(api *scenario.API) { api.Step("POST /tickets", "no JSON") },
	"show":   func(api *scenario.API) { api.Read("GET /tickets/{{ticket}}") },
	"read":   func(api *scenario.API) { api.Read("GET /account") },
	"page":   func(api *scenario.API) { api.Read("GET /seats") },
	"typo":   func(api *scenario.API) { api.Read("GET /missing") },
}

// TestSteps is the scenario that the other tests run, with the steps that the variable STEPS names.
func TestSteps(t *testing.T) {
	names := strings.Fields(os.Getenv("STEPS"))
	if len(names) == 0 {
		t.Skip("the other tests run it")
	}
	scenario.Run(t, faultline.Options{}, func(w *faultline.World, s *scenario.Scenario) {
		w.Command("app", ".").Env("BUG=" + os.Getenv("BUG")).Ready(faultline.Listens(8080))
		api := s.HTTP("http://app:8080")
		api.Form("POST /login", url.Values{"password": {"open & sesame"}}).Prepare()
		for _, name := range names {
			steps[name](api)
		}
	})
}

// The search is always complete. With THOROUGH=1 it has more steps, and each of them adds a race with all others.
func TestCorrectServicePasses(t *testing.T) {
	names, pairs := "buy renew ping cancel read show", "9"
	if os.Getenv("THOROUGH") != "" {
		names, pairs = "buy key redeem renew ping cancel read show page", "20"
	}
	findings.Run(t, "TestSteps", "STEPS="+names, "FAULTLINE_SEEDS=50", "FAULTLINE_BUDGET=1h").Expect(t, false,
		`tried: `+pairs+` pairs of steps, .*, \d+ call sites .*\s+all rounds are complete`,
		`not compared, because they vary without faults: .*tickets\[\].code in GET /account`,
		`compared as times.*expires in GET /account`,
		`no read can see these steps.*: POST /ping; see tickets_test.go:\d+\n`,
		`note: two POST /renew at once can get 503`,
		`note: two DELETE .* can both succeed`,
		`note: POST /renew can fail half done, and a retry repairs that`,
		`note: GET /tickets/{{ticket}} could not be read`)
}

// A crash during a step leaves a gap, so the test searches the call sites. THOROUGH=1 runs the whole search.
func TestUnsavedIDsMayHaveGaps(t *testing.T) {
	search := "TestSteps$/call_sites"
	if os.Getenv("THOROUGH") != "" {
		search = "TestSteps"
	}
	for _, step := range []string{"unsaved", "keys"} {
		findings.Run(t, search, "STEPS=read "+step, "FAULTLINE_SITES=all").Expect(t, false, `count as IDs: tickets\[\].id`)
	}
}

// untilFirstFinding is for a test that needs only one failure.
const untilFirstFinding = "FAULTLINE_KEEP_GOING=0"

// With THOROUGH=1 each search is complete, which also shows that a bug does not have many findings.
func TestFindsPlantedBugs(t *testing.T) {
	showLater := []string{"pays-first", "stale-lock"} // The expected failure of these bugs is not their first.
	for bug, c := range map[string]struct{ steps, want string }{
		"no-sync":      {"redeem", `power loss: POST /vouchers/club(?s).*member in GET /account is false, not true`},
		"never-loads":  {"redeem", `right until the servers were restarted`},
		"forgets-job":  {"buy", `tickets\[\].printed in GET /account is false, not true`},
		"pays-first":   {"buy", `race: .*POST /tickets(?s).*credit in GET /account is 70, not 100.*also: POST /tickets fails halfway`},
		"stale-lock":   {"redeem", `fails, and so does every retry`},
		"ignores-key":  {"key", `POST /tickets has a second effect`},
		"checks-early": {"redeem", `POST /vouchers/club has succeeded twice`},
		"lost-renewal": {"renew", `two POST /renew at once leave expires wrong(?s).*expires in GET /account differs\s+got  "2026-01-02`},
	} {
		t.Run(bug, func(t *testing.T) {
			settings := []string{"STEPS=read " + c.steps, "BUG=" + bug}
			if os.Getenv("THOROUGH") == "" && !slices.Contains(showLater, bug) {
				settings = append(settings, untilFirstFinding)
			}
			all := findings.Run(t, "TestSteps", append(settings, "FAULTLINE_SITES=all")...)
			seed := all.Expect(t, true, c.want, `replay: .* (FAULTLINE_SEED=\S+)`)
			findings.Run(t, "TestSteps", append(settings, seed)...).Expect(t, true, `what happened:|the shrunk run`)
			if strings.Contains(all.Output, "finding 3") {
				t.Errorf("one bug has many findings:\n%s", all.Output)
			}
		})
	}
}

func TestOneCauseIsOneFinding(t *testing.T) {
	result := findings.Run(t, "TestSteps$/call_sites", "STEPS=read redeem renew buy", "BUG=no-sync", "FAULTLINE_SITES=all")
	result.Expect(t, true, `finding 1.*power loss: .* was not synced(?s:.*)(\n\s+also: .*){2}`)
	if strings.Contains(result.Output, "finding 2") {
		t.Errorf("one missing sync has several findings:\n%s", result.Output)
	}
}

func TestWorkersChangeNothing(t *testing.T) {
	budget := "FAULTLINE_BUDGET=3s"
	if info, ok := debug.ReadBuildInfo(); ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		budget = "FAULTLINE_BUDGET=30s" // each run costs five times as much, and there are more places to stall
	}
	summary := func(workers string) string {
		result := findings.Run(t, "TestSteps", "STEPS=read buy renew", "BUG=lost-renewal", budget, "FAULTLINE_PARALLEL="+workers)
		return result.Expect(t, true, `TestSteps: (\d+ findings? in .*\n.*\n.*)`)
	}
	if alone, shared := summary("1"), summary("2"); alone != shared {
		t.Errorf("one process says:\n%s\ntwo workers say:\n%s", alone, shared)
	}
}

func TestEachSearchRunsAlone(t *testing.T) {
	findings.Run(t, "TestSteps$/pairs_of_steps", "STEPS=read renew", "BUG=lost-renewal", untilFirstFinding).Expect(t, true,
		"finding 1.* at once")
	findings.Run(t, "TestSteps$/^call_sites", "STEPS=read redeem", "BUG=no-sync").Expect(t, true,
		"finding 1.* is confirmed", `tried: \d+ call sites`) // none is left
}

func TestStoryShowsOnlyTheCause(t *testing.T) {
	story := findings.Run(t, "TestSteps", "STEPS=read show buy ping", "BUG=forgets-job", "FAULTLINE_SITES=all",
		"FAULTLINE_SHRINK=10s", untilFirstFinding).Expect(t, true, `(?s)(it passes without.*?)seed: `)
	for text, want := range map[string]int{"POST /tickets": 1, "GET /": 1, "POST /ping": 0} {
		if got := strings.Count(story, text); got != want {
			t.Errorf("the story has %q %d times, want %d:\n%s", text, got, want, story)
		}
	}
}

func TestPinsSurviveANewStep(t *testing.T) {
	faultline.ContinueSimulated(t)
	for bug, step := range map[string]string{"lost-renewal": "renew", "no-sync": "redeem"} {
		artifacts := t.TempDir()
		findings.Run(t, "TestSteps", "STEPS=read "+step, "BUG="+bug, "FAULTLINE_SITES=all", "FAULTLINE_SHRINK=1s",
			"FAULTLINE_ARTIFACTS="+artifacts, untilFirstFinding).Expect(t, true)
		pinned := findings.Pin(t, "TestSteps", artifacts)
		later := []string{"STEPS=read buy " + step, "FAULTLINE_SEEDS=1"}
		findings.RunIn(t, pinned, "TestSteps", append(later, "BUG="+bug)...).Expect(t, true, "FAIL: TestSteps/pin=")
		findings.RunIn(t, pinned, "TestSteps", later...).Expect(t, false, "PASS: TestSteps/pin=")
	}
}

func TestMistakesGetOneError(t *testing.T) {
	for names, want := range map[string]string{
		"buy":         `there is no read`,
		"read":        `there is no step to test`,
		"cancel read": `tickets_test.go:\d+: DELETE /tickets/{{ticket}} needs the unknown value "ticket"`,
		"ping show":   `GET /tickets/{{ticket}} needs the unknown value "ticket"`,
		"buy typo":    `GET /missing gets 404 Not Found`,
		"wrong read":  `POST /tickets gets 400 Bad Request without any fault(?s).*app: .*POST /tickets: Bad Request`,
	} {
		result := findings.Run(t, "TestSteps", "STEPS="+names)
		result.Expect(t, true, want)
		if n := strings.Count(result.Output, "scenario: "); n != 1 {
			t.Errorf("%s: %d errors, want one:\n%s", names, n, result.Output)
		}
	}
}
