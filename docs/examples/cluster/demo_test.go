package cluster

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestMain leaves out TestCluster, which fails on purpose, unless go test -run names it.
func TestMain(m *testing.M) {
	flag.Parse()
	if !strings.Contains(flag.Lookup("test.run").Value.String(), "TestCluster") {
		_ = flag.Set("test.skip", "^TestCluster$") // the flag exists
	}
	m.Run()
}

// TestFindsBug is the README's first command. It runs TestCluster, prints the failure, and passes if that is the stale read.
// With END_TO_END=1, it also compares the failure with the README's text and picture.
func TestFindsBug(t *testing.T) {
	endToEnd := os.Getenv("END_TO_END") != ""
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, "-test.run=^TestCluster$")
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "FAULTLINE_") })
	if endToEnd { // a busy machine needs longer for the same shrunk run
		cmd.Env = append(cmd.Env, "FAULTLINE_SHRINK=5m", "FAULTLINE_ARTIFACTS="+t.TempDir())
	}
	var progress bytes.Buffer
	cmd.Stderr = &progress
	out, err := cmd.Output()
	output := strings.TrimSuffix(string(out), "FAIL\n")
	fmt.Println(output)
	if err == nil || !strings.Contains(output, `"the store is linearizable" failed`) {
		t.Fatalf("the stale read was not found (%v)\n%s", err, &progress)
	}
	if endToEnd {
		compareQuote(t, output)
		comparePicture(t, output)
	}
	fmt.Println("faultline has found the planted bug. The replay command above repeats this failure exactly.")
}

// compareQuote demands that the output has the lines that the README quotes, in their order. In a quote, … stands for any text.
func compareQuote(t *testing.T, output string) {
	t.Helper()
	page, err := os.ReadFile("../../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	_, quote, _ := strings.Cut(string(page), "```text\n")
	quote, _, _ = strings.Cut(quote, "```")
	if strings.Count(quote, "\n") < 5 {
		t.Fatalf("the README quotes only %q", quote)
	}
	for line := range strings.Lines(quote) {
		pattern := strings.ReplaceAll(regexp.QuoteMeta(strings.TrimSpace(line)), "…", ".*")
		match := regexp.MustCompile(pattern).FindStringIndex(output)
		if match == nil {
			t.Fatalf("the output lacks this line of the README, or has it elsewhere: %s", line)
		}
		output = output[match[1]:]
	}
}

// comparePicture demands that the README's picture is the diagram of this failure. With UPDATE_GOLDEN=1, it replaces the picture.
func comparePicture(t *testing.T, output string) {
	t.Helper()
	const picture = "../../stale-read.svg"
	_, dir, _ := strings.Cut(output, "artifact: ")
	dir, _, _ = strings.Cut(dir, "\n")
	drawn, err := os.ReadFile(filepath.Join(dir, "spacetime.svg"))
	if err == nil && os.Getenv("UPDATE_GOLDEN") == "1" {
		err = os.WriteFile(picture, drawn, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	if shown, err := os.ReadFile(picture); err != nil || !bytes.Equal(shown, drawn) {
		t.Errorf("docs/stale-read.svg is not the diagram of this failure (%v); UPDATE_GOLDEN=1 replaces it", err)
	}
}
