package sweep

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
)

func TestReplayOfMissingBinary(t *testing.T) {
	dir := t.TempDir()
	b := &Binary{Package: "example.com/app", Dir: dir, File: filepath.Join(dir, "app.test")}
	_, err := replay(t.Context(), b, findings.Test{Name: "TestApp"}, nil)
	if want := "the tests of example.com/app cannot be started"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("replay returns %v, want an error with %q", err, want)
	}
}
