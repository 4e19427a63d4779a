package deploytest

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

const (
	programs = "github.com/hmdsefi/faultline/simgo/internal/testprogram/"
	hello    = programs + "hello"
)

func simulated(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	faultline.ContinueSimulated(t)
}

// The quiet phase begins after 15 seconds.
var options = faultline.Options{Duration: 20 * time.Second}

// run runs one seed, which must pass.
func run(t *testing.T, setup func(w *faultline.World)) faultline.Outcome {
	t.Helper()
	simulated(t)
	out, err := faultline.Record(options, 1, setup)
	if err != nil || out.Failure != nil {
		t.Fatal(err, out.Failure)
	}
	return out
}

func equal(t *testing.T, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

func on(nodes ...string) fault.Target { return fault.Target{Nodes: nodes} }

// fetch adds a client that gets one URL each second, and keeps the answers.
func fetch(w *faultline.World, answers *[]string, urls ...string) {
	w.GoClient("client", func(*faultline.Client) {
		client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
		for _, url := range urls {
			time.Sleep(time.Second)
			resp, err := client.Get("http://" + url)
			if err != nil {
				*answers = append(*answers, err.Error())
				continue
			}
			text, _ := io.ReadAll(resp.Body) // a short answer fails the comparison
			_ = resp.Body.Close()
			*answers = append(*answers, string(text))
		}
	})
}

func TestCommandsInitializeOnlyTheirImports(t *testing.T) {
	var got []string
	run(t, func(w *faultline.World) {
		w.Command("a", hello, "-name=$(COLOR)-$(UNSET)").Env("COLOR=blue", "COLOR=dark$(COLOR)")
		w.Command("b", programs+"other", "-name=b")
		fetch(w, &got, "a", "b")
	})
	equal(t, got, "hello darkblue-$(UNSET) darkblue other=false", "other b hello=false")
}

func TestReplicasShareAName(t *testing.T) {
	var got []string
	run(t, func(w *faultline.World) {
		w.Commands(2, "web", programs+"other", "-name=$(HOSTNAME)").Alias("web.prod.svc.cluster.local")
		fetch(w, &got, "web-1", "web", "web", "web.prod.svc.cluster.local.")
	})
	equal(t, got, "other web-1 hello=false", "other web-0 hello=false", "other web-1 hello=false", "other web-0 hello=false")
}

func TestFilesOfACommand(t *testing.T) {
	var got []string
	run(t, func(w *faultline.World) {
		w.Command("a", hello).File("/etc/hello/motd", "first").File("/etc/hello/motd", "second").Copy("testdata/config", "/migrations")
		w.Script(
			fault.Fault{Kind: fault.PowerLoss, At: 1, For: time.Millisecond, Profile: "lose-all", Target: on("a")},
			fault.Fault{Kind: fault.Kill, At: 3500 * time.Millisecond, For: time.Millisecond, Target: on("a")},
			fault.Fault{Kind: fault.WipeDisk, At: 4500 * time.Millisecond, For: time.Millisecond, Target: on("a")},
		)
		const motd = "a/files/etc/hello/motd"
		fetch(w, &got, motd, "a/files/migrations/sub/a.sql", "a/change", motd, motd)
	})
	equal(t, got, "second", "nested", "", "changed", "second")
}

func TestVersionOfACommand(t *testing.T) {
	var got []string
	run(t, func(w *faultline.World) {
		w.Command("a", programs+"other", "-name=a").Version("v2", hello)
		w.Script(fault.Fault{Kind: fault.Upgrade, At: 1500 * time.Millisecond, For: time.Second, Profile: "v2", Target: on("a")})
		fetch(w, &got, "a", "a", "a")
	})
	equal(t, got, "other a hello=false", "hello a  other=false", "other a hello=false")
}

func TestSetupErrors(t *testing.T) {
	simulated(t)
	computed := strings.ToLower("./NOWHERE")
	for want, setup := range map[string]func(w *faultline.World){
		"main.go:3:15: undefined: missing":    func(w *faultline.World) { w.Command("a", "./testdata/broken") },
		"directory not found":                 func(w *faultline.World) { w.Command("a", "./absent") },
		"is package shrinktable; name a main": func(w *faultline.World) { w.Command("a", "../../shrinktable") },
		"//faultline:command ./nowhere":       func(w *faultline.World) { w.Command("a", computed) },
		"must follow the @":                   func(w *faultline.World) { w.Command("a", "./testdata/broken@") },
		"write NAME=value":                    func(w *faultline.World) { w.Command("a", hello).Env("COLOR") },
		"stat absent: no such file":           func(w *faultline.World) { w.Command("a", hello).Copy("absent", "/etc") },
		"must be at least 1":                  func(w *faultline.World) { w.Commands(0, "a", hello) },
		"without a port":                      func(w *faultline.World) { w.Command("a", hello).Alias("db:5432") },
		"has that name already":               func(w *faultline.World) { w.Command("a", hello).Alias("a") },
		"two versions of node a":              func(w *faultline.World) { w.Command("a", hello).Version("v", hello).Version("v", hello) },
		"use 1 to 65535":                      func(w *faultline.World) { w.SRV("_x._tcp.a", 0, w.Command("a", hello).Nodes()...) },
	} {
		if _, err := faultline.Once(options, 1, setup); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestNeverRestart(t *testing.T) {
	simulated(t)
	restarts := map[string]int{}
	for seed := range uint64(10) {
		out, err := faultline.Once(options, seed, func(w *faultline.World) {
			w.Command("cache", hello).NeverRestart()
			w.Command("api", hello)
			w.Faults(append(fault.Default(), fault.NewAddresses()...))
		})
		if err != nil || out.Failure != nil {
			t.Fatal(err, out.Failure)
		}
		for _, n := range out.World.Sim().Nodes() {
			restarts[n.Name()] += n.Boot() - 1
		}
	}
	if restarts["cache"] != 0 || restarts["api"] == 0 {
		t.Errorf("restarts: %v; want some of api, and none of cache", restarts)
	}
}
