package testbinary

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/simgo/internal/launcher"
)

// CacheVariable names the environment variable that replaces the user's cache directory. Test
// binaries are kept in its subdirectory "faultline".
const CacheVariable = "FAULTLINE_CACHE"

const (
	// Files that were not used for so long are removed.
	cacheAge = 5 * 24 * time.Hour
	// So are the oldest if there is more than this.
	cacheSize = 2 << 30
	// But none that may be about to be started.
	cacheGrace = 10 * time.Minute
)

// cacheDir returns the directory for test binaries.
func cacheDir() (string, error) {
	if dir := os.Getenv(CacheVariable); dir != "" {
		return filepath.Abs(filepath.Join(dir, "faultline"))
	}
	dir, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("no directory for test binaries: %w; set %s to one", err, CacheVariable)
	}
	return filepath.Join(dir, "faultline"), nil
}

// CachePath returns where the cache keeps a file of faultline test, and marks that file as used. kind is "results",
// "accepted", "sources", "postgres" or "mysql", and key tells the files of a kind apart.
func CachePath(kind, key string) (string, error) {
	dir, err := cacheDir()
	if err != nil {
		return "", err
	}
	digest := sha256.Sum256([]byte(key))
	path := filepath.Join(dir, fmt.Sprintf("%s-%x", kind, digest[:16]))
	touch(path)
	return path, os.MkdirAll(dir, 0o755)
}

// touch reports whether a file is in the cache, and marks it as used.
func touch(file string) bool {
	if _, err := os.Stat(file); err != nil {
		return false
	}
	now := time.Now()
	_ = os.Chtimes(file, now, now) // fails in a cache that was filled ahead and is read-only
	return true
}

// cacheEntry matches the names that this package creates in the cache, except for links to toolchains.
var cacheEntry = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(` + strings.Join([]string{
		`[0-9a-f]{32}(-linux-\w+)?(-[0-9a-f]{16})?\.(test|link)`,
		`link-go.+-[0-9a-f]{12}(\.exe)?`,
		`(overlay|runtime)-[0-9a-f]{16}(\.lock)?`,
		`(results|accepted|sources|postgres|mysql|library)-[0-9a-f]{32}`,
		`(revision|release)-[0-9a-f]{40,64}`,
		launcher.TempPrefix + `[0-9]+`,
	}, "|") + `)$`)
})

// prune removes cache entries that were not used for long. Everything else in dir belongs to the user.
func prune(dir string) {
	type entry struct {
		path string
		used time.Time
		size int64
	}
	var all []entry
	names, _ := os.ReadDir(dir)
	for _, e := range names {
		info, err := e.Info()
		if err != nil || !cacheEntry().MatchString(e.Name()) || e.Type()&os.ModeSymlink != 0 {
			continue
		}
		path := filepath.Join(dir, e.Name())
		all = append(all, entry{path, info.ModTime(), sizeOf(path)})
	}
	slices.SortFunc(all, func(a, b entry) int { return cmp.Or(b.used.Compare(a.used), strings.Compare(a.path, b.path)) })
	var total int64
	for _, e := range all {
		total += e.size
		if age := time.Since(e.used); age > cacheAge || total > cacheSize && age > cacheGrace {
			_ = os.RemoveAll(e.path)
		}
	}
}

// sizeOf returns the size of a file, or of all files below a directory. It skips what it cannot read.
func sizeOf(path string) (size int64) {
	_ = filepath.Walk(path, func(_ string, info os.FileInfo, err error) error {
		if err == nil {
			size += info.Size()
		}
		return nil
	})
	return size
}

// hashFile returns a hash of the contents of a file.
func hashFile(name string) (string, error) {
	f, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer func() { _ = f.Close() }()
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return "", err
	}
	return hex.EncodeToString(h.Sum(nil)[:16]), nil
}

// CachedFile returns where the cache has the binary with the simulated runtime that belongs to a
// test binary. It is there when a test has needed it. Machines without Go can be given both.
func CachedFile(testBinary string) (string, error) {
	id, err := hashFile(testBinary)
	if err != nil {
		return "", err
	}
	if UsesLauncher() {
		id += "-linux-" + launcher.Arch()
	}
	dir, err := cacheDir()
	return filepath.Join(dir, id+".test"), err
}
