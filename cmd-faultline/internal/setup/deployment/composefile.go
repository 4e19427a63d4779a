package deployment

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/sirupsen/logrus"
	"go.yaml.in/yaml/v4"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
	"github.com/hmdsefi/faultline/internal/textfile"
)

// composeFile is a compose file without private values.
type composeFile struct {
	*types.Project
	r         *reader
	name      string
	profile   string          // may be empty
	documents []document      // the file and its override
	visited   []string        // those files, and the files that they include or extend
	tooLarge  error           // about one of those files, or nil
	public    map[string]bool // the scalars of the visited files that are not private
	disguise  *repo.Disguise
	built     map[string]*container // the images of stand-ins that have a Dockerfile
}

// document is the text of a compose file, for the places of settings.
type document struct {
	name string
	yaml.Node
}

// withOverride returns a compose file and the file that docker compose applies on top of it, unless git ignores that.
func (r *reader) withOverride(name string) []string {
	if !slices.Contains(cli.DefaultFileNames, filepath.Base(name)) {
		return []string{name}
	}
	for _, override := range cli.DefaultOverrideFileNames {
		switch override = filepath.Join(filepath.Dir(name), override); {
		case !repo.Exists(override):
		case r.Ignored(override):
			r.Note("left out the file %s, which git ignores", r.FromRoot(override))
		default:
			r.Note("reading %s too, as docker compose does", r.FromRoot(override))
			return []string{name, override}
		}
	}
	return []string{name}
}

// loadCompose reads a compose file. Its variables come from its .env files, and never from the user's
// environment. It reads the file twice: first to see which values it uses, and then with made-up values in
// place of the private ones.
func (r *reader) loadCompose(name, profile string) (*composeFile, error) {
	f := &composeFile{r: r, name: name, profile: profile, public: map[string]bool{}, disguise: r.Disguise}
	for _, name := range r.withOverride(name) {
		f.documents = append(f.documents, f.read(name))
	}
	if f.tooLarge != nil {
		return nil, f.tooLarge
	}
	logrus.SetFormatter(warnings{r})
	var used []repo.Variable
	var err error
	f.Project, err = f.load(func(name, value string) string {
		used = append(used, repo.Variable{Name: name, Value: value})
		return value
	})
	if err != nil {
		return nil, err
	}
	f.disguise.Learn(r.Module, used)
	f.disguise.Allow(f.ServiceNames()) // they name the nodes
	if f.Project, err = f.load(f.disguise.Value); err != nil {
		return nil, err
	}
	f.concealHosts()
	return f, nil
}

// read reads a file, and the files that it includes or extends. The loader reads them again, and does not say from
// which file a text comes. So a text counts as private unless read has seen it in a public file.
func (f *composeFile) read(name string) document {
	d := document{name: name}
	f.visited = append(f.visited, name)
	text, isPrivate, err := f.r.ReadAny(name)
	if textfile.IsTooLarge(err) { // the loader reports other errors
		f.tooLarge = err
	}
	for decoder := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var node yaml.Node
		if decoder.Decode(&node) != nil {
			return d
		}
		if d.Content == nil {
			d.Node = node
		}
		if !isPrivate {
			addScalars(f.public, &node)
		}
		for _, other := range referencedFiles(&node) {
			if other = repo.Absolute(filepath.Dir(name), other); !slices.Contains(f.visited, other) {
				f.read(other)
			}
		}
	}
}

// referencedFiles returns the files that a document includes or extends.
func referencedFiles(node *yaml.Node) (names []string) {
	var file struct {
		Include  []yaml.Node
		Services map[string]struct{ Extends struct{ File string } }
	}
	_ = node.Decode(&file) // it skips what has another form, such as extends without a file
	for _, include := range file.Include {
		var long struct{ Path wordList }
		if include.Decode(&long) != nil {
			long.Path = wordList{include.Value}
		}
		names = append(names, long.Path...)
	}
	for _, service := range slices.Sorted(maps.Keys(file.Services)) {
		if name := file.Services[service].Extends.File; name != "" {
			names = append(names, name)
		}
	}
	return names
}

// concealHosts conceals the other names of the services.
func (f *composeFile) concealHosts() {
	for _, name := range f.ServiceNames() {
		s, setting := f.Services[name], "the host names of "+name
		s.Hostname = f.r.Conceal(setting, s.Hostname)
		s.ContainerName = f.r.Conceal(setting, s.ContainerName)
		for _, key := range slices.Sorted(maps.Keys(s.Networks)) {
			if network := s.Networks[key]; network != nil {
				network.Aliases = f.r.ConcealAll(setting, network.Aliases)
			}
		}
		f.Services[name] = s
	}
}

