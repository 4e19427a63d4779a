package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
)

// artifactWithState writes an artifact with logs, the given files of nodes, and a page.
func artifactWithState(t *testing.T, files ...artifact.DiskFile) string {
	t.Helper()
	report := &artifact.Report{Result: artifact.Passed, Test: "TestShop", Package: "example.com/shop", Seed: 1, Faultline: "v0.1.0", Go: "go1.26.0"}
	w, err := artifact.Create(t.TempDir(), artifact.Key{Package: report.Package, Test: report.Test, Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	_ = w.Trace(func(yield func(kernel.Record) bool) { // Commit returns the first error
		_ = yield(kernel.Record{Kind: "node/boot", Node: "api"}) && yield(kernel.Record{Index: 1, Kind: "node/boot", Node: "db"})
	})
	_ = w.File(artifact.LogsFile, artifact.EncodeLogs([]artifact.LogLine{
		{Time: 1e9, Node: "api", Boot: 1, Text: "listening", Gap: 1200},
		{Time: 2e9, Node: "db", Boot: 1, Text: "error: \x1b[2J", Cut: 5},
		{Time: 3e9, Node: "api", Boot: 2, Text: "error: timeout"},
	}))
	_ = w.File(artifact.DisksFile, artifact.EncodeDisks(files))
	_ = w.View(artifact.PageFile, []byte("<html>"))
	_ = w.Report(report)
	dir, err := w.Commit()
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// outputOf runs the command, and returns its output with single spaces and its exit code.
func outputOf(args ...string) (string, int) {
	var out bytes.Buffer
	code := Run(args, Env{Out: &out, Err: &out, Lookup: func(string) (string, bool) { return "", false }})
	return strings.Join(strings.Fields(out.String()), " "), code
}

func TestLogs(t *testing.T) {
	dir := artifactWithState(t)
	const gap = "The artifact lacks the first 1,200 lines of api. FAULTLINE_LOGS=live prints all lines of a replay. "
	for options, want := range map[string]string{
		"":                      gap + `1s api#1 listening 2s db#1 error: \x1b[2J… (5 more bytes) 3s api#2 error: timeout`,
		"--node d*":             `2s db#1 error: \x1b[2J… (5 more bytes)`,
		"--grep error --to 2s":  gap + `2s db#1 error: \x1b[2J… (5 more bytes)`,
		"--from 1.5s --last 1":  gap + "3s api#2 error: timeout",
		"--node db --from 2.5s": "",
	} {
		if got, code := outputOf(append([]string{"logs", dir}, strings.Fields(options)...)...); got != want || code != ExitOK {
			t.Errorf("logs %s exits with %d and prints\n%s\nwant\n%s", options, code, got, want)
		}
	}
	if got, code := outputOf("logs", dir, "--node", "web"); code != ExitUsage || !strings.Contains(got, "the nodes are api") {
		t.Errorf("an unknown node gives %d: %s", code, got)
	}
}

func TestFiles(t *testing.T) {
	dir := artifactWithState(t, artifact.DiskFile{Node: "db", Path: "data/wal", Size: 4, Data: []byte("ab")},
		artifact.DiskFile{Node: "db", Path: "huge", Size: 1 << 30, Omitted: true})
	into := filepath.Join(t.TempDir(), "disk")
	if got, code := outputOf("files", dir, "db", "-o", into); code != ExitOK || !strings.HasPrefix(got, "4 /data/wal 1073741824 /huge (too large;") {
		t.Errorf("files exits with %d: %s", code, got)
	}
	if data, err := os.ReadFile(filepath.Join(into, "data", "wal")); string(data) != "ab\x00\x00" {
		t.Errorf("the extracted file has %q, %v", data, err)
	}
	escaping := artifactWithState(t, artifact.DiskFile{Node: "db", Path: "../outside"})
	for want, args := range map[string][]string{
		"give --output a new name":       {"files", dir, "db", "-o", into},
		`no files of the node "api"`:     {"files", dir, "api"},
		`the path "../outside" or the s`: {"files", escaping, "db", "-o", into + "2"},
	} {
		if got, code := outputOf(args...); code != ExitUsage || !strings.Contains(got, want) {
			t.Errorf("%v exits with %d: %s", args, code, got)
		}
	}
}

func TestRenderMakesMissingViews(t *testing.T) {
	dir := artifactWithState(t)
	page := filepath.Join(dir, artifact.PageFile)
	if err := os.Remove(page); err != nil {
		t.Fatal(err)
	}
	if got, code := outputOf("render", dir); code != ExitOK {
		t.Fatalf("render exits with %d: %s", code, got)
	}
	if _, err := os.Stat(page); err != nil {
		t.Error(err)
	}
}
