package main

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
)

// TestMain leaves out TestCards, which fails on purpose, unless go test -run names it.
func TestMain(m *testing.M) {
	flag.Parse()
	if !strings.Contains(flag.Lookup("test.run").Value.String(), "TestCards") {
		_ = flag.Set("test.skip", "^TestCards$") // the flag exists
	}
	m.Run()
}

// TestFindsBug is a demo. It runs TestCards and shows the failure. It passes if both bugs are found.
func TestFindsBug(t *testing.T) {
	if flag.Lookup("test.run").Value.String() == "" {
		t.Skip("go test -v -run TestFindsBug shows this demo, and the lane docs checks it")
	}
	faultline.ContinueSimulated(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, "-test.run=^TestCards$")
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "FAULTLINE_") })
	if os.Getenv("END_TO_END") != "" { // a busy machine needs longer for the same shrunk run
		cmd.Env = append(cmd.Env, "FAULTLINE_SHRINK=5m", "FAULTLINE_ARTIFACTS="+t.TempDir())
	}
	out, err := cmd.CombinedOutput()
	fmt.Println(strings.TrimSuffix(string(out), "FAIL\n"))
	if err == nil {
		t.Fatal("the bug was not found")
	}
	if bytes.Contains(out, []byte("WARNING")) {
		t.Error("the demo warns")
	}
	for _, want := range []string{"race: ", "power loss: ", "balance in GET /cards/ann is", "replay:"} {
		if !bytes.Contains(out, []byte(want)) {
			t.Errorf("the output lacks %q", want)
		}
	}
	if os.Getenv("END_TO_END") != "" {
		comparePicture(t, out)
	}
	checkPage(t, out)
	fmt.Println("Both bugs were found. The replay commands above make them happen again, every time.")
}

// checkPage demands that the report has the code and the requests of the race, and the cause of the lost write.
func checkPage(t *testing.T, output []byte) {
	t.Helper()
	_, path, _ := strings.Cut(string(output), "report: ")
	path, _, _ = strings.Cut(path, "\n")
	page, err := os.ReadFile(path)
	for _, want := range []string{
		"balances := load()", "$BASE_URL/cards/ann/top-up", "during request", "&#34;: 100",
		"; the directory of cards.json was not synced",
	} {
		if !bytes.Contains(page, []byte(want)) {
			t.Errorf("the report lacks %q (%v)", want, err)
		}
	}
}

// comparePicture demands that the manual's picture is the diagram of this failure. With UPDATE_GOLDEN=1, it
// replaces the picture.
func comparePicture(t *testing.T, output []byte) {
	t.Helper()
	const picture = "../../../failure.svg"
	_, dir, _ := strings.Cut(string(output), "artifact: ") // the race is the first finding
	dir, _, _ = strings.Cut(dir, "\n")
	drawn, err := os.ReadFile(filepath.Join(dir, "spacetime.svg"))
	if err == nil && os.Getenv("UPDATE_GOLDEN") == "1" {
		err = os.WriteFile(picture, drawn, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	if shown, err := os.ReadFile(picture); err != nil || !bytes.Equal(shown, drawn) {
		t.Errorf("docs/failure.svg is not the diagram of this failure (%v); UPDATE_GOLDEN=1 replaces it", err)
	}
}
