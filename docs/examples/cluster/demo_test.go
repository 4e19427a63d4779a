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
// With END_TO_END=1, it also checks the README's text and picture.
func TestFindsBug(t *testing.T) {
	fmt.Println(search(t))
	fmt.Println("faultline has found the planted bug. The replay command above repeats this failure exactly.")
	if os.Getenv("END_TO_END") != "" {
		checkReadme(t)
	}
}

// search runs TestCluster with some variables, and returns its failure.
func search(t *testing.T, variables ...string) string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, "-test.run=^TestCluster$")
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "FAULTLINE_") })
	cmd.Env = append(cmd.Env, variables...)
	var progress bytes.Buffer
	cmd.Stderr = &progress
	out, err := cmd.Output()
	if err == nil || !bytes.Contains(out, []byte("faultline: a read is stale")) {
		t.Fatalf("the stale read was not found (%v)\n%s%s", err, out, &progress)
	}
	return strings.TrimSuffix(string(out), "FAIL\n")
}

// checkReadme demands that some search prints the failure that the README quotes. Its values and times may differ, because they
// change with the simulator. As long as they do not, the README's picture must be the diagram of that run.
func checkReadme(t *testing.T) {
	t.Helper()
	const mostSearches = 20
	page, err := os.ReadFile("../../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	_, quote, _ := strings.Cut(string(page), "```text\n")
	quote, _, _ = strings.Cut(quote, "```")
	if strings.Count(quote, "\n") < 5 {
		t.Fatalf("the README quotes only %q", quote)
	}
	variables := []string{"FAULTLINE_ARTIFACTS=" + t.TempDir(), "FAULTLINE_SHRINK=5m"} // a busy machine needs longer for the same shrunk run
	output := search(t, variables...)
	if hasLines(output, quote) || os.Getenv("UPDATE_GOLDEN") == "1" {
		comparePicture(t, output)
		return
	}
	for n := 1; !hasLines(withoutValues(output), withoutValues(quote)); n++ {
		if n == mostSearches {
			t.Fatalf("no search prints what the README quotes; the last one has printed:\n%s", output)
		}
		output = search(t, append(variables, fmt.Sprint("FAULTLINE_BASE_SEED=", n))...)
	}
}

// hasLines reports whether an output has the lines of a quote, in their order. In a quote, … stands for any text.
func hasLines(output, quote string) bool {
	for line := range strings.Lines(quote) {
		pattern := strings.ReplaceAll(regexp.QuoteMeta(strings.TrimSpace(line)), "…", ".*")
		match := regexp.MustCompile(pattern).FindStringIndex(output)
		if match == nil {
			return false
		}
		output = output[match[1]:]
	}
	return true
}

var wordWithDigit = regexp.MustCompile(`[\w.-]*\d[\w.-]*`)

func withoutValues(text string) string { return wordWithDigit.ReplaceAllString(text, "#") }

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
