package setup

import (
	"cmp"
	"encoding/json"
	"fmt"
	"go/token"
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
	project, err := m.loadCompose(file)
	if err != nil {
		return fmt.Errorf("%s: %w\ncorrect the file, name another with --compose, or give a command line after --", file, err)
	}
	for _, name := range slices.Sorted(maps.Keys(project.DisabledServices)) {
		m.note("left out the service %s: it needs a profile", name)
	}
	commands := map[string]*command{}
	for _, name := range project.ServiceNames() {
		s, used := project.Services[name], []string{"command", "environment"}
		main, im := m.mainOf(s)
		switch dependency := m.dependencyOf(project, s); {
		case dependency != nil:
			m.Services = append(m.Services, dependency)
			m.note("%s is services/%s with the options {%s}; it ignores the image's other arguments and variables", name, dependency.Package, dependency.Options)
		case main != nil && s.GetScale() > 0:
			commands[name] = m.addContainer(project, s, main, im)
			used = append(used, "entrypoint", "hostname", "volumes", "configs", "secrets", "deploy", "scale")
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
	c.Replicas, c.Aliases, c.Args = s.GetScale(), aliases(s, c.Name), m.arguments(s, main, im)
	if im.file != "" {
		m.note("%s has the command and the variables of %s as defaults", s.Name, m.fromRoot(im.file))
	}
	env := maps.Clone(im.env)
	delete(env, "PATH")
	for name, value := range s.Environment {
		if value != nil {
			env[name] = *value
		}
	}
	for _, name := range slices.Sorted(maps.Keys(env)) {
		c.Env = append(c.Env, name+"="+env[name])
	}
	for _, other := range slices.Sorted(maps.Keys(s.DependsOn)) {
		if s.DependsOn[other].Condition == types.ServiceConditionCompletedSuccessfully {
			m.note("left out of %s: waiting until %s has completed", s.Name, other)
		}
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
func (m *module) arguments(s types.ServiceConfig, main *pkg, im *image) []string {
	line := slices.Concat(im.entrypoint, im.cmd)
	if s.Entrypoint != nil {
		line = slices.Concat(s.Entrypoint, s.Command)
	} else if s.Command != nil {
		line = slices.Concat(im.entrypoint, s.Command)
	}
	if i := slices.Index(line, "-c"); i == 1 && len(line) == 3 && strings.HasSuffix(line[0], "sh") {
		m.note("left out of %s: the shell; the test runs only the last command of %q", s.Name, line[2])
		line, _ = shellwords.Parse(strings.TrimPrefix(strings.TrimSpace(line[2][strings.LastIndexAny(strings.TrimSpace(line[2]), ";&\n")+1:]), "exec "))
		return line[min(len(line), 1):]
	}
	if i := slices.IndexFunc(line, func(word string) bool { return path.Base(word) == main.program() }); i >= 0 {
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

// addImageFiles adds the volumes of an image, and the files that it copies from the module.
func (m *module) addImageFiles(c *command, s types.ServiceConfig, im *image) {
	context := m.root
	if s.Build != nil {
		context = s.Build.Context
	}
	for _, dir := range im.volumes {
		c.Files = append(c.Files, fmt.Sprintf("Dir(%q)", dir))
	}
	for _, pair := range im.copies {
		from, to := absolute(context, pair[0]), pair[1]
		if info, err := os.Stat(from); err == nil && m.isConfiguration(from) {
			if !info.IsDir() && (to == "." || strings.HasSuffix(to, "/")) {
				to = path.Join(to, info.Name())
			}
			m.copyTo(c, from, to)
		}
	}
}

// isConfiguration reports whether a path is in the repository or next to it, and is not the source code.
func (m *module) isConfiguration(name string) bool {
	info, err := os.Stat(name)
	return err == nil && (info.IsDir() || info.Mode().IsRegular()) && filepath.IsLocal(relative(filepath.Dir(m.root), name)) &&
		!slices.ContainsFunc(m.mains, func(p *pkg) bool { return filepath.IsLocal(relative(name, p.Dir)) })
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
		if _, err := os.Stat(v.Source); v.Type != types.VolumeTypeBind || err != nil && path.Ext(v.Target) == "" {
			c.Files = append(c.Files, fmt.Sprintf("Dir(%q)", v.Target))
		} else {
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
