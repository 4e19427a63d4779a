//go:build linux

package deploytest

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
)

const vaultPackage = "./testdata/vault"

func vault(w *faultline.World, name string) *faultline.Command {
	return w.Command(name, vaultPackage, "serve").PublishSocket(80, "/var/run/vault.sock")
}

func initVault(op *faultline.Operator) error {
	key, err := op.RunTool(vaultPackage, "init")
	if err == nil {
		op.SetResult("KEY", key)
	}
	return err
}

func unsealVault(op *faultline.Operator) error {
	_, err := op.RunTool(vaultPackage, "unseal", "$(KEY)")
	return err
}

// bodyOf returns the body of a successful response, or "".
func bodyOf(response *http.Response, err error) string {
	if err != nil {
		return ""
	}
	defer func() { _ = response.Body.Close() }()
	if body, err := io.ReadAll(response.Body); err == nil && response.StatusCode == http.StatusOK {
		return string(body)
	}
	return ""
}

// observe makes one run in which a client looks at the system in each second.
func observe(t *testing.T, setup func(w *faultline.World), look func(c *faultline.Client) string) (seen []string) {
	t.Helper()
	out, err := faultline.Once(faultline.Options{Duration: 4 * time.Second, ColdStarts: -1}, 1, func(w *faultline.World) {
		seen = nil
		w.Faults(nil)
		setup(w)
		w.GoClient("client", func(c *faultline.Client) {
			for range 4 {
				seen = append(seen, look(c))
				time.Sleep(time.Second)
			}
		})
	})
	if err != nil || out.Failure != nil {
		t.Fatal(err, out.Failure)
	}
	return seen
}

func TestStepFollowsEachStart(t *testing.T) {
	faultline.ContinueSimulated(t)
	isOpen := func(*faultline.Client) string { return bodyOf(http.Get("http://a/open")) }
	restart := fault.Fault{Kind: fault.Kill, At: 500 * time.Millisecond, For: time.Second, Target: on("a")}
	equal(t, observe(t, func(w *faultline.World) {
		vault(w, "a").AfterFirstStart(initVault).AfterEachStart(unsealVault)
		w.Script(restart)
	}, isOpen), "true", "", "true", "true")
	equal(t, observe(t, func(w *faultline.World) {
		vault(w, "a").AfterFirstStart(initVault).AfterFirstStart(unsealVault).NeverRestart()
		w.Script(restart)
	}, isOpen), "true", "", "false", "false")
}

func TestResultsAreKeptWithTheDisks(t *testing.T) {
	faultline.ContinueSimulated(t)
	inits := 0
	seen := observe(t, func(w *faultline.World) {
		inits = 0
		a := vault(w, "a").AfterFirstStart(initVault).AfterFirstStart(func(*faultline.Operator) error { inits++; return nil })
		a.AfterEachStart(func(op *faultline.Operator) error {
			key, err := os.ReadFile("/key")
			op.SetResult("FILE", string(key))
			return err
		})
		w.Command("b", vaultPackage, "show", "$(KEY)").Env("GIVEN=$(KEY)").File("/etc/given", "$(KEY) $(OTHER)").
			StartAfter(a.Nodes()...).Ready(faultline.Listens(80))
	}, func(c *faultline.Client) string {
		return strings.ReplaceAll(c.Result("KEY")+" "+bodyOf(http.Get("http://b/")), c.Result("FILE"), "K")
	})
	if want := "K K K K $(OTHER)"; seen[0] != want || inits != 0 {
		t.Errorf("got %q after %d inits in the last run, want %q and none", seen[0], inits, want)
	}
}

func TestToolMeetsTheLockOfItsServer(t *testing.T) {
	faultline.ContinueSimulated(t)
	seen := observe(t, func(w *faultline.World) {
		vault(w, "a").AfterFirstStart(initVault).AfterFirstStart(func(op *faultline.Operator) error {
			_, err := op.RunTool(vaultPackage, "lock")
			op.SetResult("LOCK", fmt.Sprint(err))
			return nil
		})
	}, func(c *faultline.Client) string { return c.Result("LOCK") })
	if !strings.Contains(seen[0], "exits with code 1") || !strings.Contains(seen[0], "resource temporarily unavailable") {
		t.Errorf("the tool's error is %s", seen[0])
	}
}

