package docs

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
)

func TestWorkspaceHasTheVersion(t *testing.T) {
	if want := "/faultline " + faultline.Version + " => "; !strings.Contains(read(t, filepath.Join(root(t), "go.work")), want) {
		t.Errorf("go.work does not have %q; change the version with scripts/release", want)
	}
}
