package etcd_test

import (
	"os"
	"testing"

	etcd "github.com/hmdsefi/faultline/harness-etcd"
)

func TestCluster(t *testing.T) {
	if testing.Short() {
		t.Skip("builds a test binary with the simulated runtime")
	}
	if os.Getenv("FAULTLINE_SEEDS") == "" { // the nightly workflow runs more
		t.Setenv("FAULTLINE_SEEDS", "1")
	}
	etcd.Test(t)
}
