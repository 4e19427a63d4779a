package existing

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/accepted"
)

// outboxTest has four functions that can each ignore an error. They run back to back, among many heartbeats.
const outboxTest = `package outbox

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

func store() error { return os.WriteFile("outbox", []byte("x"), 0o600) }
func load() error  { _, err := os.ReadFile("outbox"); return err }

func send() error {
	c, err := net.DialTimeout("tcp", "echo:7", 100*time.Millisecond)
	if err != nil {
		return err
	}
	defer c.Close()
	c.SetDeadline(time.Now().Add(100 * time.Millisecond))
	c.Write([]byte("x"))
	_, err = c.Read(make([]byte, 1))
	return err
}

func beat(do func() error)         { do(); time.Sleep(130 * time.Millisecond) }
func reserve(do func() error) error { return do() }
func credit(do func() error) error { return do() }
func debit(do func() error) error  { return do() }
func refund(do func() error) error { return do() }

func TestWrite(t *testing.T)     { test(t, store, "app", fault.Fault{Kind: fault.ReadOnlyDisk}) }
func TestRate(t *testing.T)      { test(t, store, "app", fault.Fault{Kind: fault.WriteFail, Rate: 999_999}) }
func TestRead(t *testing.T)      { test(t, load, "app", fault.Fault{Kind: fault.ReadFail}) }
func TestPartition(t *testing.T) { test(t, send, "app", fault.Fault{Kind: fault.Isolate}) }
func TestDowntime(t *testing.T)  { test(t, send, "echo", fault.Fault{Kind: fault.Kill}) }

func test(t *testing.T, do func() error, node string, f fault.Fault) {
	f.At, f.For, f.Target.Nodes = 2*time.Second, 2*time.Second, []string{node}
	secondBug := os.Getenv("SECOND_BUG")
	faultline.Run(t, faultline.Options{Duration: 10 * time.Second, Seeds: 2, ShrinkBudget: -1}, func(w *faultline.World) {
		w.GoServer("echo", func(*faultline.Node) {
			for l, _ := net.Listen("tcp", ":7"); ; {
				c, _ := l.Accept()
				go func() { io.Copy(c, c); c.Close() }()
			}
		})
		var lost error
		w.GoServer("app", func(*faultline.Node) {
			store()
			for range 20 {
				beat(do)
			}
			errs := map[string]error{"reserve": reserve(do)}
			for range 2 {
				errs["debit"] = errors.Join(errs["debit"], debit(do))
			}
			errs["credit"] = credit(do)
			errs["debit"] = errors.Join(errs["debit"], debit(do))
			errs["refund"] = refund(do)
			if errs["debit"] != nil || errs[secondBug] != nil {
				lost = errors.New("an entry is lost")
			}
			for {
				beat(do)
			}
		})
		w.Final("the outbox is whole", func() error { return lost })
		w.Script(f)
	})
}
`

// Each fault begins at a heartbeat, and covers all four functions.
func TestAcceptedLastingFaultHidesNoOtherPlace(t *testing.T) {
	needs(t, "END_TO_END")
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	t.Setenv("FAULTLINE_SITES", "off")
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"go.mod": "module example.com/outbox\n\ngo 1.27.0\n", "outbox_test.go": outboxTest})
	const tests = 5
	_, out := run(t, dir, "--accept")
	entries, _ := os.ReadFile(filepath.Join(dir, accepted.FileName))
	if strings.Count(string(entries), "| needs ") != tests || strings.Count(string(entries), "< debit") != tests {
		t.Errorf("want an entry in debit for each test, got\n%s\n%s", entries, out)
	}
	t.Setenv("FAULTLINE_BASE_SEED", "2")
	if result, out := run(t, dir); result.Failed {
		t.Errorf("an accepted failure is red with other seeds:\n%s", out)
	}
	for _, bug := range []string{"reserve", "credit", "refund"} {
		t.Setenv("SECOND_BUG", bug)
		if _, out := run(t, dir); strings.Count(out, "only for other causes") != tests {
			t.Errorf("the bug in %s is hidden in some test:\n%s", bug, out)
		}
	}
}
