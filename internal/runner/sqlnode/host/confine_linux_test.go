package host_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/runner/sqlnode/host"
)

// newMachine returns a directory with a server's directory db, and a neighbor whose name begins alike.
func newMachine(t *testing.T) string {
	t.Helper()
	root, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(
		os.MkdirAll(root+"/db/data", 0o700),
		os.Mkdir(root+"/db2", 0o700),
		os.WriteFile(root+"/db/file", nil, 0o600),
		os.WriteFile(root+"/db2/file", nil, 0o600),
		os.Symlink("../db2", root+"/db/away"),
		os.Symlink(root+"/db2/file", root+"/db/link"),
		os.Symlink("away/missing", root+"/db/dangling"),
		os.Symlink("../db/file", root+"/db2/back"),
	)
	if err != nil {
		t.Fatal(err)
	}
	return root
}

func TestConfine(t *testing.T) {
	checkRefusals(t, "calls", []refusal{
		{"open change entry", "file", ""},
		{"open change entry", "ROOT/db/data/../file", ""},
		{"open change entry", "ROOT/db2/file", "ROOT/db2/file"},
		{"open change entry", "data/../../db2/./file", "ROOT/db2/file"},
		{"open change entry", "away/file", "ROOT/db2/file"},
		{"open entry", "away/../new", "ROOT/new"},
		{"open entry", "../missing/new", "ROOT/missing/new"},
		{"open change", "link", "ROOT/db2/file"},
		{"open", "dangling", "ROOT/db2/missing"},
		{"entry", "link", ""},
		{"entry", "../db2/back", "ROOT/db2/back"},
		{"read", "../db2/file", ""},
		{"program", "true", "true"},
	})
}

func TestConfinePeers(t *testing.T) {
	checkRefusals(t, "peers", []refusal{
		{"unix", "socket", ""},
		{"unix", "away/socket", "ROOT/db2/socket"},
		{"unix", "link", "ROOT/db2/file"},
		{"unix", "@abstract", "@abstract"},
		{"ipv4", "127.0.0.1", "127.0.0.1:7"},
		{"ipv6", "::1", "[::1]:7"},
		{"name", "db.invalid", "db.invalid"},
		{"name", "localhost", ""},
		{"name", "::1", ""},
	})
}

// refusal says what the gate refuses when some kinds of calls get an argument. It is "" if they may go on.
type refusal struct{ kinds, argument, refused string }

// checkRefusals compiles a program of testdata, and runs it for each case.
func checkRefusals(t *testing.T, name string, cases []refusal) {
	t.Helper()
	if _, err := exec.LookPath("cc"); err != nil {
		t.Skip(err)
	}
	program := filepath.Join(t.TempDir(), name)
	if _, err := host.Output(exec.Command("cc", "-o", program, "testdata/"+name+".c", "-ldl")); err != nil {
		t.Fatal(err)
	}
	for _, c := range cases {
		for kind := range strings.FieldsSeq(c.kinds) {
			root := newMachine(t)
			cmd := exec.Command(program, kind, strings.Replace(c.argument, "ROOT", root, 1))
			cmd.Dir = root + "/db"
			out, err := cmd.Output()
			if err != nil || len(out) == 0 {
				t.Fatalf("%s on %s prints %q and ends with %v", kind, c.argument, out, err)
			}
			for line := range strings.Lines(strings.ReplaceAll(string(out), root, "ROOT")) {
				if call, refused, _ := strings.Cut(line, "\t"); refused != c.refused+"\n" {
					t.Errorf("%s on %s: the gate refuses %q, want %q", call, c.argument, refused, c.refused)
				}
			}
		}
	}
}
