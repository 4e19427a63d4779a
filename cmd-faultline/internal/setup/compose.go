package setup

import (
	"cmp"
	"encoding/json"
	"fmt"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/mattn/go-shellwords"
)

// findCompose returns the compose file in the root of the module, or "".
func (m *module) findCompose() string {
	for _, name := range cli.DefaultFileNames {
		if _, err := os.Stat(filepath.Join(m.root, name)); err == nil {
			return filepath.Join(m.root, name)
		}
	}
	return ""
}

// loadCompose reads a compose file. Its variables come from its .env file, and never from the user's
// environment, because the test is committed.
func (m *module) loadCompose(file string) (*types.Project, error) {
	options, err := cli.NewProjectOptions([]string{file}, cli.WithName("faultline"), cli.WithEnvFiles(), cli.WithDotEnv, cli.WithoutEnvironmentResolution)
	if err != nil {
		return nil, err
	}
	project, err := options.LoadProject(m.ctx)
	if err != nil {
		return nil, err
	}
	for _, name := range project.ServiceNames() {
		for i, f := range project.Services[name].EnvFiles {
			if _, err := os.Stat(f.Path); err != nil {
				project.Services[name].EnvFiles[i].Required = false
				m.note("left out of %s: %s, which does not exist", name, m.fromRoot(f.Path))
			} else {
				options.EnvFiles = append(options.EnvFiles, f.Path)
			}
		}
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(options.EnvFiles))) {
		m.note("the test has values from %s; look for secrets before you commit it", m.fromRoot(name))
	}
	return project.WithServicesEnvironmentResolved(true)
}

// addCompose adds the services of a compose file, and names what it leaves out.
func (m *module) addCompose(file string) error {
	m.note("reading %s", m.fromRoot(file))
	if filepath.IsLocal(relative(filepath.Dir(file), m.top)) {
		m.top = filepath.Dir(file)
	}
	project, err := m.loadCompose(file)
	if err != nil {
		return fmt.Errorf("%s: %w\ncorrect the file, name another with --compose, or give a command line after --", file, err)
	}
	overrides, _ := fs.Glob(os.DirFS(filepath.Dir(file)), "*compose.override.y*ml") // the pattern is valid
	for _, name := range overrides {
		m.note("left out the file %s", name)
	}
	for _, name := range slices.Sorted(maps.Keys(project.DisabledServices)) {
		m.note("left out the service %s: it needs a profile", name)
	}
	commands, broker := map[string]*command{}, (*service)(nil)
	for _, name := range project.ServiceNames() {
		s, used := project.Services[name], []string{"command", "environment", "hostname"}
		main, im := m.mainOf(s)
		switch dependency := m.dependencyOf(project, s); {
		case dependency != nil && dependency.Package == "kafka" && broker != nil:
			broker.Aliases = slices.Concat(broker.Aliases, []string{name}, dependency.Aliases)
			m.note("%s is another name of %s, because services/kafka has one broker", name, broker.Name)
		case dependency != nil:
			if dependency.Package == "kafka" {
				broker = dependency
			}
			m.Services = append(m.Services, dependency)
			m.note("%s is services/%s with the options {%s}; it ignores the image's other arguments and variables", name, dependency.Package, dependency.Options)
		case main != nil && s.GetScale() > 0:
			commands[name] = m.addContainer(project, s, main, im)
			used = append(used, "entrypoint", "volumes", "configs", "secrets", "deploy", "scale", "working_dir")
		default:
			m.note("left out the service %s: it runs no main package of this module, and no image that faultline provides", name)
			continue
		}
		m.noteUnused(s, used)
	}
	var ordered []*command // a command is declared before those that wait for it
	for _, name := range project.ServiceNames() {
		ordered = order(project, name, commands, ordered)
	}
	m.Commands = ordered
	return nil
}

var notInIdentifier = regexp.MustCompile(`\W`)

// order appends a service's command to a list, after the commands that it depends on.
func order(project *types.Project, name string, commands map[string]*command, list []*command) []*command {
	c := commands[name]
	if c == nil || slices.Contains(list, c) {
		return list
	}
	for _, other := range slices.Sorted(maps.Keys(project.Services[name].DependsOn)) {
		if first := commands[other]; first != nil {
			list, c.After = order(project, other, commands, list), append(c.After, first)
			if first.Var = notInIdentifier.ReplaceAllString(other, "_") + "Cmd"; !token.IsIdentifier(first.Var) {
				first.Var = "_" + first.Var
			}
		}
	}
	return append(list, c)
}

// noteUnused names the settings of a service that the test does not reflect.
func (m *module) noteUnused(s types.ServiceConfig, used []string) {
	var settings map[string]any
	text, _ := json.Marshal(s) // it came from such text
	_ = json.Unmarshal(text, &settings)
	used = append(used, "image", "build", "container_name", "depends_on", "expose", "networks", "ports", "restart")
	maps.DeleteFunc(settings, func(name string, value any) bool { return value == nil || slices.Contains(used, name) })
	if len(settings) > 0 {
		m.note("left out of %s: %s", s.Name, strings.Join(slices.Sorted(maps.Keys(settings)), ", "))
	}
}

