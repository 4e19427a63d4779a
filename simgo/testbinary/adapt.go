package testbinary

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/previous"
	"github.com/hmdsefi/faultline/simgo/internal/sqlite/relink"
)

// adaptation gives the build of an old release what it must take from the working tree. It changes no file in
// the cache, because other tests share the release.
type adaptation struct {
	*builder
	from     source
	release  *previous.Release
	scratch  string // a directory
	replaced struct{ Replace map[string]string }
}

// adapt returns a source that builds beside the commands of the working tree.
func (b *builder) adapt(from source, r *previous.Release, current *plan, flags []string) (source, error) {
	a := &adaptation{builder: b, from: from, release: r}
	text, err := os.ReadFile(b.flag(flags, "overlay"))
	if err != nil {
		return from, err
	}
	if a.scratch, err = os.MkdirTemp(b.temp, "release"); err != nil {
		return from, err
	}
	if err := json.Unmarshal(text, &a.replaced); err != nil {
		return from, err
	}
	if err := errors.Join(a.lendIgnoredFiles(current), a.lendDriver(current.ownPackage(relink.Driver))); err != nil {
		return from, err
	}
	if text, err = json.Marshal(a.replaced); err != nil {
		return from, err
	}
	a.from.overlay = filepath.Join(a.scratch, "overlay.json")
	return a.from, os.WriteFile(a.from.overlay, text, 0o600)
}

func (a *adaptation) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(a.release.Notes, text) {
		a.release.Notes = append(a.release.Notes, text)
	}
}

// lendIgnoredFiles adds the embedded files that git ignores, such as a built front end.
func (a *adaptation) lendIgnoredFiles(current *plan) error {
	r := a.release
	out, err := a.git(r.Root, "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory")
	ignored := entriesOf(out)
	for p := range current.ownPackages() {
		for _, name := range p.EmbedFiles {
			file, _ := r.Within(filepath.Join(p.Dir, name))
			isIgnored := slices.ContainsFunc(ignored, func(entry string) bool {
				return entry == file || strings.HasSuffix(entry, "/") && strings.HasPrefix(file, entry)
			})
			if !isIgnored || p.Module == nil || !p.Module.isLocal() {
				continue
			}
			dir, _ := r.Locate(p.Dir) // the files of the release are there
			if _, err := os.Stat(filepath.Join(dir, name)); dir != "" && err != nil {
				a.replaced.Replace[filepath.Join(dir, name)] = filepath.Join(p.Dir, name)
				a.note("%s embeds the working tree's files in %s, where git ignores them", r.Name, p.ImportPath)
			}
		}
	}
	return err
}

// lendDriver builds the release with the working tree's driver, because a binary has room for only one SQLite.
// driver may be nil.
func (a *adaptation) lendDriver(driver *listedPackage) error {
	if driver == nil || driver.Module == nil {
		return nil
	}
	// The output is empty if the release does not require the driver.
	out, _ := a.output(a.from.dir, a.from.env(a.goFlags), a.command, "list", "-m", "-json", relink.Driver)
	own, err := decodeAll[listedModule](out)
	if err != nil || len(own) == 0 || own[0].Dir == driver.Dir {
		return err
	}
	if was, is := own[0].builtVersion(), driver.Module.builtVersion(); was != is {
		a.note("%s is built with %s %s in place of %s", a.release.Name, relink.Driver, is, was)
	}
	if driver.Module.Dir == "" { // a vendored module has no go.mod
		text := "module " + relink.Driver + "\n"
		if version := driver.Module.GoVersion; version != "" {
			text += "go " + version + "\n"
		}
		if err := a.replace(filepath.Join(driver.Dir, "go.mod"), text); err != nil {
			return err
		}
	}
	return a.replaceModule(driver.Module, driver.Dir)
}

// replaceModule makes the build take a module from a directory.
func (a *adaptation) replaceModule(m *listedModule, dir string) error {
	edit := []string{"work", "edit", "-print", "-dropreplace=" + m.Path}
	if a.from.work == "off" {
		edit[0] = "mod"
		edit = append(edit, "-require="+m.Path+"@"+m.Version) // -trimpath makes it a part of the build
	}
	text, err := a.output(a.from.dir, a.from.env(a.goFlags), a.command, edit...)
	if err != nil {
		return err
	}
	text = fmt.Appendf(text, "\nreplace %s => %q\n", m.Path, dir) // -replace would split the path at its @
	if a.from.work != "off" {
		return a.replace(a.from.work, string(text))
	}
	sums, _ := os.ReadFile(filepath.Join(a.from.dir, "go.sum")) // the go command adds what is missing
	a.from.modFile = filepath.Join(a.scratch, "release.mod")
	return errors.Join(
		os.WriteFile(a.from.modFile, text, 0o600),
		os.WriteFile(filepath.Join(a.scratch, "release.sum"), sums, 0o600),
	)
}

// replace lets the go command see another text in a file.
func (a *adaptation) replace(file, text string) error {
	a.replaced.Replace[file] = filepath.Join(a.scratch, filepath.Base(file))
	return os.WriteFile(a.replaced.Replace[file], []byte(text), 0o600)
}
