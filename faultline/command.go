package faultline

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/runner/world/image"
	"github.com/hmdsefi/faultline/internal/runner/world/programs"
)

// Command is a main package that runs on one or more servers, like a service in a compose file.
// [World.Command] makes it. Its methods are for the setup, and return the Command.
type Command struct {
	world   *World
	command *programs.Command
}

// Command adds a server that runs a main package with arguments. See [World.GoServer] for what
// such a server is. Each process initializes only the packages that its own binary imports.
//
// pkg is one of these:
//
//	"../cmd/api"                          a directory, relative to the test
//	"example.com/shop/cmd/api"            an import path, including a tool line of go.mod
//	"../cmd/api@v1.4.0"                   a git revision, with the go.mod that it had
//	"github.com/nsqio/nsq/apps/nsqd@v1.3.0"  a version of another module, with its own go.mod
//
// Commands are linked into the test binary, so pkg must be a constant in the test's package. List
// other values in a comment of that package:
//
//	//faultline:command ../cmd/api@v1.3.0 ../cmd/api@v1.4.0
//
// Another comment gives a package the build tags and the -ldflags=-X values of its production build. Put a
// flag in quotes if it has spaces. A variable outside package main has one value in all commands that
// share its package. -experiment=jsonv2 sets GOEXPERIMENT for all commands of the test.
//
//	//faultline:build ../cmd/api -tags=postgres,prod -X=main.version=1.4.0
//
// In arguments and in [Command.Env], $(NAME) stands for a variable that Env has set before, and
// $(HOSTNAME) for the name of the node. It also stands for a result of [Operator.SetResult].
func (w *World) Command(name, pkg string, args ...string) *Command {
	c := &Command{world: w, command: w.parts.Programs.NewCommand(name, args)}
	if w.before("Command") {
		c.add(name, pkg)
	}
	return c
}

// Commands is like [World.Command] for count replicas, called name-0, name-1 and so on. name itself
// resolves to all of them, and is their group for the targets of faults.
func (w *World) Commands(count int, name, pkg string, args ...string) *Command {
	c := &Command{world: w, command: w.parts.Programs.NewCommand(name, args)}
	if count < 1 {
		w.Sim().Misuse(fmt.Errorf("faultline: Commands(%d, %q): the number of replicas must be at least 1", count, name))
	} else if w.before("Commands") {
		for i := range count {
			c.add(fmt.Sprintf("%s-%d", name, i), pkg)
		}
		w.Alias(name, c.Nodes()...)
		if name != "servers" {
			w.Group(name, c.Nodes()...)
		}
	}
	return c
}

// add adds a server.
func (c *Command) add(name, pkg string) {
	c.world.parts.Start.DefaultTo2026()
	c.command.AddServer(name, pkg)
}

// Nodes returns the servers of the command.
func (c *Command) Nodes() []*Node {
	var nodes []*Node
	for _, m := range c.command.Machines {
		nodes = append(nodes, c.world.public(m))
	}
	return nodes
}

// Env sets environment variables, each written as NAME=value. Like a container, a command inherits no variables from
// the test, because what it prints becomes a part of artifacts. It has HOME, HOSTNAME, PATH, USER, the variables of
// [World.Env], and these, which take precedence.
func (c *Command) Env(variables ...string) *Command {
	if c.world.before("Command.Env") && c.world.areVariables(c.command.Name, variables) {
		c.command.Env = append(c.command.Env, variables...)
	}
	return c
}

// ClearEnv keeps the variables of [World.Env] from the command.
func (c *Command) ClearEnv() *Command {
	if c.world.before("Command.ClearEnv") {
		c.command.ClearEnv = true
	}
	return c
}

// File puts a file on the disk of each server, at a path such as "/etc/api/config.yaml". A relative
// path starts at "/". The file is durable, and a program may change it. If it is missing when
// a process starts, such as after the fault wipe-disk, it is written again.
func (c *Command) File(path, content string) *Command {
	files, err := image.File(path, content)
	return c.install(fmt.Sprintf("File(%q)", path), programs.Layer{Files: files}, err)
}