// imageName returns the name of an image without its registry, owner and tag.
func imageName(image string) string {
	name, _, _ := strings.Cut(image, "@")
	name, _, _ = strings.Cut(path.Base(name), ":")
	return name
}

// mainOf returns the main package that a service runs, and its image. The package is nil if there is none.
func (m *module) mainOf(s types.ServiceConfig) (*pkg, *image) {
	starts := &image{entrypoint: s.Entrypoint, cmd: s.Command[:min(len(s.Command), 1)]}
	named := func(p *pkg) bool { return p.program() == imageName(s.Image) || p.program() == s.Name }
	rules, im := []func(*pkg) bool{named}, (*image)(nil)
	if b := s.Build; b != nil {
		im = readImage(absolute(b.Context, b.Dockerfile), b.Target)
		builds := func(p *pkg) bool { // an argument of the build, or a go command, names the package
			dir := regexp.QuoteMeta(m.fromRoot(p.Dir))
			return slices.ContainsFunc(slices.Collect(maps.Values(b.Args)), func(v *string) bool { return v != nil && path.Base(*v) == p.program() }) ||
				regexp.MustCompile(`(?m)go (build|install|run).*[ /]`+dir+`(/main\.go|/)?(\s|$)`).MatchString(im.text)
		}
		usesGo := strings.Contains(im.text, "golang") && (filepath.IsLocal(m.fromRoot(b.Context)) || filepath.IsLocal(relative(b.Context, m.root)))
		rules = []func(*pkg) bool{
			func(p *pkg) bool { return starts.runs(p.program()) }, named, func(p *pkg) bool { return im.runs(p.program()) }, builds,
			func(p *pkg) bool { return usesGo && (p.Dir == b.Context || len(m.mains) == 1) },
		}
	}
	for _, rule := range rules {
		if i := slices.IndexFunc(m.mains, rule); i >= 0 {
			if im == nil {
				im = m.findImage(m.mains[i])
			}
			return m.mains[i], im
		}
	}
	return nil, nil
}

var healthPath = regexp.MustCompile(`(?:localhost|127\.0\.0\.1)(?::\d+)?(/[\w/.-]*)`)

// addContainer adds the command of a service.
func (m *module) addContainer(project *types.Project, s types.ServiceConfig, main *pkg, im *image) *command {
	c := m.addCommand(cmp.Or(s.Hostname, s.Name), main)
	c.Replicas, c.Aliases, c.WorkDir = s.GetScale(), aliases(s, c.Name), cmp.Or(s.WorkingDir, im.workDir)
	if im.file != "" {
		m.note("%s has the command and the variables of %s as defaults", s.Name, m.fromRoot(im.file))
	}
	env := maps.Clone(im.env)
	delete(env, "PATH")
	for _, name := range slices.Sorted(maps.Keys(s.Environment)) {
		if value := s.Environment[name]; value != nil {
			env[name] = *value
		} else {
			m.note("left out of %s: the variable %s, which has no value", s.Name, name)
		}
	}
	c.Args = m.arguments(s, main, im, env)
	for _, name := range slices.Sorted(maps.Keys(env)) {
		c.Env = append(c.Env, name+"="+env[name])
	}
	for _, other := range project.Services {
		c.Job = c.Job || other.DependsOn[s.Name].Condition == types.ServiceConditionCompletedSuccessfully
	}
	if len(s.Ports) > 0 {
		c.Port = int(s.Ports[0].Target)
	}
	if s.HealthCheck != nil {
		if match := healthPath.FindStringSubmatch(strings.Join(s.HealthCheck.Test, " ")); match != nil {
			c.Paths = match[1:]
		}
	}
	m.addImageFiles(c, s, im)
	m.addMounts(c, project, s)
	return c
}

// aliases returns the other names at which a service is reached.
func aliases(s types.ServiceConfig, node string) []string {
	names := []string{s.Name, s.ContainerName, s.Hostname}
	for _, network := range s.Networks {
		if network != nil {
			names = append(names, network.Aliases...)
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == "" || name == node })
}

