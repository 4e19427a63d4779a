package existing

import (
	"strings"
	"testing"
)

const checkingMain = `package checking

import (
	"fmt"
	"os"
	"testing"
)

var leftover string

func TestMain(m *testing.M) {
	if m.Run() == 0 && leftover != "" {
		fmt.Println("a test has left", leftover)
		os.Exit(1)
	}
}

func TestAccepted(t *testing.T) {
	testing.AllocsPerRun(1, func() {})
	t.Error("an old flaw")
}

func TestUntidy(t *testing.T) {
	testing.AllocsPerRun(1, func() {})
	leftover = os.Getenv("LEFTOVER")
}
`

func TestAcceptedNativeFailureDoesNotHideTestMain(t *testing.T) {
	dir := quickModule(t, "accepted")
	writeFiles(t, dir, map[string]string{"checking/main_test.go": checkingMain})
	if result, out := run(t, dir, "--accept", "./checking"); result.Failed {
		t.Fatalf("the old flaw is not accepted:\n%s", out)
	}
	t.Setenv("LEFTOVER", "a file")
	if result, out := run(t, dir, "./checking"); !result.Failed || !strings.Contains(out, "a test has left a file") {
		t.Errorf("the failure of TestMain is lost:\n%s", out)
	}
}