// Dir makes an empty directory on the disk of each server, such as the mount point of a volume.
// See [Command.File].
func (c *Command) Dir(path string) *Command {
	files, err := image.Dir(path)
	return c.install(fmt.Sprintf("Dir(%q)", path), programs.Layer{Files: files}, err)
}

// WorkDir makes a directory, and starts the command's processes in it. By default they start in "/".
func (c *Command) WorkDir(path string) *Command {
	c.command.Dir = path
	return c.Dir(path)
}

// Copy copies a real file or directory, relative to the test, to a path on the disk of each
// server. See [Command.File].
func (c *Command) Copy(from, to string) *Command {
	files, err := image.Copy(from, to)
	return c.install(fmt.Sprintf("Copy(%q, %q)", from, to), programs.Layer{Files: files, From: from, To: to}, err)
}

func (c *Command) install(call string, layer programs.Layer, err error) *Command {
	if !c.world.before("Command." + call) {
		return c
	}
	if err == nil {
		err = c.command.Install(layer)
	}
	if err != nil {
		c.world.Sim().Misuse(fmt.Errorf("faultline: %s of %s: %w", call, c.command.Name, err))
	}
	return c
}

// Version names another release of the command, such as "v2", for faults of kind [fault.Upgrade].
// pkg is as for [World.Command]. The release keeps the environment and the files. It keeps the
// arguments too, unless it is given some.
func (c *Command) Version(name, pkg string, args ...string) *Command {
	if c.world.before("Command.Version") {
		c.command.AddVersion(name, pkg, args)
	}
	return c
}

// Formerly gives the main package and all arguments of the command in the release that a scenario upgrades from.
// Use it if that release needs other arguments, or if git cannot tell from where the package has moved.
// pkg is as for [World.Command]. The working tree need not have such a directory.
func (c *Command) Formerly(pkg string, args ...string) *Command {
	if c.world.before("Command.Formerly") {
		c.command.Former = programs.Form{Package: pkg, Args: args}
	}
	return c
}

// Alias makes further names resolve to the servers of the command, see [World.Alias].
func (c *Command) Alias(names ...string) *Command {
	for _, name := range names {
		c.world.Alias(name, c.Nodes()...)
	}
	return c
}

// Forward makes a TCP port of the command's localhost lead to an address such as "db:5432". It is for a program
// that developers run beside containers with published ports. As with Docker's proxy, a connection to the port
// succeeds even if the address cannot be reached, and is then closed.
func (c *Command) Forward(port int, address string) *Command {
	return c.forward("Forward", "127.0.0.1", port, address)
}

// Publish lets other nodes reach a program that listens only on localhost: the node's port leads to localPort
// of its localhost. As with [Command.Forward], a connection always succeeds, so probe with [Answers].
func (c *Command) Publish(port, localPort int) *Command {
	if port == localPort {
		c.world.Sim().Misuse(fmt.Errorf("faultline: Publish(%d, %d) of %s: the program needs that port; choose another one", port, localPort, c.command.Name))
	}
	return c.forward("Publish", "", port, fmt.Sprint("localhost:", localPort))
}

// PublishSocket lets clients, probes and other nodes reach a program that listens on a Unix socket: the node's TCP port leads to
// the socket at a path. The program accepts those connections from its socket. The port is closed while it does not listen, so
// [Listens] can probe it.
func (c *Command) PublishSocket(port int, path string) *Command {
	w := c.world
	if !w.before("Command.PublishSocket") || !w.parts.Programs.Enable() {
		return c
	}
	if port < 1 || port > math.MaxUint16 || path == "" {
		const format = "faultline: PublishSocket(%d, %q) of %s: give it a port from 1 to 65535, and the path of the socket"
		w.Sim().Misuse(fmt.Errorf(format, port, path, c.command.Name))
		return c
	}
	for _, m := range c.command.Machines {
		w.parts.Programs.Net.PublishSocket(m.Node, uint16(port), path)
	}
	return c
}