func TestStepThatNeverSucceeds(t *testing.T) {
	faultline.ContinueSimulated(t)
	out, err := faultline.Once(faultline.Options{ReadyWithin: 2 * time.Second, ColdStarts: 100}, 1, func(w *faultline.World) {
		// Without an interruption, no result can be lost.
		vault(w, "a").AfterFirstStart(func(*faultline.Operator) error { return fmt.Errorf("no such role: %w", faultline.ErrResultLost) })
	})
	if err != nil || out.Failure == nil || !strings.Contains(out.Failure.Message, "a is not ready: step 1 of its operator fails: no such role") {
		t.Error(err, out.Failure)
	}
}

// A crash can take the only response of an init. Only the test can say that this is no bug of the server.
func TestInterruptedInit(t *testing.T) {
	faultline.ContinueSimulated(t)
	errRefused := errors.New("it is initialized")
	refusals := 0
	for seed := range uint64(8) {
		isRefused := false
		failureWith := func(refusal error) *kernel.Failure {
			options := faultline.Options{Duration: time.Second, ReadyWithin: 4 * time.Second, ColdStarts: 100}
			out, err := faultline.Once(options, seed+1, func(w *faultline.World) {
				isRefused = false
				w.Faults(fault.Default().Only(fault.Kill))
				joining := vault(w, "b").AfterFirstStart(func(*faultline.Operator) error { // it waits for the result of a
					if time.Sleep(time.Second); w.Result("KEY") == "" {
						return errors.New("there is no key")
					}
					return nil
				})
				w.NeverRestart(joining.Nodes()...)
				vault(w, "a").AfterFirstStart(func(op *faultline.Operator) error {
					err := initVault(op)
					if isRefused = err != nil && strings.Contains(err.Error(), "already initialized"); isRefused {
						return refusal
					}
					return err
				})
			})
			if err != nil {
				t.Fatal(err)
			}
			return out.Failure
		}
		f := failureWith(errRefused)
		if !isRefused {
			continue
		}
		refusals++
		if f == nil || !strings.Contains(f.Message, "it is initialized") || !strings.Contains(f.Message, "return faultline.ErrResultLost") {
			t.Errorf("seed %d: without the declaration, the failure is %v", seed+1, f)
		}
		if f := failureWith(fmt.Errorf("init: %w", faultline.ErrResultLost)); f != nil {
			t.Errorf("seed %d: with the declaration, the failure is %v", seed+1, f)
		}
	}
	if refusals == 0 {
		t.Error("no crash has hit the init")
	}
}

func TestBootstrapIsReused(t *testing.T) {
	faultline.ContinueSimulated(t)
	joins := 0
	observe(t, func(w *faultline.World) {
		joins = 0
		first := vault(w, "first").Ready(func(node string) error {
			for faultline.Answers(80, "/quorum")(node) != nil { // as a call that waits for a leader
				time.Sleep(time.Second)
			}
			return nil
		})
		vault(w, "peer").StartAfter(first.Nodes()...).AfterFirstStart(func(*faultline.Operator) error {
			joins++
			_ = bodyOf(http.Post("http://first/init", "", nil))
			return nil
		})
	}, func(*faultline.Client) string { return "" })
	if joins != 0 {
		t.Error("the run has repeated the first start")
	}
}

// A probe keeps what it learns in a variable, which later seeds would lack.
func TestProbeThatInitializesPreventsReuse(t *testing.T) {
	faultline.ContinueSimulated(t)
	key := ""
	seen := observe(t, func(w *faultline.World) {
		key = ""
		vault(w, "a").Ready(func(string) error {
			response, err := http.Post("http://a/init", "", nil)
			key = bodyOf(response, err)
			return err
		})
	}, func(*faultline.Client) string { return key })
	if seen[0] == "" {
		t.Error("the client lacks the key")
	}
}
