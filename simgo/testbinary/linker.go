package testbinary

import (
	"crypto/sha256"
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/hmdsefi/faultline/simgo/internal/sqlite/relink"
	"github.com/hmdsefi/faultline/simgo/internal/words"
	"github.com/hmdsefi/faultline/simgo/overlay"
)

//go:embed _linker
var linkerFiles embed.FS

// addedToLinker says where the files of _linker belong.
var addedToLinker = map[string]string{
	"_linker/toolexec.go":   "cmd/link/faultline_toolexec.go",
	"_linker/commands.go":   "cmd/link/internal/ld/faultline_commands.go",
	"_linker/guard.go":      "cmd/link/internal/ld/faultline_guard.go",
	"_linker/guard.c":       "cmd/link/internal/ld/faultline_guard.txt",
	"_linker/sqlite.go":     "cmd/link/internal/ld/faultline_sqlite.go",
	"_linker/scopes.go":     "cmd/link/internal/loader/faultline_scopes.go",
	"_linker/rewrite.go":    "cmd/link/faultline_rewrite.go",
	"_linker/passwords.go":  "cmd/link/faultline_passwords.go",
	"_linker/pgxpool.go":    "cmd/link/faultline_pgxpool.go",
	"_linker/uses.go":       "cmd/link/internal/ld/faultline_uses.go",
	"_linker/order.go":      "cmd/link/internal/ld/faultline_order.go",
	"_linker/duplicates.go": "cmd/link/internal/loader/faultline_duplicates.go",
	"_linker/syscalls.go":   "cmd/link/internal/loader/faultline_syscalls.go",
}

// linkerSources returns the files of the linker that differ from those of the installation,
// by their paths below GOROOT/src.
func (b *builder) linkerSources() (map[string]string, error) {
	files, err := overlay.Linker(b.goroot)
	if err != nil {
		return nil, err
	}
	for name, to := range addedToLinker {
		text, err := linkerFiles.ReadFile(name)
		if err != nil {
			return nil, err
		}
		files[to] = string(text)
	}
	err = fs.WalkDir(relink.Source, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := relink.Source.ReadFile(name)
		files["cmd/link/internal/relink/"+name] = string(text)
		return err
	})
	return files, err
}

// linker returns the path of a linker for -toolexec, and builds it if it is not there.
func (b *builder) linker() (string, error) {
	files, err := b.linkerSources()
	if err != nil {
		return "", err
	}
	names := slices.Sorted(maps.Keys(files))
	hash := sha256.New()
	_, _ = fmt.Fprintf(hash, "%s\n", b.version) // a hash accepts everything
	for _, name := range names {
		_, _ = fmt.Fprintf(hash, "%s %d\n%s", name, len(files[name]), files[name])
	}
	path := filepath.Join(b.cache, fmt.Sprintf("link-%s-%x", b.version, hash.Sum(nil)[:6]))
	if runtime.GOOS == "windows" {
		path += ".exe"
	}
	if touch(path) {
		return path, nil
	}
	replace := map[string]string{}
	for _, name := range names {
		file := filepath.Join(b.temp, filepath.Base(name))
		if err := os.WriteFile(file, []byte(files[name]), 0o600); err != nil {
			return "", err
		}
		replace[filepath.Join(b.goroot, "src", name)] = file
	}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	file := filepath.Join(b.temp, "linker.json")
	if err := os.WriteFile(file, list, 0o600); err != nil {
		return "", err
	}
	built := filepath.Join(b.temp, "link")
	// It runs on this machine and depends on nothing of the user's module.
	host := []string{"GOFLAGS=" + words.Join(nil), "GOWORK=off", "GOOS=", "GOARCH=", "CGO_ENABLED=0"}
	build := []string{"build", "-overlay=" + file, "-gcflags=cmd/...=-dwarf=false", "-ldflags=-w", "-o", built, "cmd/link"}
	if err := b.goCommand(b.temp, host, build...); err != nil {
		return "", fmt.Errorf("cannot build the linker: %w", err)
	}
	return path, os.Rename(built, path)
}