func (c *Command) forward(call, host string, port int, address string) *Command {
	if !c.world.before("Command." + call) {
		return c
	}
	forward, err := image.NewForward(host, port, address)
	if err != nil {
		c.world.Sim().Misuse(fmt.Errorf("faultline: %s of %s: %w", call, c.command.Name, err))
	}
	c.command.Forwards = append(c.command.Forwards, forward)
	return c
}

// Ready says when each server of the command is ready, see [World.Ready].
func (c *Command) Ready(probe Probe) *Command {
	c.world.Ready(probe, c.Nodes()...)
	return c
}

// Role gives the servers of the command a role, such as "leader", that follows from what they print. Faults aim at
// it as at a [World.Role], and stories say who has it. Commands that call Role with the same name share the role.
//
// A server has the role once it prints a line that contains gains. It has the role until it prints a line that
// contains one of loses, or until its process ends. Without loses, it has the role until another server gains it.
// The texts are no patterns. For hashicorp/raft:
//
//	Role("leader", "entering leader state", "entering follower state")
func (c *Command) Role(name, gains string, loses ...string) *Command {
	if !c.world.before("Command.Role") {
		return c
	}
	for _, text := range append([]string{gains}, loses...) {
		if text == "" || strings.Contains(text, "\n") {
			const format = "faultline: Role(%q) of %s is given the text %q; give it a part of one line that the program prints"
			c.world.Sim().Misuse(fmt.Errorf(format, name, c.command.Name, text))
			return c
		}
	}
	c.command.AddRole(name, gains, slices.Clone(loses))
	return c
}

// RolesPerShard lets each [Command.Role] hold for one shard. prefix is the text before the name of the shard in the lines that
// change a role. For lines such as `msg="became leader" shard=3 term=7`:
//
//	Role("leader", "became leader", "stepped down").RolesPerShard("shard=")
//
// A story then says "becomes leader of shard 3". Faults aim at a server that has the role for any shard. A line without the
// prefix is about the whole server.
func (c *Command) RolesPerShard(prefix string) *Command {
	if !c.world.before("Command.RolesPerShard") {
		return c
	}
	if prefix == "" || strings.Contains(prefix, "\n") {
		const format = "faultline: RolesPerShard(%q) of %s: give it the text before the shard in one line, such as \"shard=\""
		c.world.Sim().Misuse(fmt.Errorf(format, prefix, c.command.Name))
	}
	c.command.ShardPrefix = prefix
	return c
}

// Job declares that the command runs to completion, as a migration does. It is ready once it has exited
// with code 0, see [World.Ready]. It runs again when its node restarts. After the start-up phase, random
// faults spare it, except those that restart all servers.
func (c *Command) Job() *Command { return c.Ready(c.command.MakeJob()) }

// Spare keeps the servers of the command from starting, and moves them from the group "servers" to the group "spares".
// A fault of kind [fault.Join] starts one of them. A workload with Members does that, and adds the server to the cluster.
func (c *Command) Spare() *Command {
	if c.world.before("Command.Spare") {
		for _, m := range c.command.Machines {
			c.world.parts.Machines.MakeSpare(m)
		}
	}
	return c
}

// StartAfter delays the first start of the command until nodes are ready, see [World.StartAfter].
func (c *Command) StartAfter(nodes ...*Node) *Command {
	for _, n := range c.Nodes() {
		c.world.StartAfter(n, nodes...)
	}
	return c
}

// NeverRestart keeps random faults from ending the processes of the command, see
// [World.NeverRestart].
func (c *Command) NeverRestart() *Command {
	c.world.NeverRestart(c.Nodes()...)
	return c
}
