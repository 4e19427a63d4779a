package testbinary

import (
	"go/build"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/previous"
	"github.com/hmdsefi/faultline/internal/textfile"
)

// addReleases adds the releases from which the test in dir upgrades, with the old form of each command.
// The plan has the commands of the working tree.
func (b *builder) addReleases(p *plan, dir string, s *scanner, flags []string) {
	revisions, current := s.revisions(), *p
	if len(revisions) == 0 {
		return
	}
	for _, revision := range append(revisions, recordedCommits(dir)...) {
		if slices.ContainsFunc(p.Releases, func(r *previous.Release) bool { return r.Is(revision) }) {
			continue
		}
		r := &previous.Release{Revision: revision, TestDir: dir, Commands: map[string]string{}}
		p.Releases = append(p.Releases, r)
		if err := b.findRelease(r); err != nil {
			r.Problem = err.Error()
			continue
		}
		b.addCommands(p, b.oldCommands(r, &current, s.buildFlags, flags), flags)
	}
}

// recordedCommits returns the old releases in the schedules that the test in dir may replay: its pins, the tests
// that faultline repro has written, and what the environment names.
func recordedCommits(dir string) (commits []string) {
	choice := regexp.MustCompile(regexp.QuoteMeta(previous.ChoicePrefix) + `([0-9a-f]{40,64})`)
	files := slices.Concat(filesIn(dir, "testdata/faultline/*/*.json"), filesIn(dir, "*_test.go"))
	if artifact := os.Getenv("FAULTLINE_REPLAY"); artifact != "" {
		files = append(files, filepath.Join(artifact, "schedule.json"))
	}
	for _, file := range append(files, os.Getenv("FAULTLINE_SCHEDULE"), os.Getenv("FAULTLINE_RECHECK")) {
		if !filepath.IsAbs(file) {
			file = filepath.Join(dir, file)
		}
		if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
			continue // the test reports that
		}
		text, _ := textfile.Read(file, textfile.MaxData)
		for _, m := range choice.FindAllStringSubmatch(text, -1) {
			commits = append(commits, m[1])
		}
	}
	return commits
}

// filesIn returns the files below a directory that match a pattern.
func filesIn(dir, pattern string) []string {
	files, _ := fs.Glob(os.DirFS(dir), pattern) // the patterns are valid
	for i := range files {
		files[i] = filepath.Join(dir, files[i])
	}
	return files
}

// oldCommands returns the forms that the commands of the working tree have in a release.
func (b *builder) oldCommands(r *previous.Release, current *plan, buildFlags map[string][]string, flags []string) []planCommand {
	var commands []planCommand
	adapted := map[source]source{}
	dirs := ownDirs(r, current)
	for _, name := range slices.Sorted(maps.Keys(dirs)) {
		dir := oldDir(r, dirs[name], len(dirs) == 1)
		if dir == "" {
			r.Commands[name] = ""
			continue
		}
		from, pattern, err := sourceIn(r.Tree, dir, r.Name)
		if _, isKnown := adapted[from]; err == nil && !isKnown {
			adapted[from], err = b.adapt(from, r, current, flags)
		}
		directive := buildFlags[name]
		for _, revision := range []string{r.Revision, r.Name} { // the revision of a pin is its commit
			if own, ok := buildFlags[name+"@"+revision]; ok {
				directive = own
			}
		}
		r.Commands[name] = name + " in " + r.Revision
		commands = append(commands, newCommand(r.Commands[name], adapted[from], pattern, directive, err))
	}
	return commands
}

// ownDirs returns the directories of the commands that belong to the repository, by the names of those commands.
func ownDirs(r *previous.Release, current *plan) map[string]string {
	dirs := map[string]string{}
	for _, c := range current.Commands {
		dir := c.Name // the working tree need not have it
		if p := current.ownPackage(c.Path); p != nil && p.Module != nil && p.Module.isLocal() {
			dir = p.Dir
		} else if !build.IsLocalImport(dir) {
			continue
		}
		if dir, ok := r.Within(dir); ok && !strings.Contains(c.Name, "@") {
			dirs[c.Name] = dir
		}
	}
	return dirs
}

// oldDir returns where a release has the main package that is now in dir, or "" for a new command.
// isOnly says that the test has no other command, so this command cannot be new.
func oldDir(r *previous.Release, dir string, isOnly bool) string {
	if isMain(filepath.Join(r.Tree, dir)) {
		return dir
	}
	isGone := func(old string) bool {
		return isMain(filepath.Join(r.Tree, old)) && !isMain(filepath.Join(r.Root, old))
	}
	for _, file := range slices.Sorted(maps.Keys(r.Renamed)) {
		if old := filepath.Dir(r.Renamed[file]); filepath.Dir(file) == dir && isGone(old) {
			return old
		}
	}
	if !isOnly {
		return ""
	}
	var gone []string
	_ = fs.WalkDir(os.DirFS(r.Tree), ".", func(old string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && isGone(old) {
			gone = append(gone, old)
		}
		return nil
	})
	if len(gone) != 1 {
		return ""
	}
	return gone[0]
}

// isMain reports whether a directory has a main package, or only files that need a build tag.
func isMain(dir string) bool {
	p, _ := build.ImportDir(dir, 0) // the compiler reports what is wrong with it
	return p.Name == "main" && len(p.GoFiles)+len(p.CgoFiles) > 0 || p.Name == "" && len(p.IgnoredGoFiles) > 0
}
