package deployment

import (
	"cmp"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// Many images only copy a binary that GoReleaser or make has built before.

// binaryOf returns the binary of a main package that no image builds. It has the flags of the repository's own build.
func (r *reader) binaryOf(main *repo.Package) *binary {
	built := r.prebuilt()
	i := slices.IndexFunc(built, func(l layer) bool { return l.binary.main == main })
	if i < 0 && !r.mayRunMake && repo.Exists(filepath.Join(r.Root, "Makefile")) {
		r.Note("did not read the Makefile; %s", makeAdvice)
	}
	if i < 0 || built[i].binary.tags == nil && built[i].binary.values == nil {
		return &binary{main: main}
	}
	b := built[i].binary
	if b.tags != nil && r.CheckSource(main, b.tags) != nil {
		r.Note("%s: left out the build flags of %s, because it does not build with the tags %s", b.place, r.Describe(main), strings.Join(b.tags, ","))
		return &binary{main: main}
	}
	r.Note("took the build flags of %s from %s", r.Describe(main), b.place)
	return b
}

// prebuiltNamed returns the main package from which the repository builds a binary with that name, or nil.
func (r *reader) prebuiltNamed(program string) *repo.Package {
	for _, l := range r.prebuilt() {
		if path.Base(l.path) == program {
			return l.binary.main
		}
	}
	return nil
}

// buildOutside makes a dry run of GoReleaser's builds and of make build. It returns the module's binaries.
func (r *reader) buildOutside() layers {
	quiet := r.scratch()
	quiet.prebuilt = func() layers { return nil }
	sh := &shell{r: quiet, files: layers{{path: "/src", kind: realFile, host: r.Root}}}
	calls := r.releaseBuilds()
	if repo.Exists(filepath.Join(r.Root, "Makefile")) {
		calls = append(calls, call{args: []string{"make", "build"}, env: map[string]string{}, place: "Makefile"})
	}
	for _, c := range calls {
		c.dir = InDir("/src", c.dir)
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
func (r *reader) releaseBuilds() (calls []call) {
	for _, name := range []string{".goreleaser.yml", ".goreleaser.yaml", "goreleaser.yml", "goreleaser.yaml"} {
		var config struct {
			Builds []struct {
				Dir, Main, Binary          string
				Goos, Flags, Tags, Ldflags wordList
			}
		}
		text, _ := r.ReadPublic(filepath.Join(r.Root, name)) // most modules have none
		if yaml.Unmarshal(text, &config) != nil || len(config.Builds) == 0 {
			continue
		}
		for _, b := range config.Builds {
			if b.Goos != nil && !slices.Contains(b.Goos, "linux") {
				continue
			}
			args := []string{"go", "build", "-o", cmp.Or(wordList{b.Binary}.plain(), r.Name()), "-tags=" + b.Tags.plain(), "-ldflags=" + b.Ldflags.plain()}
			args = append(args, strings.Fields(b.Flags.plain())...)
			calls = append(calls, call{args: append(args, "./"+path.Clean(b.Main)), dir: b.Dir, place: name})
		}
	}
	return calls
}

// mainNamed returns the main package that the name of a program stands for, or nil.
func (r *reader) mainNamed(program string) *repo.Package {
	if i := slices.IndexFunc(r.Mains, func(p *repo.Package) bool { return p.Program() == program }); i >= 0 {
		return r.Mains[i]
	}
	if main := r.prebuiltNamed(program); main != nil || program != r.Name() {
		return main
	}
	return r.OnlyMain()
}
