// Package guidetest checks the guide to an example.
package guidetest

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// Follow runs the command of docs/databases.md that begins with start. The command must fail, and print what the page quotes.
func Follow(t *testing.T, start string) {
	if os.Getenv("END_TO_END") == "" {
		t.Skip("set END_TO_END=1")
	}
	page, err := os.ReadFile("../../../databases.md")
	if err != nil {
		t.Fatal(err)
	}
	example := regexp.MustCompile("(?s)```sh\n(" + regexp.QuoteMeta(start) + ".*?)```\\s*```text\n(.*?)```").FindStringSubmatch(string(page))
	if example == nil {
		t.Fatal("the guide has no command with its output")
	}
	cmd := exec.Command("sh", "-c", example[1])
	cmd.Dir, cmd.Env = "../../../..", append(os.Environ(), "FAULTLINE_ARTIFACTS="+t.TempDir())
	out, err := cmd.CombinedOutput()
	if err == nil {
		t.Errorf("the command passes")
	}
	for line := range strings.Lines(example[2]) {
		if want := strings.Trim(line, " …\n"); !strings.Contains(string(out), want) {
			t.Errorf("the output lacks %q:\n%s", want, out)
		}
	}
}
