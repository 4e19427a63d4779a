package hashicorpraft_test

import (
	"os"
	"testing"

	hashicorpraft "github.com/hmdsefi/faultline/harness-hashicorpraft"
)

func TestCluster(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	if os.Getenv("FAULTLINE_SEEDS") == "" { // the nightly workflow runs more
		t.Setenv("FAULTLINE_SEEDS", "1")
	}
	hashicorpraft.Test(t)
}
