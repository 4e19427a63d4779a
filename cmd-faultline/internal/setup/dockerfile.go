package setup

import (
	"encoding/json"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/mattn/go-shellwords"
)

// image is what the last stage of a Dockerfile gives a container.
type image struct {
	file            string // empty if there is no Dockerfile
	text            string // of all stages
	entrypoint, cmd []string
	env             map[string]string
	volumes         []string
	copies          [][2]string // from the build context, to the image
}

var continuation = regexp.MustCompile(`\\[ \t]*\r?\n`)

// readImage reads a Dockerfile up to the end of a stage; "" is the last. A missing file gives an empty image.
func readImage(file, stage string) *image {
	text, err := os.ReadFile(file)
	if err != nil {
		return &image{env: map[string]string{}}
	}
	text = continuation.ReplaceAll(text, []byte(" "))
	im, wanted := &image{}, false
	for line := range strings.Lines("FROM none\n" + string(text)) {
		instruction, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		var words []string
		if rest = os.Expand(rest, im.variable); json.Unmarshal([]byte(rest), &words) != nil {
			words, _ = shellwords.Parse(rest) // up to the first operator of the shell
		}
		switch instruction = strings.ToUpper(instruction); {
		case len(words) == 0:
		case instruction == "FROM" && wanted:
			return im
		case instruction == "FROM":
			im, wanted = &image{file: file, text: string(text), env: map[string]string{}}, words[len(words)-1] == stage
		case instruction == "ENTRYPOINT":
			im.entrypoint = words
		case instruction == "CMD":
			im.cmd = words
		case instruction == "VOLUME":
			im.volumes = append(im.volumes, words...)
		case instruction == "COPY" && len(words) == 2 && !strings.HasPrefix(words[0], "--"):
			im.copies = append(im.copies, [2]string(words))
		case instruction == "ENV" && !strings.Contains(words[0], "="):
			im.env[words[0]] = strings.Join(words[1:], " ")
		case instruction == "ENV":
			for _, word := range words {
				name, value, _ := strings.Cut(word, "=")
				im.env[name] = value
			}
		}
	}
	return im
}

func (im *image) variable(name string) string { return im.env[name] }

// runs reports whether the image starts a program of that name.
func (im *image) runs(program string) bool {
	return slices.ContainsFunc(slices.Concat(im.entrypoint, im.cmd), func(word string) bool { return path.Base(word) == program })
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
