package deployment

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/moby/buildkit/frontend/dockerfile/parser"
	words "github.com/moby/buildkit/frontend/dockerfile/shell"
	"github.com/moby/patternmatcher"
	"github.com/moby/patternmatcher/ignorefile"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
	"github.com/hmdsefi/faultline/internal/textfile"
)

// image is what a stage of a Dockerfile gives a container.
type image struct {
	base            string // the image that the first stage comes from
	entrypoint, cmd []string
	place           string // of the last of those two instructions
	env             map[string]string
	workDir, user   string
	files           layers
	port            int  // the first that it exposes, or 0
	usesGo          bool // it comes from the image golang, or copies from a stage that does
	isBare          bool // its base has only an operating system
}

func newImage(base string) *image {
	im := &image{base: base, env: map[string]string{}, workDir: "/", usesGo: imageName(base) == "golang"}
	im.isBare = slices.Contains([]string{"alpine", "busybox", "debian", "scratch", "ubuntu"}, imageName(base)) || strings.Contains(base, "distroless")
	if im.usesGo {
		im.workDir = "/go"
	}
	return im
}

// imageName returns the name of an image without its registry, owner and tag.
func imageName(image string) string {
	name, _, _ := strings.Cut(image, "@")
	name, _, _ = strings.Cut(path.Base(name), ":")
	return name
}

// recipe says how an image is built.
type recipe struct {
	file    string // the Dockerfile
	inline  string // its text, if it is a part of the compose file
	context string
	target  string // a stage; empty for the last
	args    map[string]string
}

// dockerfile is a dry run of a Dockerfile. Like BuildKit, it builds only the stages that the target needs.
type dockerfile struct {
	recipe
	r       *reader
	lexer   *words.Lex
	context layers
	globals map[string]string // the arguments before the first stage
	stages  []*stage
	unknown []call // programs of RUN whose effect is not known
}

type stage struct {
	name, base   string
	instructions []*parser.Node
	image        *image // nil until it is built
	building     bool
}

// buildImage makes a dry run of a recipe. It also returns the programs whose effect is not known.
func (r *reader) buildImage(rec recipe) (*image, []call, error) {
	text := []byte(rec.inline)
	if rec.inline == "" {
		var err error
		if text, _, err = r.ReadAny(rec.file); err != nil {
			return nil, nil, err
		}
	}
	parsed, err := parser.Parse(strings.NewReader(string(text)))
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", r.FromRoot(rec.file), err)
	}
	d := &dockerfile{recipe: rec, r: r, lexer: words.NewLex(parsed.EscapeToken), context: buildContext(rec.context), globals: platformArgs()}
	if err := d.split(parsed.AST.Children); err != nil {
		return nil, nil, err
	}
	target := d.stage(cmp.Or(rec.target, strconv.Itoa(len(d.stages)-1)))
	if target == nil {
		return nil, nil, fmt.Errorf("%s has no stage %q", r.FromRoot(rec.file), rec.target)
	}
	im, err := d.build(target)
	return im, d.unknown, err
}

// buildContext returns the files that COPY sees.
func buildContext(dir string) layers {
	context := layer{path: "/", kind: realFile, host: dir}
	text, _ := textfile.ReadBytes(filepath.Join(dir, ".dockerignore"), textfile.MaxList) // most contexts have none
	patterns, _ := ignorefile.ReadAll(strings.NewReader(string(text)))
	if matcher, err := patternmatcher.New(patterns); err == nil {
		context.excludes = func(host string) bool {
			excluded, _ := matcher.MatchesOrParentMatches(repo.Relative(dir, host))
			return excluded
		}
	}
	return layers{context}
}

// platformArgs returns the arguments that BuildKit defines.
func platformArgs() map[string]string {
	args := map[string]string{}
	for _, prefix := range []string{"BUILD", "TARGET"} {
		args[prefix+"OS"], args[prefix+"ARCH"], args[prefix+"PLATFORM"] = "linux", runtime.GOARCH, "linux/"+runtime.GOARCH
	}
	return args
}

