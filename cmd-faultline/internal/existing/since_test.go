package existing

import (
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
)

func git(t *testing.T, dir string, args ...string) string {
	t.Helper()
	settings := []string{"-C", dir, "-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"}
	out, err := exec.Command("git", append(settings, args...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("git %s: %v\n%s", args[0], err, out)
	}
	return string(out)
}

const sinceTests = `package accepted

import "testing"

func TestOldName(t *testing.T) {
	if rarely() {
		t.Error("an old flaw")
	}
}

type oldType chan int

func (c oldType) wait() { <-c }

func TestRenames(t *testing.T) {
	t.Run("old case", func(t *testing.T) {
		go make(oldType).wait()
	})
}

func TestBehindOld(t *testing.T) {
	t.Error("an old flaw")
	if secondBug && rarely() {
		t.Error("a new race")
	}
}

func TestOtherClass(t *testing.T) {
	if rarely() || secondBug {
		t.Error("an old flaw, which becomes certain")
	}
}
`

func TestSince(t *testing.T) {
	dir := quickModule(t, "accepted")
	git(t, dir, "init")
	for _, text := range []string{sinceTests + "var _ = undeclared\n", sinceTests} {
		writeFiles(t, dir, map[string]string{"hides_test.go": text})
		git(t, dir, "add", ".")
		git(t, dir, "commit", "--message=a change")
	}
	edit(t, filepath.Join(dir, "bugs.go"), "secondBug = false", "secondBug = true")
	rename := strings.NewReplacer("func TestOldName", "\n\nfunc TestNewName", "oldType", "newType", "old case", "new case")
	writeFiles(t, dir, map[string]string{"hides_test.go": rename.Replace(sinceTests)})
	status := git(t, dir, "status", "--porcelain")

	result, out := run(t, dir, "--since=HEAD")
	want := map[string]string{"TestBehindOld": string(finding.Order), "TestOtherClass": string(finding.Alone)}
	if got := classes(result); !maps.Equal(got, want) || strings.Contains(out, "FAIL: TestNewName") {
		t.Errorf("the new failures are %v, want %v\n%s", got, want, out)
	}
	if !strings.Contains(out, "TestOtherClass: searching HEAD for the same failure") {
		t.Errorf("nothing explains the wait:\n%s", out)
	}
	for _, o := range result.Outcomes {
		if (len(o.Old) == 1) != (o.Test != "TestOtherClass" && o.Test != "TestRenames") {
			t.Errorf("%s has the old failures %v", o.Test, o.Old)
		}
	}
	for revision, want := range map[string]string{"nowhere": "git does not know the revision nowhere", "HEAD^": "does not build"} {
		if result, out := run(t, dir, "--since="+revision, "-run=TestNewName"); !result.Failed || !strings.Contains(out, want) {
			t.Errorf("--since=%s must fail, and say %q:\n%s", revision, want, out)
		}
	}
	if now := git(t, dir, "status", "--porcelain"); now != status {
		t.Errorf("the checkout has changed:\n%s", now)
	}
}

// A change may rename all tests, and each earlier name costs a search. A flaw of another test must not excuse a failure either.
func TestEarlierNames(t *testing.T) {
	tests := func(namesAndBodies ...string) string {
		dir, text := t.TempDir(), "package p\n"
		for pair := range slices.Chunk(namesAndBodies, 2) {
			text += "func " + pair[0] + "(t *testing.T) {\n" + strings.ReplaceAll(pair[1], "; ", "\n") + "\n}\n"
		}
		writeFiles(t, dir, map[string]string{"p_test.go": text})
		return dir
	}
	earlier := tests("TestA", "open(); read()", "TestB", "open(); read(); write()", "TestC", "open(); seek()", "TestKept", "open(); read()")
	today := tests("TestRead", "open(); read()", "TestEdited", "open(); seek(); log()", "TestUnclear", "open()", "TestKept", "open(); seek()")
	for function, want := range map[string]string{"TestRead": "TestA", "TestEdited": "TestC", "TestUnclear": "TestA TestC", "TestKept": "TestKept"} {
		if got, err := earlierNames(function, today, earlier); err != nil || strings.Join(got, " ") != want {
			t.Errorf("%s was %q (%v), want %s", function, got, err, want)
		}
	}
}

// The revision lacks an ignored fixture, so the same check fails there for another reason.
func TestSinceWithoutFixture(t *testing.T) {
	needs(t, "END_TO_END")
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{
		"go.mod":                "module example.com/m\n\ngo 1.27\n",
		".gitignore":            "*.gen\n",
		"pkg/notes.gen":         "",
		"pkg/testdata/kept":     "",
		"pkg/testdata/made.gen": "",
		"pkg/m_test.go": `package m

import ("os"; "testing")

const extra = 0

func TestCount(t *testing.T) {
	if list, _ := os.ReadDir("testdata"); len(list)+extra != 2 {
		t.Errorf("got %d files", len(list)+extra)
	}
}

func TestOld(t *testing.T) { t.Error("an old flaw") }
`})
	git(t, dir, "init")
	git(t, dir, "add", ".")
	git(t, dir, "commit", "--message=a change")
	edit(t, filepath.Join(dir, "pkg/m_test.go"), "extra = 0", "extra = 5")
	t.Setenv("GIT_DIR", filepath.Join(dir, ".git")) // as in a hook of a linked worktree
	result, out := run(t, dir, "--since=HEAD", "--seeds=1", "./pkg")
	want := map[string]string{"TestCount": string(finding.Alone)}
	if got := classes(result); !maps.Equal(got, want) || !strings.Contains(out, "without testdata/made.gen") {
		t.Errorf("the new failures are %v, want %v with the name of its fixture\n%s", got, want, out)
	}
}

// An absolute path leads the revision to today's files, so it fails there too.
func TestSinceWithAbsolutePaths(t *testing.T) {
	needs(t, "END_TO_END")
	t.Setenv("FAULTLINE_ARTIFACTS", "off")
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{
		"go.mod":     "module example.com/m\n\ngo 1.27\n\nrequire example.com/lib v0.0.0\n\nreplace example.com/lib => " + dir + "/lib\n",
		"lib/go.mod": "module example.com/lib\n\ngo 1.27\n",
		"lib/lib.go": "package lib\n\nconst Answer = `right`\n",
		"answer.txt": "right",
		"code/m_test.go": `package m

import ("example.com/lib"; "testing")

func TestCode(t *testing.T) {
	if lib.Answer != "right" {
		t.Error("wrong code")
	}
}
`,
		"data/m_test.go": `package m

import ("os"; "testing")

func TestData(t *testing.T) {
	if text, _ := os.ReadFile(os.Getenv("ANSWER")); string(text) != "right" {
		t.Error("wrong data")
	}
}

func TestOld(t *testing.T) { t.Error("an old flaw") }
`})
	git(t, dir, "init")
	git(t, dir, "add", ".")
	git(t, dir, "commit", "--message=a change")
	edit(t, filepath.Join(dir, "lib/lib.go"), "right", "wrong")
	edit(t, filepath.Join(dir, "answer.txt"), "right", "wrong")
	t.Setenv("ANSWER", filepath.Join(dir, "answer.txt"))
	result, out := run(t, dir, "--since=HEAD", "--seeds=1", "./code", "./data")
	want := map[string]string{"TestCode": string(finding.Alone), "TestData": string(finding.Alone)}
	if got := classes(result); !maps.Equal(got, want) || !strings.Contains(out, "an absolute path leads it to today's") {
		t.Errorf("the new failures are %v, want %v\n%s", got, want, out)
	}
}
