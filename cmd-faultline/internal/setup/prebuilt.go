package setup

import (
	"cmp"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Many images only copy a binary that GoReleaser or make has built before.

// binaryOf returns the binary of a main package that no image builds. It has the flags of the repository's own build.
func (m *module) binaryOf(main *pkg) *binary {
	built := m.prebuilt()
	i := slices.IndexFunc(built, func(l layer) bool { return l.binary.main == main })
	if i < 0 && !m.mayRunMake && exists(filepath.Join(m.root, "Makefile")) {
		m.note("did not read the Makefile; %s", makeAdvice)
	}
	if i < 0 || built[i].binary.tags == nil && built[i].binary.values == nil {
		return &binary{main: main}
	}
	b := built[i].binary
	if b.tags != nil && m.checkSource(main, b.tags) != nil {
		m.note("%s: left out the build flags of %s, because it does not build with the tags %s", b.place, m.describe(main), strings.Join(b.tags, ","))
		return &binary{main: main}
	}
	m.note("took the build flags of %s from %s", m.describe(main), b.place)
	return b
}

// prebuiltNamed returns the main package from which the repository builds a binary with that name, or nil.
func (m *module) prebuiltNamed(program string) *pkg {
	for _, l := range m.prebuilt() {
		if path.Base(l.path) == program {
			return l.binary.main
		}
	}
	return nil
}

// buildOutside makes a dry run of GoReleaser's builds and of make build. It returns the module's binaries.
func (m *module) buildOutside() layers {
	quiet := m.scratch()
	quiet.prebuilt = func() layers { return nil }
	sh := &shell{m: quiet, files: layers{{path: "/src", kind: realFile, host: m.root}}}
	calls := m.releaseBuilds()
	if exists(filepath.Join(m.root, "Makefile")) {
		calls = append(calls, call{args: []string{"make", "build"}, env: map[string]string{}, place: "Makefile"})
	}
	for _, c := range calls {
		c.dir = inDir("/src", c.dir)
		_ = sh.run(c) // what it has built until then counts
	}
	return slices.DeleteFunc(sh.files, func(l layer) bool { return l.kind != goBinary || l.binary.main == nil })
}

// wordList is a setting of GoReleaser that is a text or a list of texts.
type wordList []string

// UnmarshalYAML reads both forms.
func (w *wordList) UnmarshalYAML(node *yaml.Node) error {
	if node.Kind == yaml.ScalarNode {
		*w = wordList{node.Value}
		return nil
	}
	return node.Decode((*[]string)(w))
}

// releaseTemplate is an expression of GoReleaser with the rest of its word. Most have the version or the time of the release.
var releaseTemplate = regexp.MustCompile(`[^\s="']*(\{\{.*?\}\}[^\s"'{]*)+`)

// plain returns the texts in a line, without their templates.
func (w wordList) plain() string { return releaseTemplate.ReplaceAllString(strings.Join(w, " "), "") }

// releaseBuilds returns the go commands of GoReleaser's builds for Linux. Their directories are relative to the module.
func (m *module) releaseBuilds() (calls []call) {
	for _, name := range []string{".goreleaser.yml", ".goreleaser.yaml", "goreleaser.yml", "goreleaser.yaml"} {
		var config struct {
			Builds []struct {
				Dir, Main, Binary          string
				Goos, Flags, Tags, Ldflags wordList
			}
		}
		text, _ := m.readPublic(filepath.Join(m.root, name)) // most modules have none
		if yaml.Unmarshal(text, &config) != nil || len(config.Builds) == 0 {
			continue
		}
		for _, b := range config.Builds {
			if b.Goos != nil && !slices.Contains(b.Goos, "linux") {
				continue
			}
			args := []string{"go", "build", "-o", cmp.Or(wordList{b.Binary}.plain(), m.name()), "-tags=" + b.Tags.plain(), "-ldflags=" + b.Ldflags.plain()}
			args = append(args, strings.Fields(b.Flags.plain())...)
			calls = append(calls, call{args: append(args, "./"+path.Clean(b.Main)), dir: b.Dir, place: name})
		}
	}
	return calls
}
