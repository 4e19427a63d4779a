package existing

import (
	"maps"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/protocol"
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
	want := map[string]string{"TestBehindOld": string(protocol.Order), "TestOtherClass": string(protocol.Alone)}
	if got := classes(result); !maps.Equal(got, want) || strings.Contains(out, "FAIL: TestNewName") {
		t.Errorf("the new failures are %v, want %v\n%s", got, want, out)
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
