package deployment

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// maxReplicas is far more than a simulation has use for.
const maxReplicas = 100

// addCompose adds the services of a compose file, and names what it leaves out.
func (r *reader) addCompose(name string) error {
	r.Note("reading %s", r.FromRoot(name))
	profile := r.chooseProfile(name)
	if profile != "" {
		r.Note("took the profile %s, because it starts the application", profile)
	}
	return r.addServices(name, profile)
}

func (r *reader) addServices(name, profile string) error {
	if filepath.IsLocal(repo.Relative(filepath.Dir(name), r.Top)) {
		r.Top = filepath.Dir(name)
	}
	f, err := r.loadCompose(name, profile)
	if err != nil {
		return fmt.Errorf("%s: %w\ncorrect the file, name another with --compose, or give a command line after --", name, err)
	}
	f.findBuiltDependencies()
	for _, name := range slices.Sorted(maps.Keys(f.DisabledServices)) {
		r.Note("%s: left out the service %s: it needs a profile", f.place(name), name)
	}
	commands := map[string][]*Command{} // of each service
	for _, name := range f.ServiceNames() {
		r.hosts = append(r.hosts, aliases(f.Services[name], "")...)
	}
	for _, name := range f.ServiceNames() {
		if commands[name], err = f.commandsOf(f.Services[name]); err != nil {
			return err
		}
	}
	for _, name := range f.ServiceNames() {
		r.Commands = f.order(name, commands, r.Commands)
	}
	for _, name := range f.ServiceNames() {
		if s := f.Services[name]; commands[name] == nil && s.GetScale() > 0 {
			if err := f.addDependency(s); err != nil {
				return err
			}
		}
	}
	for _, name := range f.ServiceNames() {
		f.publish(f.Services[name])
		image := imageName(f.Services[name].Image)
		r.composed = append(r.composed, cmp.Or(standIns[image], image))
	}
	f.noteSharedVolumes(commands)
	return nil
}

// publish records the ports of a service that a program on the developer's machine can reach.
func (f *composeFile) publish(s types.ServiceConfig) {
	_, isEssential := ProductOf(s.Image)
	if standIns[imageName(s.Image)] == "" && imageName(s.Image) != "nats" && !isEssential { // it may have the application's own port
		return
	}
	for _, p := range s.Ports {
		port, err := strconv.Atoi(p.Published) // a range, or none, is of no use to a program
		isTaken := slices.ContainsFunc(f.r.published, func(other Forward) bool { return other.Port == port })
		if err == nil && port > 0 && p.Protocol != "udp" && !isTaken {
			f.r.published = append(f.r.published, Forward{Port: port, Address: fmt.Sprint(s.Name, ":", p.Target), Host: s.Name})
		}
	}
}

// commandsOf returns the commands that a service runs. It returns nil if the service runs no Go program.
func (f *composeFile) commandsOf(s types.ServiceConfig) (commands []*Command, err error) {
	switch replicas := s.GetScale(); {
	case replicas > maxReplicas:
		return nil, fmt.Errorf("%s: %s has %d replicas, and a test takes at most %d; name a file with fewer with --compose", f.place(s.Name), s.Name, replicas, maxReplicas)
	case replicas < 1:
		f.r.Note("%s: left out the service %s: it has no replicas", f.place(s.Name), s.Name)
		return nil, nil
	case imageName(s.Image) == "nats":
		commands = []*Command{f.nats(s)}
		f.r.concealCommand(commands[0])
	case standIns[imageName(s.Image)] != "":
		return nil, nil
	default:
		c, err := f.container(s)
		if err != nil || c == nil {
			return nil, err
		}
		if commands, err = f.r.commandsOf(c); err != nil || commands == nil {
			return nil, err
		}
	}
	last := commands[len(commands)-1]
	last.Name = cmp.Or(s.Hostname, s.Name)
	last.Replicas, last.Aliases = s.GetScale(), aliases(s, last.Name)
	for _, other := range f.Services {
		last.Job = last.Job || other.DependsOn[s.Name].Condition == types.ServiceConditionCompletedSuccessfully
	}
	if len(s.Ports) > 0 && last.Main != nil {
		last.Port, last.Published = int(s.Ports[0].Target), true
	}
	if s.HealthCheck != nil {
		if match := healthPath.FindStringSubmatch(strings.Join(s.HealthCheck.Test, " ")); match != nil {
			last.Paths = f.r.ConcealAll("the health check of "+s.Name, match[1:])
		}
	}
	f.noteUnused(s, "configs", "deploy", "entrypoint", "scale", "secrets", "volumes", "working_dir")
	return commands, nil
}

var healthPath = regexp.MustCompile(`(?:localhost|127\.0\.0\.1)(?::\d+)?(/[\w/.-]*)`)

// container returns the container of a service, or nil if its image is not built from this module.
func (f *composeFile) container(s types.ServiceConfig) (c *container, err error) {
	switch b := s.Build; {
	case b != nil && !filepath.IsAbs(b.Context): // a URL
		return nil, nil
	case b != nil:
		c, err = f.r.builtContainer(s.Name, f.recipe(s))
	default:
		c, err = f.r.pulledContainer(s.Name, s.Image)
	}
	if err != nil || c == nil {
		return nil, err
	}
	f.configure(c, s)
	return c, nil
}