func (d *dockerfile) place(n *parser.Node) string {
	return fmt.Sprintf("%s:%d", d.r.FromRoot(d.file), n.StartLine)
}

// arguments returns the words of an instruction, without its flags.
func arguments(n *parser.Node) (list []string) {
	for n = n.Next; n != nil; n = n.Next {
		list = append(list, n.Value)
	}
	return list
}

// expand removes the quotes of words and replaces their variables.
func (d *dockerfile) expand(n *parser.Node, env map[string]string, list ...string) (result []string, err error) {
	for _, word := range list {
		word, _, err := d.lexer.ProcessWord(word, words.EnvsFromSlice(assignments(env)))
		if err == nil && len(word) > maxValue {
			err = fmt.Errorf("a value of %s: %w", strings.ToUpper(n.Value), errTooLong)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", d.place(n), err)
		}
		result = append(result, word)
	}
	return result, nil
}

// split divides the instructions into stages.
func (d *dockerfile) split(instructions []*parser.Node) error {
	for _, n := range instructions {
		switch keyword := strings.ToUpper(n.Value); {
		case keyword == "FROM" && n.Next != nil:
			list, err := d.expand(n, d.globals, arguments(n)...)
			if err != nil {
				return err
			}
			s := &stage{base: list[0]}
			if len(list) == 3 { // FROM base AS name
				s.name = list[2]
			}
			d.stages = append(d.stages, s)
		case d.stages != nil:
			last := d.stages[len(d.stages)-1]
			last.instructions = append(last.instructions, n)
		case keyword == "ARG":
			if err := d.declare(n, d.globals, d.globals); err != nil {
				return err
			}
		}
	}
	return nil
}

// stage returns the stage with a name or a number, or nil.
func (d *dockerfile) stage(name string) *stage {
	for i, s := range d.stages {
		if name != "" && strings.EqualFold(s.name, name) || strconv.Itoa(i) == name {
			return s
		}
	}
	return nil
}

// declare adds the arguments of an ARG instruction to args.
func (d *dockerfile) declare(n *parser.Node, args, visible map[string]string) error {
	list, err := d.expand(n, visible, arguments(n)...)
	for _, word := range list {
		name, value, hasValue := strings.Cut(word, "=")
		if given, ok := d.args[name]; ok {
			args[name] = given
		} else if hasValue {
			args[name] = value
		} else if global, ok := d.globals[name]; ok {
			args[name] = global
		}
	}
	return err
}

// build returns the image of a stage.
func (d *dockerfile) build(s *stage) (*image, error) {
	if s.image != nil {
		return s.image, nil
	}
	if s.building {
		return nil, fmt.Errorf("%s: the stage %s depends on itself", d.r.FromRoot(d.file), s.name)
	}
	s.building = true
	im := newImage(s.base)
	if base := d.stage(s.base); base != nil && slices.Index(d.stages, base) < slices.Index(d.stages, s) {
		built, err := d.build(base)
		if err != nil {
			return nil, err
		}
		*im = *built
		im.env, im.files = maps.Clone(im.env), slices.Clone(im.files)
	}
	b := &stageBuilder{dockerfile: d, im: im, args: map[string]string{}, shell: []string{"/bin/sh", "-c"}}
	for _, n := range s.instructions {
		if err := b.apply(n); err != nil {
			return nil, err
		}
	}
	s.image = im
	return im, nil
}

// stageBuilder applies the instructions of one stage.
type stageBuilder struct {
	*dockerfile
	im     *image
	args   map[string]string
	shell  []string
	hasCmd bool // in this stage, and not only in its base
}

// variables returns the variables that an instruction sees.
func (b *stageBuilder) variables() map[string]string {
	env := map[string]string{"PATH": defaultPath}
	if b.im.usesGo {
		env["GOPATH"] = "/go"
	}
	maps.Copy(env, b.args)
	maps.Copy(env, b.im.env)
	return env
}

