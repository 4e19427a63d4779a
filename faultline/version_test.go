package faultline

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/release"
)

func TestModulesMustHaveOneVersion(t *testing.T) {
	if err := checkVersions(Version, release.Version); err != nil {
		t.Errorf("the workspace is refused: %v", err)
	}
	const fix = "go get github.com/hmdsefi/faultline/faultline@v0.3.0"
	if err := checkVersions("v0.2.0", "v0.3.0"); err == nil || !strings.Contains(err.Error(), fix) {
		t.Errorf("got %v, want an error with %q", err, fix)
	}
}
