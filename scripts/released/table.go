package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// bug is a published bug that a harness finds in a release that has it, and not in the first one
// without it.
type bug struct {
	Name    string // for the command line
	Short   string // what happens in which release, for the README; "" if it is not there
	What    string // happens
	Harness string // folder of the package with the test
	Test    string // name of the test; "" for TestStore
	// IsCommand says that the test runs Module as a command, and makes its own search as a user's test does. It
	// has other bugs in all of these releases, so it is run only with the version With.
	IsCommand bool

	Module        string
	With, Without string   // versions with the bug and without it
	Clean         string   // version in which the harness finds no other bug either; "" if that is Without
	Together      []string // modules that have the same versions
	Unpinned      []string // modules whose version the release chooses, not the harness

	Failure string // part of the output with the bug
	Setting string // of the failing seed, which rules out another bug with the same Failure; "" for any
	Seed    int    // known to find a rare bug, so the search tries it first; 0 for none
}

func (b bug) test() string { return "^" + cmp.Or(b.Test, "TestStore") + "$" }

func (b bug) clean() string { return cmp.Or(b.Clean, b.Without) }

// bugs are those of all projects, in the order of the table.
var bugs = slices.Concat(storageBugs, raftBugs, clientBugs, etcdBugs, natsBugs)

// table returns the table for the docs.
func table() string {
	var t strings.Builder
	t.WriteString("| what happens | release with the bug | fixed in | name |\n|---|---|---|---|\n")
	for _, b := range bugs {
		module := strings.TrimPrefix(b.Module, "github.com/")
		fmt.Fprintf(&t, "| %s | %s %s | %s | `%s` |\n", b.What, module, b.With, b.Without, b.Name)
	}
	return t.String()
}

// headlines returns the table for the README, with the bugs that say most.
func headlines() string {
	var t strings.Builder
	t.WriteString("| bug | fixed in |\n|---|---|\n")
	for _, b := range bugs {
		if b.Short != "" {
			fmt.Fprintf(&t, "| %s | %s |\n", b.Short, b.Without)
		}
	}
	return t.String()
}