// warnings turns what the compose library logs into notes.
type warnings struct{ r *reader }

// Format makes a note, and leaves nothing to print.
func (w warnings) Format(e *logrus.Entry) ([]byte, error) {
	if !strings.Contains(e.Message, "`version` is obsolete") {
		w.r.Note("%s", e.Message)
	}
	return nil, nil
}

// load reads the file. Every variable whose value does not stand in a public file passes through filter.
func (f *composeFile) load(filter func(name, value string) string) (*types.Project, error) {
	spelled := maps.Clone(f.public)
	var names []string
	for _, d := range f.documents {
		names = append(names, d.name)
	}
	substitute := func(text string, lookUp template.Mapping) (string, error) {
		result, err := template.Substitute(text, func(name string) (string, bool) {
			value, ok := lookUp(name)
			if !ok && name == "PWD" { // every shell sets it, and paths count from the compose file
				return ".", true
			}
			if value == "" && repo.SecretName.MatchString(name) && strings.Contains(text, "{"+name+":?") {
				f.r.Note("made up a value for %s, which the compose file requires", name)
				return f.disguise.Invent(name), true
			}
			return filter(name, value), ok
		})
		if f.public[text] {
			spelled[result] = true
			f.disguise.AddPublic(text)
		} else {
			f.disguise.AddPrivate(text)
		}
		return result, err
	}
	var envFiles []string
	if name := f.envFile(filepath.Join(filepath.Dir(f.name), ".env")); name != "" {
		envFiles = append(envFiles, name)
	}
	if err := f.r.CheckGrowth(envFiles...); err != nil {
		return nil, err
	}
	options, err := cli.NewProjectOptions(names,
		cli.WithProfiles(strings.Fields(f.profile)),
		cli.WithName("faultline"),
		cli.WithEnvFiles(envFiles...),
		cli.WithDotEnv,
		cli.WithoutEnvironmentResolution,
		cli.WithLoadOptions(func(o *loader.Options) {
			if o.Interpolate != nil { // it is nil while the loader only finds the files
				o.Interpolate.Substitute = substitute
			}
		}),
	)
	if err != nil {
		return nil, err
	}
	project, err := options.LoadProject(f.r.Context)
	if err != nil {
		return nil, err
	}
	if project, err = f.readEnvFiles(project); err != nil {
		return nil, err
	}
	for _, name := range project.ServiceNames() {
		s := project.Services[name]
		for _, env := range []types.MappingWithEquals{s.Environment, cmp.Or(s.Build, &types.BuildConfig{}).Args} {
			for _, variable := range slices.Sorted(maps.Keys(env)) {
				if value := env[variable]; value != nil && !spelled[*value] && !spelled[variable+"="+*value] {
					env[variable] = new(filter(variable, *value))
				}
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(project.Configs)) {
		if config := project.Configs[name]; !spelled[config.Content] {
			config.Content = filter(cmp.Or(config.Environment, name), config.Content)
			project.Configs[name] = config
		}
	}
	return project, nil
}

// addScalars adds the scalars of a document to a set. The loader substitutes only strings, so it does not show numbers.
func addScalars(set map[string]bool, node *yaml.Node) {
	set[node.Value] = true
	for _, child := range node.Content {
		addScalars(set, child)
	}
}

// envFile returns a file of variables, or its sample if it is missing, or "".
func (f *composeFile) envFile(name string) string {
	if repo.Exists(name) && !repo.IsDir(name) {
		return name
	}
	sample := repo.SampleOf(name)
	if sample != "" {
		_, _ = f.r.ReadPublic(sample) // so that its values count as public; the loader reports errors
		f.r.Note("%s does not exist; took %s in its place", f.r.FromRoot(name), f.r.FromRoot(sample))
	}
	return sample
}

// readEnvFiles adds the variables of each service's env_file to its environment.
func (f *composeFile) readEnvFiles(project *types.Project) (*types.Project, error) {
	for _, name := range project.ServiceNames() {
		files := project.Services[name].EnvFiles
		for i, file := range files {
			files[i].Path, files[i].Required = cmp.Or(f.envFile(file.Path), file.Path), false
			if !repo.Exists(files[i].Path) {
				f.r.Note("left out of %s: %s, which does not exist", name, f.r.FromRoot(file.Path))
			}
			if err := f.r.CheckGrowth(files[i].Path); err != nil {
				return nil, err
			}
		}
	}
	return project.WithServicesEnvironmentResolved(true)
}

var (
	assignment = regexp.MustCompile(`^\s*(?:export\s+)?([\w.-]+)\s*[=:]`)
	reference  = regexp.MustCompile(`\$\{?(\w+)`)
)

// CheckGrowth refuses files whose variables grow beyond all use. Their parser would run out of memory.
func (d *Deployment) CheckGrowth(files ...string) error {
	sizes := map[string]int{}
	for _, file := range files {
		text, err := textfile.Read(file, textfile.MaxList)
		if textfile.IsTooLarge(err) { // the parser reports other errors
			return err
		}
		for i, line := range strings.Split(text, "\n") {
			match := assignment.FindStringSubmatch(line)
			if match == nil {
				continue
			}
			size := len(line)
			for _, used := range reference.FindAllStringSubmatch(line, -1) {
				size += sizes[used[1]]
			}
			if sizes[match[1]] = size; size > maxValue {
				return fmt.Errorf("%s:%d: the variable %s: %w", d.FromRoot(file), i+1, match[1], errTooLong)
			}
		}
	}
	return nil
}

// place returns the file and the line of a service's setting, or else of the service.
func (f *composeFile) place(service string, settings ...string) string {
	place, deepest := f.r.FromRoot(f.name), 1 // a service may be in an included file
	for _, d := range f.documents {
		line, depth := d.find(slices.Concat([]string{"services", service}, settings))
		if depth > deepest || depth == 2+len(settings) && settings != nil { // an override replaces a setting
			place, deepest = fmt.Sprintf("%s:%d", f.r.FromRoot(d.name), line), depth
		}
	}
	return place
}

// find follows a path of keys as far as it can. It returns the line of the last key that it has found, and their number.
func (d *document) find(keys []string) (line, depth int) {
	node := &d.Node
	if len(node.Content) == 1 {
		node = node.Content[0]
	}
	for _, key := range keys {
		i := 0
		for i+1 < len(node.Content) && node.Content[i].Value != key {
			i += 2
		}
		if i+1 >= len(node.Content) {
			break
		}
		line, node = node.Content[i].Line, node.Content[i+1]
		depth++
	}
	return line, depth
}

// mounts returns the volumes, configs and secrets of a service.
func (f *composeFile) mounts(s types.ServiceConfig) (files layers) {
	for _, v := range s.Volumes {
		l := layer{path: InDir("/", v.Target), place: f.place(s.Name, "volumes")}
		switch {
		case v.Type != types.VolumeTypeBind:
		case repo.Exists(v.Source):
			l.kind, l.host = realFile, v.Source
		case repo.SampleOf(v.Source) != "":
			l.kind, l.host = realFile, f.envFile(v.Source)
		case filepath.Ext(v.Target) != "":
			l.kind = unknownFile
		}
		files = append(files, l)
	}
	for _, ref := range s.Configs {
		config := f.Configs[ref.Source]
		l := layer{path: InDir("/", cmp.Or(ref.Target, ref.Source)), kind: unknownFile, place: f.place(s.Name, "configs")}
		if config.Content != "" {
			l.kind, l.text = textFile, config.Content
		} else if repo.Exists(config.File) {
			l.kind, l.host = realFile, config.File
		}
		files = append(files, l)
	}
	for _, ref := range s.Secrets {
		files = append(files, f.secret(ref.Source, InDir("/run/secrets", cmp.Or(ref.Target, ref.Source)), f.place(s.Name, "secrets")))
	}
	return files
}

// secret returns the file of a secret. Its content is made up, unless the repository has it.
func (f *composeFile) secret(name, target, place string) layer {
	config := f.Secrets[name]
	if _, err := f.r.ReadPublic(config.File); err == nil {
		return layer{path: target, kind: realFile, host: config.File, place: place}
	}
	f.r.Note("made up the content of the secret %s", name)
	text, _ := textfile.ReadBytes(config.File, textfile.MaxList) // only for its shape
	content := f.disguise.Secret(cmp.Or(string(text), config.Content, f.Environment[config.Environment]))
	return layer{path: target, kind: textFile, text: cmp.Or(content, f.disguise.Invent(name)), place: place}
}
