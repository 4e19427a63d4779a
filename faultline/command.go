package faultline

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/runner/world/image"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Command is a main package that runs on one or more servers, like a service in a compose file.
// [World.Command] makes it. Its methods are for the setup, and return the Command.
type Command struct {
	world *World
	name  string
	nodes []*Node
	args  []string
	env   []string
	dir   string
	files image.Files

	clearEnv bool
	forwards image.Forwards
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
// $(HOSTNAME) for the name of the node.
func (w *World) Command(name, pkg string, args ...string) *Command {
	c := &Command{world: w, name: name, args: args}
	if w.before("Command") {
		c.add(name, pkg)
	}
	return c
}

// Commands is like [World.Command] for count replicas, called name-0, name-1 and so on. name itself
// resolves to all of them, and is their group for the targets of faults.
func (w *World) Commands(count int, name, pkg string, args ...string) *Command {
	c := &Command{world: w, name: name, args: args}
	if count < 1 {
		w.sim.Misuse(fmt.Errorf("faultline: Commands(%d, %q): the number of replicas must be at least 1", count, name))
	} else if w.before("Commands") {
		for i := range count {
			c.add(fmt.Sprintf("%s-%d", name, i), pkg)
		}
		w.Alias(name, c.nodes...)
		if name != "servers" {
			w.Group(name, c.nodes...)
		}
	}
	return c
}

// add adds a server.
func (c *Command) add(name, pkg string) {
	w := c.world
	w.startIn2026()
	w.commands = append(w.commands, c)
	n := &Node{world: w, kind: commandNode}
	w.attach(n, w.sim.AddNode(name, c.program("Command", pkg, n, c.args)))
	w.programs.servers = append(w.programs.servers, name)
	w.Group("servers", n)
	c.nodes = append(c.nodes, n)
}

// program returns what makes the processes of a node that run a main package.
func (c *Command) program(call, pkg string, n *Node, args []string) kernel.Factory {
	w := c.world
	idle := func(*kernel.Node) kernel.Handler { return kernel.Idle{} }
	if !w.simulatePrograms() {
		return idle
	}
	program, err := w.programs.runtime.Command(pkg, func() simgo.Launch {
		launch := image.Launch(n.Name(), args, c.env)
		launch.Dir, launch.Prepare = c.dir, func() error { return c.files.Restore(n.disk) }
		launch.ClearEnv, launch.Start = c.clearEnv, c.forwards.Start
		for _, forward := range c.forwards {
			from, to := forward.Ends()
			w.programs.net.NoteRelay(n.Node, from, to)
		}
		return launch
	})
	if errors.Is(err, simgo.ErrNotLinked) {
		err = fmt.Errorf("%w; write it as a constant in the call, or add this comment to the test's package: %s %s", err, testbinary.CommandDirective, pkg)
	}
	if err == nil {
		return program
	}
	if len(c.nodes) == 0 || c.nodes[0] == n { // once for all replicas
		w.sim.Misuse(fmt.Errorf("faultline: %s %q of %s: %w", call, pkg, c.name, err))
	}
	return idle
}

// Nodes returns the servers of the command.
func (c *Command) Nodes() []*Node { return slices.Clone(c.nodes) }

// Env sets environment variables, each written as NAME=value. The command also inherits those of the test,
// unless [Command.ClearEnv] is called.
func (c *Command) Env(variables ...string) *Command {
	if !c.world.before("Command.Env") {
		return c
	}
	for _, v := range variables {
		if strings.Index(v, "=") < 1 {
			c.world.sim.Misuse(fmt.Errorf("faultline: Env(%q) of %s: write NAME=value", v, c.name))
			return c
		}
	}
	c.env = append(c.env, variables...)
	return c
}

// ClearEnv keeps the variables of the test's environment from the command, so that it runs the same in
// every shell. Like a container, it then has HOME, HOSTNAME, PATH, USER and the variables of [Command.Env].
func (c *Command) ClearEnv() *Command {
	if c.world.before("Command.ClearEnv") {
		c.clearEnv = true
	}
	return c
}

// File puts a file on the disk of each server, at a path such as "/etc/api/config.yaml". A relative
// path starts at "/". The file is durable, and a program may change it. If it is missing when
// a process starts, such as after the fault wipe-disk, it is written again.
func (c *Command) File(path, content string) *Command {
	files, err := image.File(path, content)
	return c.install(fmt.Sprintf("File(%q)", path), files, err)
}

// Dir makes an empty directory on the disk of each server, such as the mount point of a volume.
// See [Command.File].
func (c *Command) Dir(path string) *Command {
	files, err := image.Dir(path)
	return c.install(fmt.Sprintf("Dir(%q)", path), files, err)
}

// WorkDir makes a directory, and starts the command's processes in it. By default they start in "/".
func (c *Command) WorkDir(path string) *Command {
	c.dir = path
	return c.Dir(path)
}

// Copy copies a real file or directory, relative to the test, to a path on the disk of each
// server. See [Command.File].
func (c *Command) Copy(from, to string) *Command {
	files, err := image.Copy(from, to)
	return c.install(fmt.Sprintf("Copy(%q, %q)", from, to), files, err)
}

func (c *Command) install(call string, files image.Files, err error) *Command {
	if !c.world.before("Command." + call) {
		return c
	}
	c.files = slices.Concat(files, c.files) // a later file replaces an earlier one
	for _, n := range c.nodes {
		if err == nil && n.disk != nil {
			err = files.Write(n.disk)
		}
	}
	if err != nil {
		c.world.sim.Misuse(fmt.Errorf("faultline: %s of %s: %w", call, c.name, err))
	}
	return c
}

// Version names another release of the command, such as "v2", for faults of kind [fault.Upgrade].
// pkg is as for [World.Command]. The release keeps the environment and the files. It keeps the
// arguments too, unless it is given some.
func (c *Command) Version(name, pkg string, args ...string) *Command {
	if !c.world.before("Command.Version") {
		return c
	}
	if len(args) == 0 {
		args = c.args
	}
	for _, n := range c.nodes {
		if c.world.nameVersion(name, n) {
			c.world.injector.Version(name, n.Node, c.program("Version", pkg, n, args))
		}
	}
	return c
}

// Alias makes further names resolve to the servers of the command, see [World.Alias].
func (c *Command) Alias(names ...string) *Command {
	for _, name := range names {
		c.world.Alias(name, c.nodes...)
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
		c.world.sim.Misuse(fmt.Errorf("faultline: Publish(%d, %d) of %s: the program needs that port; choose another one", port, localPort, c.name))
	}
	return c.forward("Publish", "", port, fmt.Sprint("localhost:", localPort))
}

func (c *Command) forward(call, host string, port int, address string) *Command {
	if !c.world.before("Command." + call) {
		return c
	}
	forward, err := image.NewForward(host, port, address)
	if err != nil {
		c.world.sim.Misuse(fmt.Errorf("faultline: %s of %s: %w", call, c.name, err))
	}
	c.forwards = append(c.forwards, forward)
	return c
}

// Ready says when each server of the command is ready, see [World.Ready].
func (c *Command) Ready(probe Probe) *Command {
	c.world.Ready(probe, c.nodes...)
	return c
}

// Job declares that the command runs to completion, as a migration does. It is ready once it has exited
// with code 0, see [World.Ready]. It runs again when its node restarts. After the start-up phase, random
// faults spare it, except those that restart all servers.
func (c *Command) Job() *Command {
	w := c.world
	w.programs.servers = slices.DeleteFunc(w.programs.servers, func(name string) bool {
		return slices.ContainsFunc(c.nodes, func(n *Node) bool { return n.Name() == name })
	})
	w.programs.jobs = append(w.programs.jobs, c.nodes...)
	return c.Ready(func(node string) error {
		defer leave(w.enter())
		if !slices.ContainsFunc(w.programs.runtime.Exits(), func(e simgo.Exit) bool { return e.Node == node && e.Code == 0 }) {
			return errors.New("it has not exited with code 0")
		}
		return nil
	})
}

// StartAfter delays the first start of the command until nodes are ready, see [World.StartAfter].
func (c *Command) StartAfter(nodes ...*Node) *Command {
	for _, n := range c.nodes {
		c.world.StartAfter(n, nodes...)
	}
	return c
}

// NeverRestart keeps random faults from ending the processes of the command, see
// [World.NeverRestart].
func (c *Command) NeverRestart() *Command {
	c.world.NeverRestart(c.nodes...)
	return c
}

// NeverRestart keeps random faults from ending the processes of these nodes: no kill, power loss,
// signal or upgrade. Use it for a dependency that keeps its data in memory. The nodes still pause,
// lose their connections and have slow disks. Faults that name a node still hit it.
func (w *World) NeverRestart(nodes ...*Node) {
	if !w.before("NeverRestart") {
		return
	}
	for _, n := range nodes {
		if w.made("NeverRestart", "", n) {
			w.injector.NeverRestart(n.Node)
			w.keptUp = true
		}
	}
}

// Alias makes a further name, such as "db.prod.svc.cluster.local", resolve to nodes for ordinary Go
// programs. With several nodes it is a service name: a lookup returns all their addresses, also of
// nodes that are down, and rotates their order each time.
func (w *World) Alias(name string, nodes ...*Node) { w.addName("Alias", name, 0, nodes) }

// SRV adds an SRV record for each node. name is the whole name, such as "_grpc._tcp.ledger" for
// net.LookupSRV("grpc", "tcp", "ledger"). port is from 1 to 65535.
func (w *World) SRV(name string, port int, nodes ...*Node) {
	if port < 1 || port > 65535 {
		w.sim.Misuse(fmt.Errorf("faultline: SRV(%q) is given the port %d; use 1 to 65535", name, port))
		return
	}
	w.addName("SRV", name, uint16(port), nodes)
}

func (w *World) addName(call, name string, port uint16, nodes []*Node) {
	if !w.before(call) || !w.simulatePrograms() {
		return
	}
	if len(nodes) == 0 {
		w.sim.Misuse(fmt.Errorf("faultline: %s(%q) is given no nodes; name the nodes that it resolves to", call, name))
	}
	for _, n := range nodes {
		if !w.made(call, name, n) {
			return
		}
		if err := w.programs.net.AddName(name, n.Node, port); err != nil {
			w.sim.Misuse(fmt.Errorf("faultline: %s(%q): %w", call, name, err))
			return
		}
	}
}
