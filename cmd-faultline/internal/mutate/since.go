package mutate

import (
	"context"
	"fmt"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// lines is a range of lines, with both ends.
type lines struct{ first, last int }

// changedLines returns the lines of a file that differ from where the working tree has branched off a revision.
func changedLines(ctx context.Context, f *File, revision string) ([]lines, error) {
	if f.pkg.Module.isInCache() {
		return nil, nil
	}
	dir, name := filepath.Split(f.path)
	tracked, err := output(ctx, dir, "git", "ls-files", "--", ":(literal)"+name)
	if err != nil || len(tracked) == 0 {
		return []lines{{1, math.MaxInt}}, err
	}
	diff, err := output(ctx, dir, "git", "diff", "--merge-base", "--unified=0", "--inter-hunk-context=0", "--no-color", "--no-ext-diff",
		"--no-textconv", "--end-of-options", revision, "--", ":(literal)"+name)
	return addedLines(string(diff)), err
}

var hunk = regexp.MustCompile(`(?m)^@@ -\S+ \+(\d+)(?:,(\d+))? @@`)

// addedLines returns the new lines of a diff that has no context.
func addedLines(diff string) (added []lines) {
	for _, found := range hunk.FindAllStringSubmatch(diff, -1) {
		first, _ := strconv.Atoi(found[1]) // it has only digits
		count, err := strconv.Atoi(found[2])
		if err != nil {
			count = 1 // a diff leaves that number out
		}
		if count > 0 {
			added = append(added, lines{first, first + count - 1})
		}
	}
	return added
}

// touchedSince returns the mutants of a file that are on changed lines.
func touchedSince(ctx context.Context, f *File, revision string) ([]*Mutant, error) {
	changed, err := changedLines(ctx, f, revision)
	if err != nil {
		return nil, fmt.Errorf("--since %s: %w", strings.TrimSpace(revision), err)
	}
	return slices.DeleteFunc(slices.Clone(f.mutants), func(m *Mutant) bool {
		return !slices.ContainsFunc(changed, func(l lines) bool { return l.first <= m.End.Line && m.Start.Line <= l.last })
	}), nil
}