// arguments returns the arguments with which a service starts its program.
func (m *module) arguments(s types.ServiceConfig, main *pkg, im *image, env map[string]string) []string {
	line := slices.Concat(im.entrypoint, im.cmd)
	if s.Entrypoint != nil {
		line = slices.Concat(s.Entrypoint, s.Command)
	} else if s.Command != nil {
		line = slices.Concat(im.entrypoint, s.Command)
	}
	if len(line) >= 3 && strings.HasSuffix(line[0], "sh") && isFlag(line[1]) && strings.HasSuffix(line[1], "c") {
		words, count := lastCommand(line[2], env)
		if count != 1 {
			m.note("left out of %s: the shell; the test runs only the last command of %q", s.Name, line[2])
		}
		line = words
		if i := programIndex(line, main); i < 0 {
			return line[min(len(line), 1):]
		}
	}
	if i := programIndex(line, main); i >= 0 {
		return line[i+1:]
	}
	if len(line) == 0 || im.file == "" && s.Entrypoint == nil && !strings.Contains(line[0], "/") || strings.HasPrefix(line[0], "-") {
		return line // the unknown image has an entry point
	}
	if strings.HasSuffix(line[0], ".sh") {
		m.note("left out of %s: the script %s", s.Name, line[0])
	}
	return line[1:]
}

// programIndex returns where a command line names a program, other than as the value of a flag, or -1.
func programIndex(line []string, main *pkg) int {
	for i, word := range line {
		if path.Base(word) == main.program() && !isFlag(word) && (i == 0 || !isFlag(line[i-1])) {
			return i
		}
	}
	return -1
}

var redirection = regexp.MustCompile(`\s\d?>>?\s*&?[\w/.-]+`)

// lastCommand returns the words of the last command of a shell script, and the number of its commands.
func lastCommand(script string, env map[string]string) (last []string, count int) {
	script = strings.ReplaceAll(redirection.ReplaceAllString(continuation.ReplaceAllString(script, " "), ""), "\n", ";")
	for parser := new(shellwords.Parser); parser.Position >= 0; script = string([]rune(script)[parser.Position+1:]) {
		words, err := parser.Parse(script)
		if err != nil {
			return nil, 0
		}
		if len(words) > 0 {
			last, count = slices.DeleteFunc(words, func(word string) bool { return word == "exec" }), count+1
		}
	}
	for i, word := range last {
		last[i] = expand(word, env, nil)
	}
	return last, count
}

// addImageFiles adds the volumes of an image, and the files that it copies from the module.
func (m *module) addImageFiles(c *command, s types.ServiceConfig, im *image) {
	context := m.root
	if s.Build != nil {
		context = s.Build.Context
	}
	for _, dir := range im.volumes {
		c.Files = append(c.Files, fmt.Sprintf("Dir(%q)", dir))
	}
	for _, cp := range im.copies {
		from, to := absolute(context, cp.from), cp.to
		if info, err := os.Stat(from); cp.intoDir && (err != nil || !info.IsDir()) {
			to = path.Join(to, path.Base(cp.from))
		}
		switch {
		case im.runs(path.Base(to)) && !cp.intoDir || im.runs(path.Base(cp.from)): // the program
		case m.isConfiguration(from):
			m.copyTo(c, from, to)
		default:
			m.note("left out of %s: the image's copy of %s", s.Name, cp.from)
		}
	}
}

// isConfiguration reports whether a path is in the repository, and is neither the source code nor a directory of local data.
func (m *module) isConfiguration(name string) bool {
	info, err := os.Stat(name)
	return err == nil && (info.IsDir() && !m.ignored(name) || info.Mode().IsRegular()) && filepath.IsLocal(relative(m.top, name)) &&
		!slices.ContainsFunc(m.mains, func(p *pkg) bool { return filepath.IsLocal(relative(name, p.Dir)) })
}

// ignored reports whether git ignores a path.
func (m *module) ignored(name string) bool {
	_, err := m.run(m.root, "git", "check-ignore", "--quiet", name)
	return err == nil
}

// addMounts adds the volumes, configs and secrets of a service.
func (m *module) addMounts(c *command, project *types.Project, s types.ServiceConfig) {
	mount := func(f types.FileObjectConfig, target string) {
		switch {
		case f.Content != "":
			c.Files = append(c.Files, fmt.Sprintf("File(%q, %q)", target, f.Content))
		case m.isConfiguration(f.File):
			m.copyTo(c, f.File, target)
		default:
			m.note("left out of %s: the mount at %s", s.Name, target)
		}
	}
	for _, v := range s.Volumes {
		info, err := os.Stat(v.Source)
		bound := v.Type == types.VolumeTypeBind && (err == nil || path.Ext(v.Target) != "")
		if !bound || err == nil && info.IsDir() && !m.isConfiguration(v.Source) {
			c.Files = append(c.Files, fmt.Sprintf("Dir(%q)", v.Target))
		}
		if bound {
			mount(types.FileObjectConfig{File: v.Source}, v.Target)
		}
	}
	for _, f := range s.Configs {
		mount(types.FileObjectConfig(project.Configs[f.Source]), cmp.Or(f.Target, "/"+f.Source))
	}
	for _, f := range s.Secrets {
		target := cmp.Or(f.Target, f.Source)
		if !path.IsAbs(target) {
			target = "/run/secrets/" + target
		}
		mount(types.FileObjectConfig{File: project.Secrets[f.Source].File}, target)
	}
}
