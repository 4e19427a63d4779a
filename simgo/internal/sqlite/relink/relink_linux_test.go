//go:build cgo && (amd64 || arm64)

package relink

import (
	"bytes"
	"cmp"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// cc runs the C compiler, and returns the path of its output.
func cc(t *testing.T, source string, args ...string) string {
	t.Helper()
	output := t.TempDir() + "/out"
	words := slices.Concat(strings.Fields(cmp.Or(os.Getenv("CC"), "gcc")), []string{"-fPIC", "-o", output}, args)
	cmd := exec.CommandContext(t.Context(), words[0], words[1:]...)
	cmd.Stdin = strings.NewReader(source)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return output
}

func compile(t *testing.T, pkg, source string) Object {
	t.Helper()
	data, err := os.ReadFile(cc(t, source, "-c", "-xc", "-"))
	if err != nil {
		t.Fatal(err)
	}
	return Object{pkg, data}
}

// TestProcesses runs the C half of package sqlite without Go and without SQLite.
func TestProcesses(t *testing.T) {
	objects := []Object{compile(t, Driver, `#include "testdata/driver.c"`)}
	if err := Rewrite(objects); err != nil {
		t.Fatal(err)
	}
	driver := t.TempDir() + "/driver.o"
	if err := os.WriteFile(driver, objects[0].Data, 0o600); err != nil {
		t.Fatal(err)
	}
	program := cc(t, "", "-O1", "-Wall", "-Werror", "testdata/main.c", driver, "-pthread", "-ldl")
	if out, err := exec.CommandContext(t.Context(), program).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestListOfReplacements(t *testing.T) {
	library, err := parse(compile(t, "", `#include "`+Library+`"`).Data)
	if err != nil {
		t.Fatal(err)
	}
	var defined []string
	for _, s := range library.symbols {
		if isExport(s) && s.Name != prefix+"switch_stack" {
			defined = append(defined, strings.TrimPrefix(s.Name, prefix))
		}
	}
	slices.Sort(defined)
	if listed := slices.Sorted(slices.Values(replaced)); !slices.Equal(defined, listed) {
		t.Errorf("%s defines\n%v, and the list has\n%v", Library, defined, listed)
	}
}

func TestRefusals(t *testing.T) {
	calls := func(name string) string { return "void " + name + "(void); void f(void) { " + name + "(); }" }
	for _, c := range []struct{ driver, other, want string }{
		{calls("sqlite3_open_v2"), "", "without the tag libsqlite3"},
		{calls("getrandom"), "", "uses getrandom"},
		{"__thread int depth;", "", "share its variable depth"},
		{"void sqlite3_auto_extension(void) {}", calls("sqlite3_auto_extension"), "example.com/vec uses sqlite3_auto_extension"},
	} {
		objects := []Object{compile(t, Driver, c.driver), compile(t, "example.com/vec", c.other)}
		before := slices.Clone(objects[0].Data)
		if err := Rewrite(objects); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %q", err, c.want)
		}
		if !bytes.Equal(objects[0].Data, before) {
			t.Errorf("%s: the driver has changed", c.want)
		}
	}
}
