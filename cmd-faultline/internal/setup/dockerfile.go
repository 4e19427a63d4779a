package setup

import (
	"cmp"
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/mattn/go-shellwords"
)

// image is what a stage of a Dockerfile gives a container.
type image struct {
	file            string // empty if there is no Dockerfile
	text            string // of all stages
	entrypoint, cmd []string
	env             map[string]string
	workDir         string // empty for the root
	volumes         []string
	copies          []imageCopy
}

// imageCopy is a file or directory that COPY or ADD takes from the build context, directly or through another stage.
type imageCopy struct {
	from, to string
	intoDir  bool // a file keeps its name
}

var continuation = regexp.MustCompile(`\\[ \t]*\r?\n`)

// readImage reads a Dockerfile up to the end of a stage; "" is the last. A missing file gives an empty image.
func readImage(file, stage string) *image {
	im := &image{env: map[string]string{}}
	text, _ := os.ReadFile(file)
	text = continuation.ReplaceAll(text, []byte(" "))
	stages, args := map[string]*image{}, map[string]string{}
	for line := range strings.Lines(string(text)) {
		instruction, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		var words []string
		switch instruction = strings.ToUpper(instruction); {
		case json.Unmarshal([]byte(rest), &words) == nil:
		case instruction == "ENTRYPOINT", instruction == "CMD":
			words = []string{"sh", "-c", rest}
		default:
			words, _ = shellwords.Parse(expand(rest, im.env, args))
		}
		switch {
		case len(words) == 0:
		case instruction == "FROM" && stages[stage] != nil:
			return im
		case instruction == "FROM":
			im = &image{file: file, text: string(text), env: map[string]string{}}
			if base := stages[words[max(0, len(words)-3)]]; base != nil { // FROM base AS name
				*im = *base
				im.env = maps.Clone(base.env)
			}
			stages[words[len(words)-1]] = im
		case instruction == "ENTRYPOINT":
			im.entrypoint = words
		case instruction == "CMD":
			im.cmd = words
		case instruction == "WORKDIR":
			im.workDir = inDir(im.workDir, words[0])
		case instruction == "VOLUME":
			im.volumes = append(im.volumes, words...)
		case instruction == "COPY", instruction == "ADD":
			im.addCopies(words, stages)
		case instruction == "ENV" && !strings.Contains(words[0], "="):
			im.env[words[0]] = strings.Join(words[1:], " ")
		case instruction == "ENV":
			maps.Copy(im.env, types.NewMapping(words))
		case instruction == "ARG":
			maps.Copy(args, types.NewMapping(words))
		}
	}
	return im
}

// addCopies adds the sources of a COPY. It assumes that another stage has the build context in its working directory.
func (im *image) addCopies(words []string, stages map[string]*image) {
	to, contextDir := words[len(words)-1], ""
	for _, word := range words[:len(words)-1] {
		if stage := stages[strings.TrimPrefix(word, "--from=")]; stage != nil && isFlag(word) {
			contextDir = stage.workDir
		} else if !isFlag(word) {
			im.copies = append(im.copies, imageCopy{path.Join(".", strings.TrimPrefix(word, contextDir)), inDir(im.workDir, to), to == "." || strings.HasSuffix(to, "/")})
		}
	}
}

func isFlag(word string) bool { return strings.HasPrefix(word, "-") && word != "--" }

// expand replaces $NAME and ${NAME:-default} with the first value that is not empty.
func expand(text string, env, fallback map[string]string) string {
	return os.Expand(text, func(name string) string {
		name, otherwise, _ := strings.Cut(name, ":-")
		return cmp.Or(env[name], fallback[name], otherwise)
	})
}

// inDir returns the absolute path of a file in a container with that working directory.
func inDir(dir, name string) string {
	if path.IsAbs(name) {
		dir = ""
	}
	return path.Join("/", dir, name)
}

// runs reports whether the image starts a program of that name.
func (im *image) runs(program string) bool {
	return slices.ContainsFunc(strings.Fields(strings.Join(slices.Concat(im.entrypoint, im.cmd), " ")), func(word string) bool { return path.Base(word) == program })
}

// findImage returns the first Dockerfile of the module that starts a main package, or an empty image.
func (m *module) findImage(main *pkg) *image {
	found := readImage("", "")
	_ = filepath.WalkDir(m.root, func(name string, d fs.DirEntry, err error) error { // what cannot be read has no Dockerfile
		switch {
		case err != nil:
		case d.IsDir() && name != m.root && (d.Name()[0] == '.' || d.Name() == "vendor" || d.Name() == "node_modules"):
			return fs.SkipDir
		case strings.Contains(d.Name(), "Dockerfile"):
			if im := readImage(name, ""); im.runs(main.program()) {
				found = im
				return fs.SkipAll
			}
		}
		return nil
	})
	return found
}