func (b *stageBuilder) apply(n *parser.Node) error {
	im := b.im
	switch keyword := strings.ToUpper(n.Value); keyword {
	case "ARG":
		return b.declare(n, b.args, b.variables())
	case "RUN":
		return b.run(n)
	case "CMD":
		im.cmd, im.place, b.hasCmd = b.commandLine(n), b.place(n), true
	case "ENTRYPOINT":
		if im.entrypoint, im.place = b.commandLine(n), b.place(n); !b.hasCmd {
			im.cmd = nil
		}
	case "SHELL":
		b.shell = arguments(n)
	case "ADD", "COPY", "ENV", "EXPOSE", "USER", "VOLUME", "WORKDIR":
		list, err := b.expand(n, b.variables(), arguments(n)...)
		if err != nil || len(list) == 0 {
			return err
		}
		return b.applyExpanded(n, keyword, list)
	case "HEALTHCHECK", "LABEL", "MAINTAINER": // the survey finds a probe
	default:
		b.r.Note("%s: left out %s", b.place(n), keyword)
	}
	return nil
}

// applyExpanded applies an instruction whose words can have variables.
func (b *stageBuilder) applyExpanded(n *parser.Node, keyword string, list []string) error {
	im := b.im
	switch keyword {
	case "ENV":
		for ; len(list) >= 2; list = list[min(3, len(list)):] { // a name, its value and the sign between them
			im.env[list[0]] = list[1]
		}
	case "EXPOSE":
		number, _, _ := strings.Cut(list[0], "/")
		port, _ := strconv.Atoi(number) // a range gives no hint
		im.port = cmp.Or(im.port, port)
	case "USER":
		im.user = list[0]
	case "VOLUME":
		for _, dir := range list {
			im.files = append(im.files, layer{path: InDir("/", dir), place: b.place(n)})
		}
	case "WORKDIR":
		im.workDir = InDir(im.workDir, list[0])
		im.files = append(im.files, layer{path: im.workDir, place: b.place(n)})
	default:
		return b.copyFiles(n, list[:len(list)-1], list[len(list)-1])
	}
	return nil
}

// commandLine returns the command of RUN, CMD or ENTRYPOINT.
func (b *stageBuilder) commandLine(n *parser.Node) []string {
	if n.Attributes["json"] {
		return arguments(n)
	}
	text := strings.Join(arguments(n), " ")
	if len(n.Heredocs) == 1 && len(strings.Fields(text)) == 1 { // the document is the script
		return append(slices.Clone(b.shell), n.Heredocs[0].Content)
	}
	for _, h := range n.Heredocs {
		text += "\n" + h.Content + h.Name
	}
	return append(slices.Clone(b.shell), text)
}

// source returns the files of the stage that --from names, or of the build context if the name is empty.
func (b *stageBuilder) source(from string) (layers, error) {
	if from == "" {
		return b.context, nil
	}
	s := b.stage(from)
	if s == nil { // it is another image
		return nil, nil
	}
	im, err := b.build(s)
	if err != nil {
		return nil, err
	}
	b.im.usesGo = b.im.usesGo || im.usesGo
	return im.files, nil
}

// flagValues returns the values of one of an instruction's flags.
func (b *stageBuilder) flagValues(n *parser.Node, name string) (values []string, err error) {
	for _, flag := range n.Flags {
		if value, ok := strings.CutPrefix(flag, "--"+name+"="); ok {
			values = append(values, value)
		}
	}
	return b.expand(n, b.variables(), values...)
}

// archive matches the files that ADD unpacks.
var archive = regexp.MustCompile(`\.(tar(\.\w+)?|tgz)$`)

