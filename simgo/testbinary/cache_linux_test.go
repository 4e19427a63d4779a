package testbinary

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestPruneCountsTheFilesOfARevision(t *testing.T) {
	cache := t.TempDir()
	revision := filepath.Join(cache, "revision-"+strings.Repeat("a", 40))
	asset, used := filepath.Join(revision, "asset"), time.Now().Add(-2*cacheGrace)
	err := errors.Join(os.Mkdir(revision, 0o700), os.WriteFile(asset, nil, 0o600), os.Truncate(asset, cacheSize+1), os.Chtimes(revision, used, used))
	if err != nil {
		t.Fatal(err)
	}
	prune(cache)
	if _, err := os.Stat(revision); err == nil {
		t.Error("a revision that is larger than the cache is kept")
	}
}
