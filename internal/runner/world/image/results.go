package image

import (
	"bytes"
	"maps"
	"slices"
)

// Results has what the steps of an operator have produced, by name.
type Results map[string]string

// pairs returns the arguments of a strings.Replacer, which prefers the first match.
func (r Results) pairs() (pairs []string) {
	for _, name := range slices.Sorted(maps.Keys(r)) {
		pairs = append(pairs, "$("+name+")", r[name])
	}
	return pairs
}

// With returns the files with each result in place of its $(NAME).
func (files Files) With(results Results) Files {
	files, pairs := slices.Clone(files), results.pairs()
	for i := range files {
		if f := &files[i]; bytes.Contains(f.data, []byte("$(")) {
			f.data = []byte(expand(string(f.data), pairs))
		}
	}
	return files
}