// copyFiles applies COPY or ADD.
func (b *stageBuilder) copyFiles(n *parser.Node, patterns []string, target string) error {
	from, err := b.flagValues(n, "from")
	if err != nil {
		return err
	}
	source, err := b.source(strings.Join(from, ""))
	if err != nil {
		return err
	}
	for _, flag := range n.Flags {
		if strings.HasPrefix(flag, "--parents") || strings.HasPrefix(flag, "--exclude") {
			b.r.Note("%s: left out %s", b.place(n), flag)
		}
	}
	for _, h := range n.Heredocs {
		source = append(slices.Clone(source), layer{path: "/" + h.Name, kind: textFile, text: b.document(h)})
	}
	to := InDir(b.im.workDir, target)
	existing, exists := b.im.files.find(to)
	intoDir := strings.HasSuffix(target, "/") || target == "." || exists && existing.isDir() || isSystemDir(to)
	for _, pattern := range patterns {
		if n.Heredocs != nil {
			pattern = strings.TrimPrefix(strings.TrimPrefix(pattern, "<<"), "-")
		}
		if strings.EqualFold(n.Value, "ADD") && archive.MatchString(pattern) {
			b.r.Note("%s: left out the files in the archive %s", b.place(n), b.r.Quote(pattern))
			continue
		}
		matches := source.glob(InDir("/", pattern))
		if matches == nil && len(from) > 0 { // a step that init does not run may make them
			matches = []string{InDir("/", pattern)}
		}
		for _, name := range matches {
			at := to
			if l, ok := source.find(name); intoDir && (ok && !l.isDir() || !ok && !strings.HasSuffix(pattern, "/")) {
				at = path.Join(to, path.Base(name))
			}
			b.im.files = append(b.im.files, b.withSample(source, name, n).moved(name, at, b.place(n))...)
		}
	}
	return nil
}

// withSample returns the source of COPY. If a file that COPY names is missing, the result has its sample in its place.
func (b *stageBuilder) withSample(source layers, name string, n *parser.Node) layers {
	dir, _ := source.find(path.Dir(name))
	if _, found := source.find(name); found || dir.kind != realFile {
		return source
	}
	host := filepath.Join(dir.host, path.Base(name))
	sample := repo.SampleOf(host)
	if sample == "" {
		return source
	}
	b.r.Note("%s: %s is missing; took %s in its place", b.place(n), b.r.FromRoot(host), b.r.FromRoot(sample))
	return layers{{path: name, kind: realFile, host: sample}}
}

// document returns the content of a here-document of COPY.
func (b *stageBuilder) document(h parser.Heredoc) string {
	if h.Chomp {
		h.Content = parser.ChompHeredocContent(h.Content)
	}
	lexer := words.NewLex('\\')
	lexer.SkipProcessQuotes = true
	if text, _, err := lexer.ProcessWord(h.Content, words.EnvsFromSlice(assignments(b.variables()))); h.Expand && err == nil {
		return text
	}
	return h.Content
}

// run makes a dry run of RUN.
func (b *stageBuilder) run(n *parser.Node) error {
	mounts, err := b.bindMounts(n)
	if err != nil {
		return err
	}
	sh := &shell{r: b.r, files: slices.Concat(b.im.files, mounts)}
	before := len(sh.files)
	if err := sh.run(call{args: b.commandLine(n), env: b.variables(), dir: b.im.workDir, user: b.im.user, place: b.place(n)}); err != nil {
		return fmt.Errorf("%s: %w", b.place(n), err)
	}
	b.im.files, b.im.usesGo = append(b.im.files, sh.files[before:]...), b.im.usesGo || sh.usesGo
	for _, s := range sh.starts {
		b.unknown = append(b.unknown, s.call)
	}
	b.unknown = append(b.unknown, sh.unknown...)
	return nil
}

// bindMounts returns the files that RUN --mount adds for one instruction.
func (b *stageBuilder) bindMounts(n *parser.Node) (files layers, err error) {
	mounts, err := b.flagValues(n, "mount")
	for _, mount := range mounts {
		options := map[string]string{}
		for option := range strings.SplitSeq(mount, ",") {
			name, value, _ := strings.Cut(option, "=")
			options[name] = value
		}
		if cmp.Or(options["type"], "bind") != "bind" {
			continue
		}
		source, err := b.source(options["from"])
		if err != nil {
			return nil, err
		}
		from, to := cmp.Or(options["source"], options["src"]), cmp.Or(options["target"], options["dst"], options["destination"])
		files = append(files, source.moved(InDir("/", from), InDir(b.im.workDir, to), b.place(n))...)
	}
	return files, err
}
