package testbinary

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/internal/previous"
	"github.com/hmdsefi/faultline/internal/release"
)

// latest stands for the last release before the working tree.
const latest = "latest"

// git runs a git command that only reads, and returns its output without the last line break.
func (b *builder) git(dir string, args ...string) (string, error) {
	out, err := b.output(dir, []string{"GIT_OPTIONAL_LOCKS=0"}, "git", args...) // else git may write the index
	return strings.TrimSuffix(string(out), "\n"), err
}

// entriesOf splits the output of git's flag -z.
func entriesOf(out string) []string {
	return strings.FieldsFunc(out, func(r rune) bool { return r == 0 })
}

// findRelease fills in what git knows of a release, and puts its files into the cache.
func (b *builder) findRelease(r *previous.Release) error {
	up, err := b.git(r.TestDir, "rev-parse", "--show-cdup")
	if err != nil {
		return fmt.Errorf("the old release comes from git, so run the test in a clone of the repository: %w", err)
	}
	r.Root = filepath.Join(r.TestDir, up)
	revision := r.Revision
	if revision == latest {
		if r.Name, err = b.latestTag(r); err != nil {
			return err
		}
		revision = "refs/tags/" + r.Name
	}
	if r.Commit, err = b.commitOf(r.Root, revision); err != nil {
		return err
	}
	if r.Name == "" {
		r.Name = b.nameOf(r)
	}
	r.IsCurrent = b.isWorkingTree(r.Root, r.Commit)
	// Reports show the last directory of a source file, as in old/main.go.
	if r.Tree, err = b.extract(r.Root, r.Commit, "release-"+r.Commit, "old"); err != nil {
		return err
	}
	renames, err := b.git(r.Root, "diff-index", "-z", "--name-status", "-M", "--diff-filter=R", r.Commit, "--")
	r.Renamed = map[string]string{}
	for rest := entriesOf(renames); len(rest) >= 3; rest = rest[3:] { // a status, the old path and the new path
		r.Renamed[rest[2]] = rest[1]
	}
	return err
}

const fetchAll = "run git fetch --tags --unshallow, or give actions/checkout fetch-depth: 0"

func (b *builder) isShallow(top string) bool {
	answer, _ := b.git(top, "rev-parse", "--is-shallow-repository") // it only selects the advice
	return answer == "true"
}

// commitOf returns the commit of a revision.
func (b *builder) commitOf(top, revision string) (string, error) {
	commit, err := b.git(top, "rev-parse", "--verify", "--quiet", "--end-of-options", revision+"^{commit}")
	switch {
	case err == nil:
		return commit, nil
	case b.isShallow(top):
		return "", fmt.Errorf("git does not know the revision %s in this shallow clone; %s", revision, fetchAll)
	}
	return "", fmt.Errorf("git does not know the revision %s; correct it, or run git fetch --tags", revision)
}

// nameOf returns a tag of a release, or else the beginning of its commit.
func (b *builder) nameOf(r *previous.Release) string {
	out, _ := b.git(r.Root, "tag", "--points-at", r.Commit) // the commit will do
	tags := strings.Fields(out)
	if slices.Contains(tags, r.Revision) {
		return r.Revision
	}
	if i := slices.IndexFunc(tags, releaseTagsOf(r)); i >= 0 {
		return tags[i]
	}
	return r.Commit[:10]
}

// releaseTag is the pattern of a release tag. Its group is the directory that the tag is for.
const releaseTag = `^(?:releases?[-/]|(.+/))?(?:v\d+|v?\d+(?:\.\d+)+)$`

// releaseTagsOf returns a function that reports whether a tag is a version without a suffix such as -rc1.
// As for Go modules, a tag such as api/v1.2.0 counts only for the tests below that directory.
func releaseTagsOf(r *previous.Release) func(tag string) bool {
	version := regexp.MustCompile(releaseTag)
	dir, _ := r.Within(".")
	return func(tag string) bool {
		m := version.FindStringSubmatch(tag)
		return m != nil && strings.HasPrefix(filepath.ToSlash(dir)+"/", m[1])
	}
}

// latestTag returns the highest release tag in the history of the working tree. If the working tree is itself a
// release, as in the CI job of a tag, that is the release before it. The tags of the directory
// that is nearest to the test come first, because each directory counts its own versions.
func (b *builder) latestTag(r *previous.Release) (string, error) {
	merged, _ := b.git(r.Root, "tag", "--no-column", "--merged", "HEAD") // it fails before the first commit
	tags, isRelease, own := strings.Fields(merged), releaseTagsOf(r), ""
	version := regexp.MustCompile(releaseTag)
	directoryOf := func(tag string) string { return version.ReplaceAllString(tag, "$1") }
	slices.SortStableFunc(tags, func(a, b string) int {
		return cmp.Or(len(directoryOf(b))-len(directoryOf(a)), slices.Compare(numbersOf(b), numbersOf(a)))
	})
	for _, tag := range tags {
		switch {
		case !isRelease(tag):
		case b.isWorkingTree(r.Root, "refs/tags/"+tag):
			own = tag
		default:
			return tag, nil
		}
	}
	switch {
	case b.isShallow(r.Root):
		return "", errors.New("this shallow clone has no earlier release tag; " + fetchAll)
	case own != "":
		return own, nil
	}
	return "", errors.New("no commit before the working tree has a release tag such as v1.2.0; " +
		"run git fetch --tags, tag the last release, or name a revision such as origin/main")
}

// numbersOf returns the parts of a tag's version.
func numbersOf(tag string) (numbers []int) {
	for part := range strings.FieldsFuncSeq(path.Base(tag), func(r rune) bool { return r < '0' || r > '9' }) {
		n, _ := strconv.Atoi(part) // the largest number stands for larger numbers
		numbers = append(numbers, n)
	}
	return numbers
}

// isWorkingTree reports whether a revision is HEAD, and the working tree has added no more than a test. Of the
// untracked files only sources count, because builds and tests leave others behind.
func (b *builder) isWorkingTree(top, revision string) bool {
	head, _ := b.commitOf(top, "HEAD")
	if commit, err := b.commitOf(top, revision); err != nil || commit != head {
		return false
	}
	out, err := b.git(top, "status", "--porcelain", "-z", "--no-renames", "--untracked-files=all")
	return err == nil && !slices.ContainsFunc(entriesOf(out), func(entry string) bool {
		isLeftover := strings.HasPrefix(entry, "??") && path.Ext(entry) != ".go" && path.Ext(entry) != ".sql"
		return !isLeftover && !comesWithTest("/"+entry[len("XY "):])
	})
}

// comesWithTest reports whether adding a test can add or change a file.
func comesWithTest(file string) bool {
	names := []string{"go.mod", "go.sum", "go.work", "go.work.sum", "faultline.accepted"}
	return strings.HasSuffix(file, "_test.go") || slices.Contains(names, path.Base(file)) ||
		strings.Contains(file, "/testdata/") || strings.Contains(file, "/"+release.CopyDir+"/")
}
