package artifact

import (
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"testing"
)

// The second user of a machine gets a directory too.
func TestDefaultRootOfEachUser(t *testing.T) {
	temp, first := t.TempDir(), os.Getuid()
	root := filepath.Join(temp, "faultline")
	if got := defaultRoot(temp, first); got != root {
		t.Errorf("before there is any: %s, want %s", got, root)
	}
	if err := os.Mkdir(root, 0o755); err != nil {
		t.Fatal(err)
	}
	if got := defaultRoot(temp, first); got != root {
		t.Errorf("its owner gets %s, want %s", got, root)
	}
	if runtime.GOOS == "windows" {
		return // each user has a temporary directory
	}
	if got, want := defaultRoot(temp, first+1), root+"-"+strconv.Itoa(first+1); got != want {
		t.Errorf("another user gets %s, want %s", got, want)
	}
}

func TestDefaultRootIsClosedToOthers(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("each user has a temporary directory")
	}
	t.Setenv("TMPDIR", t.TempDir())
	for _, state := range []string{"missing", "open"} {
		w, err := Create(DefaultRoot(), Key{Package: "kv", Test: "TestKV"})
		if err != nil {
			t.Fatal(err)
		}
		w.Abort()
		if info, err := os.Stat(DefaultRoot()); err != nil || info.Mode().Perm() != 0o700 {
			t.Errorf("a root that was %s is now %v, %v", state, info, err)
		}
		if err := os.Chmod(DefaultRoot(), 0o755); err != nil {
			t.Fatal(err)
		}
	}
}
