package suite

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/ordinary/classify"
)

func TestOwnFindingsKeepOtherFailures(t *testing.T) {
	failed := func(name string, attrs ...protocol.Attr) *nativeTest {
		return &nativeTest{Subtest: protocol.Subtest{Name: name, Status: protocol.Failed, Attrs: attrs}}
	}
	got := ownFindings([]*nativeTest{
		failed("TestShop"),
		failed("TestShop/orders", protocol.Attr{Key: protocol.FindingAttr, Value: "an order is lost"}),
		failed("TestShop/orders/call_sites"),
		failed("TestShop/plain"),
		failed("TestShop/plain/inner"),
	})
	if want := []string{"an order is lost", "TestShop/plain fails"}; !slices.Equal(got, want) {
		t.Errorf("the findings are %q, want %q", got, want)
	}
}

func TestVerdictOfTheRealMachine(t *testing.T) {
	const (
		passed, failed, skipped = protocol.Passed, protocol.Failed, protocol.Skipped
		oldFlaw, newBug         = "a_test.go:5: an old flaw\n", "a_test.go:9: a new bug\n"
	)
	setAside := protocol.Outcome{Status: skipped, NotSimulated: "it starts a process"}
	entry := classify.Native([]classify.NativeFailure{{Test: "TestA", Output: oldFlaw}}, nil)[0].Excuse()

	for name, c := range map[string]struct {
		simulated protocol.Outcome
		native    protocol.Status
		output    string
		accept    bool
		want      protocol.Status
	}{
		"set aside, and passes":         {setAside, passed, "", false, passed},
		"set aside, and skips itself":   {setAside, skipped, "", false, skipped},
		"set aside, and fails":          {setAside, failed, newBug, false, failed},
		"its process dies":              {setAside, "", "", false, failed},
		"an accepted failure":           {setAside, failed, oldFlaw, false, passed},
		"a bug before an accepted flaw": {setAside, failed, newBug + oldFlaw, false, failed},
		"--accept":                      {setAside, failed, newBug, true, passed},
		"--accept without a message":    {setAside, failed, "", true, failed},
		"fails only on the machine":     {protocol.Outcome{Status: passed}, failed, newBug, false, failed},
		"fails only in the simulation":  {protocol.Outcome{Status: failed}, passed, "", false, failed},
	} {
		suite := &protocol.Suite{Accept: c.accept, Reports: filepath.Join(t.TempDir(), "reports")}
		n := &node{search: protocol.Search{Test: "TestA", Excuses: []finding.Excuse{entry}}}
		n.result.Outcome = c.simulated
		native := &nativeTest{Subtest: protocol.Subtest{Name: "TestA", Status: c.native}, output: c.output}
		(&coordinator{suite: suite}).judgeNatively(n, []*nativeTest{native})
		if got := n.result.Status; got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
