package findings

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/kernel/fact"
)

func TestStaleWrites(t *testing.T) {
	// Each access has its request, r or w, its table, and its lines.
	for accesses, want := range map[string]string{
		"1 r t load set:1 put, 2 w t delete, 1 w t save set:2 put": "[load set:1] [save set:2]",
		"1 r t load, 2 w t delete, 1 w t update, 1 w t insert":     "[load] [update]",
		"1 r t load, 2 w other delete, 1 w t save":                 "",
		"1 r t load, 2 r t load, 1 w t save":                       "",
		"1 r t load, 2 w t delete, 1 r t reload, 1 w t save":       "",
	} {
		var all []access
		for text := range strings.SplitSeq(accesses, ",") {
			words := strings.Fields(text)
			uses := fact.Access{Changes: words[1] == "w", Objects: []fact.Object{{Name: words[2]}}}
			all = append(all, access{Access: uses, by: actor{node: words[0]}, lines: words[3:]})
		}
		if got := linesOf(staleWrites(all)); got != want {
			t.Errorf("%s: got %q, want %q", accesses, got, want)
		}
	}
}

func TestSharedTransaction(t *testing.T) {
	in := func(transaction string, task int, line string) access {
		return access{by: actor{task: task}, lines: []string{line}, transaction: transaction}
	}
	apart := []access{in("", 1, "get"), in("", 2, "get"), in("a", 1, "begin"), in("b", 2, "other"), in("a", 1, "put")}
	if got := sharedTransaction(apart); got != "" {
		t.Errorf("separate transactions count as the shared one of %s", got)
	}
	if got := sharedTransaction(append(apart, in("a", 2, "put"))); got != "begin" {
		t.Errorf("the shared transaction begins at %q", got)
	}
}

func TestLockedDatabaseIsTheRootOfAnError(t *testing.T) {
	retry := access{by: actor{node: "app", task: 1}, lines: []string{"save"}}
	retry.Objects = []fact.Object{{Name: "t"}}
	locked := retry
	locked.err = "database is locked (5) (SQLITE_BUSY)"
	for want, all := range map[string][]access{"database is locked on app": {locked}, "": {locked, retry}} {
		f := inquiry{facts: facts{Cause: finding.Cause{Promise: finding.GetNoError}}}
		if f.findRace(all, nil); f.Cause.Root != want {
			t.Errorf("the root is %q, want %q", f.Cause.Root, want)
		}
	}
}

func TestReadBeforeCommitIsStale(t *testing.T) {
	table := []fact.Object{{Name: "t"}}
	commit := access{by: actor{task: 1}, transaction: "a"}
	change := access{Access: fact.Access{Objects: table, Changes: true}, by: commit.by, transaction: "a"}
	read := access{Access: fact.Access{Objects: table}, lines: []string{"load"}}
	write := access{Access: change.Access, lines: []string{"save"}}
	for want, all := range map[string][]access{
		"[load] [save]": {change, read, write, commit},
		"":              {change, commit, read, write},
	} {
		if got := linesOf(staleWrites(all)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
