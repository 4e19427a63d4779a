package fault

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/simdisk"
)

// surveyOf returns the survey of a request whose handler makes some calls. Equal calls have one site.
//
// A call is "answer", a statement such as "UPDATE orders", or "write" or "sync" for a file. If the database is within the
// process, the files are its own.
func surveyOf(isWithin bool, calls string) (*Survey, []string) {
	sim := kernel.New(kernel.Config{})
	idle := func(*kernel.Node) kernel.Handler { return kernel.Idle{} }
	client, app, db := sim.AddNode("client", idle), sim.AddNode("app", idle), sim.AddNode("db", idle)
	in := NewInjector(System{Sim: sim})
	in.Group("servers", app)
	s := in.Survey(Rules{{Kind: Kill}, {Kind: HangUp}, {Kind: LoseAnswer}, {Kind: FileError}}, nil, nil)
	for i := range s.rules {
		s.rules[i].Target.Nodes = []string{"app"}
	}
	s.accesses, s.databases, s.committing = map[*visit]fact.Access{}, map[string]bool{"db": true}, map[int]bool{}

	names, transaction, function := strings.Split("request, "+calls, ", "), 0, ""
	for i, name := range names {
		v := &visit{index: i, number: i, at: kernel.Time(i), step: "step", caller: client}
		v.Site = kernel.Site{Node: app, Op: kernel.OpRequest, Call: &kernel.Call{Peer: db}}
		v.Call.Received.Bytes = 1
		var access fact.Access
		if verb, table, ok := strings.Cut(name, " "); ok {
			access = fact.Access{Objects: []fact.Object{{Name: table}}, Changes: verb != "SELECT"}
		}
		if name == "BEGIN" {
			transaction = i
		}
		switch {
		case name == "request":
			v.Node, v.Call.Peer = client, app
		case name == "answer":
			v.Op, v.Call.Peer = kernel.OpAnswer, client
		case name == simdisk.Write.String(), name == simdisk.Sync.String():
			v.Op, v.Name, v.Call = name, "file", &kernel.Call{InDatabase: isWithin}
		case isWithin:
			statement := &fact.Statement{Session: 1, Transaction: transaction, Text: name, Access: access}
			v.Op, v.Call = kernel.OpStatement, &kernel.Call{Statement: statement}
		default:
			s.committing[i] = name == "COMMIT" || access.Changes && transaction == 0
			if access.Objects != nil {
				s.accesses[v] = access
			}
		}
		if name == "COMMIT" {
			transaction = 0
		}
		if !v.Call.InDatabase {
			function = strings.ReplaceAll(name, " ", "_")
		}
		v.Call.Code = &kernel.Code{Stack: []kernel.Frame{{Function: function, File: function + ".go"}}}
		v.site = s.siteOf(v.Site)
		s.visits, v.site.visits = append(s.visits, v), append(v.site.visits, v)
	}
	return s, names
}

// likelyCalls returns the calls that the likely trials of some kinds strike, in their order.
func likelyCalls(trials []Trial, names []string, kinds ...Kind) string {
	var struck []string
	for i, name := range names {
		for _, trial := range trials {
			switch f := trial.Fault; {
			case !trial.IsLikely || !slices.Contains(kinds, f.Kind) || !strings.HasSuffix(f.ID, fmt.Sprint(".", i)):
			case f.When.After:
				struck = append(struck, "after "+name)
			default:
				struck = append(struck, name)
			}
		}
	}
	return strings.Join(struck, ", ")
}

func TestLikelyHolds(t *testing.T) {
	rival := Footprint{"stock": true, "users": false, "file": true}
	for _, c := range []struct {
		isWithin    bool
		calls, want string
	}{
		{false, "SELECT users, INSERT log", ""},
		{false, "UPDATE users, INSERT log", "UPDATE users"},
		{false, "SELECT stock, INSERT orders, INSERT log", "SELECT stock, INSERT orders"},
		{false, "BEGIN, INSERT log, UPDATE stock, COMMIT", "UPDATE stock, COMMIT"},
		{false, "BEGIN, INSERT log, COMMIT", ""},
		{false, "SELECT stock, SELECT users", "SELECT stock, after SELECT stock"},
		{false, "BEGIN, CALL, COMMIT", "COMMIT"},
		{false, "SELECT users, write", "write"},
		{true, "SELECT stock, UPDATE stock, write, sync", "SELECT stock, UPDATE stock"},
		{true, "BEGIN, INSERT log, write, UPDATE stock, COMMIT, sync", "BEGIN, INSERT log"},
		{true, "BEGIN, INSERT log, write, COMMIT, sync", ""},
	} {
		s, names := surveyOf(c.isWithin, c.calls)
		s.SetRival(rival)
		if got := likelyCalls(s.Holds(time.Second), names, HoldCall); got != c.want {
			t.Errorf("%s: the likely holds are at %q, want %q", c.calls, got, c.want)
		}
	}
}

func TestOneCrashForEachDurableState(t *testing.T) {
	for _, c := range []struct {
		isWithin    bool
		calls, want string
	}{
		{false, "BEGIN, UPDATE a, UPDATE b, COMMIT, answer", "BEGIN, answer"},
		{false, "SELECT a, UPDATE a, UPDATE b, SELECT b, answer", "SELECT a, UPDATE b, SELECT b"},
		{false, "UPDATE a, UPDATE a, UPDATE a, answer", "UPDATE a, UPDATE a, UPDATE a, answer"},
		{true, "BEGIN, UPDATE a, write, UPDATE b, write, COMMIT, write, sync, answer", "write, answer"},
		{true, "UPDATE a, write, sync, UPDATE b, write, sync, answer", "write, write, answer"},
	} {
		s, names := surveyOf(c.isWithin, c.calls)
		if got := likelyCalls(s.Ranked(), names, Kill); got != c.want {
			t.Errorf("%s: the first crashes are at %q, want %q", c.calls, got, c.want)
		}
	}
}

func TestEachCallFailsAndHasAHangUp(t *testing.T) {
	for _, c := range []struct {
		isWithin    bool
		calls, want string
	}{
		{false, "SELECT a, UPDATE a, write, sync", "SELECT a, UPDATE a, write, sync"},
		{true, "UPDATE a, write, sync, UPDATE b, write, sync", "write, write"},
	} {
		s, names := surveyOf(c.isWithin, c.calls)
		for _, kinds := range [][]Kind{{HangUp}, {LoseAnswer, FileError}} {
			if got := likelyCalls(s.Ranked(), names, kinds...); got != c.want {
				t.Errorf("%s: %v strikes first at %q, want %q", c.calls, kinds, got, c.want)
			}
		}
	}
}
