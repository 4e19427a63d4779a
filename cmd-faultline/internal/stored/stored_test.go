package stored

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/recheck"
	"github.com/hmdsefi/faultline/timeline"
)

// readers has a function for each folder of samples. It opens a sample, and describes what it has read.
var readers = map[string]func(t *testing.T, path string) string{
	"accepted":  readAccepted,
	"artifacts": readArtifact,
	"coverage":  readCoverage,
	"findings":  readFindings,
	"reports":   readReport,
	"results":   readResults,
	"schedules": readSchedule,
}

// contents has parts of the description of each sample.
var contents = map[string][]string{
	"accepted/90dfeadd": {"5 entries", "TestDeadlock | deadlock"},
	"accepted/68c72da2": {"2 entries", "@408d"},
	"accepted/88877d40": {"4 entries", "needs hold-call on tally in vote"},
	"accepted/897134ff": {"5 entries", `fields "the answer to GET /seats"`},
	"accepted/5323bf16": {"2 entries", "trigger: shutdown"},
	"accepted/fbe7bebd": {"4 entries", "needs one-way on kv-# in push"},

	"artifacts/8f4229a2": {"1969 records, 59 operations", "227 records, 4 operations", "c2 → desk POST /next", "c1 ← desk 200 OK"},
	"artifacts/cac72d79": {"2763 records, 32 operations, 4 lines of logs", "T2: UPDATE stock SET remaining = 4 [waits for a lock held by T1]"},
	"artifacts/fbe7bebd": {"157 records, 2 operations", "GET /events → 200 OK", "POST /count [no response]"},

	"coverage/dbf4330.jsonl": {"Test:TestKV Runs:1"},
	"findings/8f4229a2.db":   {"TestNoSync", "ticket # was given twice, 6 faults"},
	"reports/5323bf16":       {"TestBoard: 2 findings, 2 to recheck"},
	"reports/fbe7bebd":       {"TestBoard: 2 findings, 2 to recheck"},
	"results/dbf4330.jsonl":  {"TestKV fail puts and gets are linearizable"},
	"results/fbe7bebd.jsonl": {"TestBoard pass", "TestBoard fail app drains its requests at a shutdown"},

	"schedules/dbf4330.json":            {"1 faults, 5 choices: puts and gets are linearizable"},
	"schedules/68c72da2-call-site.json": {"1 faults, 3 choices: cards can be read"},
	"schedules/68c72da2-statement.json": {"0 faults, 1 choices: TestHold"},
	"schedules/88877d40.json":           {"1 faults, 1 choices: two POST /votes at once are serial"},
	"schedules/897134ff.json":           {"0 faults, 2 choices: the upgrade keeps the data"},
	"schedules/fbe7bebd.json":           {"1 faults, 3 choices: the replicas converge"},
}

func TestStoredFilesOpen(t *testing.T) {
	dir := unpacked(t)
	samples, err := fs.Glob(os.DirFS(dir), "*/*")
	must(t, err)
	if len(samples) != len(contents) {
		t.Errorf("there are %d samples, and contents describes %d", len(samples), len(contents))
	}
	for _, sample := range samples {
		t.Run(sample, func(t *testing.T) {
			format, _, _ := strings.Cut(sample, "/")
			got := readers[format](t, filepath.Join(dir, sample))
			if len(contents[sample]) == 0 {
				t.Errorf("contents lacks it; it has\n%s", got)
			}
			for _, want := range contents[sample] {
				if !strings.Contains(got, want) {
					t.Errorf("it lacks %q:\n%s", want, got)
				}
			}
		})
	}
}

// unpacked returns a copy of the samples as they were written.
func unpacked(t *testing.T) (dir string) {
	dir = t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS("testdata")))
	must(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		plain, isPacked := strings.CutSuffix(path, ".gz")
		if err != nil || !isPacked || strings.HasPrefix(entry.Name(), "disks.") { // that format is compressed itself
			return err
		}
		r, err := gzip.NewReader(bytes.NewReader(read(t, path)))
		must(t, err)
		data, err := io.ReadAll(r)
		must(t, err)
		must(t, os.WriteFile(plain, data, 0o600))
		return os.Remove(path)
	}))
	return dir
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	must(t, err)
	return data
}

func readAccepted(t *testing.T, dir string) string {
	file, err := accepted.Read(dir)
	must(t, err)
	return fmt.Sprintf("%d entries: %v", len(file.Entries), file.Entries)
}

// readArtifact also tells the story of the shrunk run anew, which needs the facts of its trace.
func readArtifact(t *testing.T, dir string) (text string) {
	whole, err := artifact.Read(dir)
	must(t, err)
	shrunk, err := whole.Minimal()
	must(t, err)
	for _, a := range []*artifact.Artifact{whole, shrunk} {
		must(t, a.Schedule.Validate())
		records := 0
		for _, err := range a.Records() {
			must(t, err)
			records++
		}
		_, err := timeline.Page(a, timeline.PageOptions{})
		must(t, err)
		text += fmt.Sprintf("%d records, %d operations, %d lines of logs\n", records, len(a.Operations), len(a.Logs))
	}
	return text + strings.Join(strings.Fields(strings.Join(timeline.Story(shrunk), "\n")), " ")
}

func readCoverage(t *testing.T, path string) string {
	list, err := artifact.ReadCoverage(bytes.NewReader(read(t, path)), path)
	must(t, err)
	return fmt.Sprintf("%+v", list)
}

// readFindings opens the file as a sweep does, which migrates it.
func readFindings(t *testing.T, path string) (text string) {
	file, err := findings.OpenForSweep(path)
	must(t, err)
	all, err := file.Findings()
	must(t, err)
	must(t, file.Close())
	for _, f := range all {
		s, err := fault.ParseSchedule(f.Schedule, path)
		must(t, err)
		text += fmt.Sprintf("%s: %v, %d faults\n", f.Test, f.Signature, len(s.Faults))
	}
	return text
}

func readReport(t *testing.T, dir string) string {
	all, err := artifact.ParseFindings(read(t, filepath.Join(dir, artifact.FindingsFile)), dir)
	must(t, err)
	list, err := recheck.Read(filepath.Join(dir, recheck.FileName))
	must(t, err)
	return fmt.Sprintf("%s: %d findings, %d to recheck", list.Test, len(all.Findings), len(list.Findings))
}

func readResults(t *testing.T, path string) (text string) {
	lines, _, err := protocol.ReadLines[protocol.Result](path, 0)
	must(t, err)
	for _, l := range lines {
		text += fmt.Sprintf("%s %s %s\n", l.Test, l.Result, l.Check)
	}
	return text
}

func readSchedule(t *testing.T, path string) string {
	s, err := fault.ParseSchedule(read(t, path), path)
	must(t, err)
	must(t, s.Validate())
	if !s.IsOlder() {
		t.Error("it does not count as older")
	}
	return fmt.Sprintf("%d faults, %d choices: %s", len(s.Faults), len(s.Choices), s.Expect.Check)
}