// recipe returns how the image of a service with a build setting is built.
func (f *composeFile) recipe(s types.ServiceConfig) recipe {
	r := recipe{
		file:    repo.Absolute(s.Build.Context, cmp.Or(s.Build.Dockerfile, "Dockerfile")),
		inline:  s.Build.DockerfileInline,
		context: s.Build.Context,
		target:  s.Build.Target,
		args:    s.Build.Args.ToMapping(),
	}
	if r.inline != "" {
		r.file = f.name + " (dockerfile_inline of " + s.Name + ")"
	}
	return r
}

// findBuiltDependencies finds the services whose Dockerfile adds something, such as init scripts, to an image that has
// a stand-in. They count as services with that image.
func (f *composeFile) findBuiltDependencies() {
	f.built = map[string]*container{}
	for _, name := range f.ServiceNames() {
		s := f.Services[name]
		if s.Build == nil || !filepath.IsAbs(s.Build.Context) {
			continue
		}
		quiet := f.r.scratch()
		quiet.Disguise = f.disguise                     // the Dockerfile may be private
		c, _ := quiet.builtContainer(name, f.recipe(s)) // an error comes back when the service is read
		if c != nil && standIns[imageName(c.base)] != "" && c.onlyBinary() == nil {
			s.Image = c.base
			f.Services[name], f.built[name] = s, c
		}
	}
}

// configure applies the settings of a service to a container.
func (f *composeFile) configure(c *container, s types.ServiceConfig) {
	if s.Entrypoint != nil {
		c.entrypoint, c.cmd, c.place = s.Entrypoint, nil, f.place(s.Name, "entrypoint")
		c.guessedEntrypoint = false
	}
	if s.Command != nil {
		c.cmd, c.place = s.Command, f.place(s.Name, "command")
	}
	c.place = cmp.Or(c.place, f.place(s.Name))
	c.workDir, c.user = cmp.Or(s.WorkingDir, c.workDir), cmp.Or(s.User, c.user)
	c.files = slices.Concat(c.files, f.mounts(s))
	for _, name := range slices.Sorted(maps.Keys(s.Environment)) {
		if value := s.Environment[name]; value != nil {
			c.env[name] = *value
		} else {
			c.unset = append(c.unset, name)
			f.r.Note("%s: left out of %s: the variable %s, which has no value; a command gets it with Env(%q)",
				f.place(s.Name, "environment"), s.Name, name, name+"=VALUE")
		}
	}
}

// order appends the commands of a service to a list, after the commands that they depend on.
func (f *composeFile) order(name string, commands map[string][]*Command, list []*Command) []*Command {
	own := commands[name]
	if own == nil || slices.Contains(list, own[0]) {
		return list
	}
	for _, other := range slices.Sorted(maps.Keys(f.Services[name].DependsOn)) {
		if first := commands[other]; first != nil {
			list = f.order(other, commands, list)
			own[0].After = append(own[0].After, first[len(first)-1])
			if f.Services[name].DependsOn[other].Condition == types.ServiceConditionStarted {
				own[0].StartsWith = append(own[0].StartsWith, first[len(first)-1])
			}
		}
	}
	return append(list, own...)
}

// withoutEffect are the settings of a service that the test reflects, or that mean nothing in a simulation.
var withoutEffect = strings.Fields("build command container_name depends_on environment expose hostname image networks ports restart")

// noteUnused names the settings of a service that the test does not reflect.
func (f *composeFile) noteUnused(s types.ServiceConfig, used ...string) {
	var settings map[string]any
	text, _ := json.Marshal(s) // it came from such text
	_ = json.Unmarshal(text, &settings)
	maps.DeleteFunc(settings, func(name string, value any) bool {
		return value == nil || slices.Contains(used, name) || slices.Contains(withoutEffect, name)
	})
	if names := slices.Sorted(maps.Keys(settings)); names != nil {
		f.r.Note("%s: left out of %s: %s", f.place(s.Name, names[0]), s.Name, strings.Join(names, ", "))
	}
}

// noteSharedVolumes names the volumes through which commands could exchange files in production.
func (f *composeFile) noteSharedVolumes(commands map[string][]*Command) {
	users := map[string][]string{}
	for _, name := range f.ServiceNames() {
		for _, v := range f.Services[name].Volumes {
			isMissing := !repo.Exists(v.Source) && repo.SampleOf(v.Source) == ""
			isData := v.Type == types.VolumeTypeVolume || isMissing || repo.IsDir(v.Source) && f.r.IsPrivate(v.Source)
			if v.Source == "" || !isData {
				continue
			}
			for _, c := range commands[name] {
				users[v.Source] = append(users[v.Source], c.Hosts()...)
			}
		}
	}
	for _, source := range slices.Sorted(maps.Keys(users)) {
		if len(users[source]) > 1 {
			f.r.Note("%s do not share the volume %s, because each node has its own disk", strings.Join(users[source], ", "), filepath.Base(source))
		}
	}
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
