package faultline

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/logs"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/unit"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/gofs"
	"github.com/hmdsefi/faultline/simgo/gonet"
	"github.com/hmdsefi/faultline/simgo/testbinary"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// programs are the ordinary Go programs of a world. Without any, and in a binary that
// cannot run them, all fields are nil.
type programs struct {
	runtime *simgo.Runtime
	sim     *kernel.Sim
	files   *gofs.FS // nil until the first program is added
	net     *gonet.Net
	servers []string // nodes whose programs should not end
	jobs    []*Node  // nodes whose programs end in the start-up phase
	remarks []run.Remark
	timers  []simgo.Timer // that are longer than the run
	logs    logs.Recorder
	stacks  []simgo.StackGroup // at the failure
	probe   *bool              // set when the setup adds a program; the world is thrown away
	test    *unit.Test         // the only program, which judges its own exit; nil in a cluster
	refused bool               // a setup error already says why there is no runtime
}

// GoServers adds count servers called n1, n2, … that run ordinary Go, see
// [World.GoServer].
func (w *World) GoServers(count int, main func(n *Node)) []*Node {
	return w.numbered("GoServers", count, func(name string) *Node { return w.GoServer(name, main) })
}

// GoServer adds a server whose program is ordinary Go, written for production: each start of the
// node runs main in a new process. Its goroutines and its use of time, net and os are simulated. It
// reaches other nodes by name, such as http://n2:80, and its files are on the node's disk. A crash
// ends it without deferred calls, and only its files are left. Package simgo says what a program
// can rely on.
//
// A test with such nodes runs in a binary of its own, which Run builds: the first time
// takes about a minute. The setup is called once more for that, on a world that is
// thrown away.
func (w *World) GoServer(name string, main func(n *Node)) *Node {
	w.before("GoServer")
	n := w.goNode(goServerNode, name, main, w.sim.AddNode)
	w.programs.servers = append(w.programs.servers, name)
	w.Group("servers", n)
	return n
}

// GoClient adds a client whose program is ordinary Go, see [World.GoServer] and [World.Client]. It
// uses packages net and time. Of the methods that Client has from [kernel.Proc], it may call only
// Sleep, Node, Name and Sim.
func (w *World) GoClient(name string, f func(c *Client)) *Node {
	var main func(n *Node)
	if f != nil {
		main = func(n *Node) { f(newClient(w, n, nil)) }
	}
	w.before("GoClient")
	n := w.goNode(goClientNode, name, main, w.sim.AddNode)
	w.Group("clients", n)
	return n
}

// CrashProfile says what a power loss leaves on the disks of nodes that run ordinary Go. The
// default is [simdisk.Ordered], a file system with a journal, on which most released software
// relies. With any other profile a new or renamed file is durable only after a sync of its
// directory, as in POSIX.
func (w *World) CrashProfile(p simdisk.Profile, nodes ...*Node) {
	if !w.before("CrashProfile") || !w.simulatePrograms() {
		return
	}
	for _, n := range nodes {
		if w.made("CrashProfile", p.String(), n) {
			if err := w.programs.files.SetCrashProfile(n.Node, p); err != nil {
				w.sim.Misuse(err)
			}
		}
	}
}

// goNode adds a node that runs an ordinary Go program. add is AddNode or AddMachine.
func (w *World) goNode(
	kind nodeKind, name string, main func(n *Node), add func(string, kernel.Factory) *kernel.Node,
) *Node {
	n := &Node{world: w, kind: kind}
	var program kernel.Factory // nil is a setup error
	switch {
	case !w.simulatePrograms():
		program = func(*kernel.Node) kernel.Handler { return kernel.Idle{} }
	case main != nil:
		program = w.program(n, main)
	}
	w.attach(n, add(name, program))
	return n
}

// program returns what makes the processes of a node whose main function is main.
func (w *World) program(n *Node, main func(n *Node)) kernel.Factory {
	return w.programs.runtime.Main(func() { main(n) })
}

// ContinueSimulated continues a test in a binary that can run ordinary Go programs. Call it
// first in tests that give such programs to [Once], [Record], [Replay] or [Shrink]. [Run]
// does it by itself.
//
// Such programs run on Linux, on amd64 and arm64, and with the Go releases that package simgo/overlay supports. On macOS and Windows, which
// are experimental, the test runs in a Linux container. If programs cannot run, the test is skipped with a message on the terminal. It fails
// instead during a replay, or with FAULTLINE_PROGRAMS=required, which is the default on Linux with CI=true.
func ContinueSimulated(t *testing.T) {
	t.Helper()
	refuseNesting()
	refuseDebugger(t)
	if why := whyNoPrograms(runtime.GOOS, runtime.GOARCH); why != "" && !testbinary.UsesLauncher() {
		skipPrograms(t, why)
	}
	if !simgo.Available() {
		if err := testbinary.Unsupported(); err != nil {
			skipPrograms(t, err.Error())
		}
	}
	testbinary.Continue(t, simgo.Available())
}

// refuseNesting panics in a simulated program, which cannot start a simulation.
func refuseNesting() {
	if simgo.Current() != nil {
		panic(unit.RefusalPrefix + "it starts a simulation of its own; run it with go test")
	}
}

// skipPrograms skips a test whose programs cannot run here, unless that must not go unnoticed.
// The first line of why says what to do.
func skipPrograms(t *testing.T, why string) {
	t.Helper()
	if slices.ContainsFunc([]string{"SEED", "SCHEDULE", "REPLAY"}, func(name string) bool { return os.Getenv(env.Prefix+name) != "" }) {
		t.Fatal("faultline: nothing was replayed: " + why)
	}
	switch setting := os.Getenv(env.Prefix + "PROGRAMS"); {
	case setting == env.ProgramsRequired:
		t.Fatal("faultline: " + why)
	case setting == "" && runtime.GOOS == "linux" && os.Getenv("CI") == "true":
		t.Fatalf("faultline: %s\nThis is a failure because CI=true. Set %sPROGRAMS=%s to skip the test.", why, env.Prefix, env.ProgramsOptional)
	}
	first, _, _ := strings.Cut(why, "\n")
	testbinary.AnnounceSkip(t, first)
	t.Skipf("faultline: %s\nSet %sPROGRAMS=%s to make this a failure.", why, env.Prefix, env.ProgramsRequired)
}

// whyNoPrograms says why ordinary Go programs cannot run natively on a system, and what to do. It is
// empty where they can.
func whyNoPrograms(goos, goarch string) string {
	if goos == "linux" && (goarch == "amd64" || goarch == "arm64") {
		return ""
	}
	there := "there, or without " + env.Prefix + "LAUNCHER=off in a container"
	if goos == "linux" {
		there = "with GOARCH=amd64 or GOARCH=arm64, on a machine of this kind"
	}
	return fmt.Sprintf("ordinary Go programs are simulated on Linux only, on amd64 and arm64, and this is %s/%s; run the test %s", goos, goarch, there)
}

// errNoRuntime is a setup error that Run never shows: it continues in another binary.
var errNoRuntime = errors.New("faultline: this binary cannot run ordinary Go programs; call faultline.ContinueSimulated at the start of the test")

// simulatePrograms prepares the world for its first program. It reports whether
// programs can run; if not, the setup has an error.
func (w *World) simulatePrograms() bool {
	switch p := &w.programs; {
	case p.probe != nil:
		*p.probe = true
		runtime.Goexit() // the answer is known
	case p.runtime == nil:
		if !p.refused {
			p.refused = true
			w.sim.Misuse(errNoRuntime)
		}
		return false
	case p.files != nil:
		return true
	}
	if w.streams == nil {
		w.Streams(stream.Config{})
	}
	network, err := gonet.Install(w.sim, w.streams)
	if err != nil {
		w.sim.Misuse(err)
	}
	files, err := gofs.Install(w.sim, w.disks)
	if err != nil {
		w.sim.Misuse(err)
	}
	w.injector.SetFileLimiter(files)
	if files != nil {
		files.OnAssertion = w.noteAssertion
	}
	w.programs.sim, w.programs.files, w.programs.net = w.sim, files, network
	w.injector.SetResolver(network)
	w.programs.runtime.Supervise = w.supervise
	w.programs.runtime.FailStop = w.failStop
	w.programs.runtime.MustFinish = func(n *kernel.Node) bool { return w.node(n).kind == goClientNode }
	w.programs.runtime.ExpectDeadlock = w.replay != nil && w.replay.Expect != nil && w.replay.Expect.Kind == KindDeadlock
	w.programs.runtime.FailOnLeaks = w.opt.Leaks == FailOnLeaks
	w.programs.runtime.StepLimit = w.opt.Timeout / 2 // before the run would be abandoned
	return err == nil
}

// supervise returns a function that reports, after the program of a node has exited,
// whether it may start again. It may not if a fault has made the node leave since.
func (w *World) supervise(n *kernel.Node) (mayStart func() bool) {
	before := w.departures(n)
	return func() bool { return w.departures(n) == before }
}

// departures counts the faults so far that have made a node leave.
func (w *World) departures(n *kernel.Node) (count int) {
	for _, f := range w.injector.Faults() {
		began := f.Outcome == fault.Fired || f.Outcome == fault.Inert
		if f.Kind == fault.Leave && began && slices.Contains(f.Nodes, n.Name()) {
			count++
		}
	}
	return count
}

// run calls f, which is the whole run, where programs can run.
func (p *programs) run(f func()) {
	if p.runtime == nil {
		f()
		return
	}
	defer p.explainFailure()
	p.runtime.Run(f)
	for _, pkg := range p.runtime.CPackages() {
		p.addRemark(run.Remark{Text: "C code of " + pkg + " ran; its clock, its random numbers and the files that it reads are real"})
	}
}

// explainFailure adds to the failure of a run how programs have ended by themselves, and what
// they have asked of the system in vain, because that is often why they did not work.
func (p *programs) explainFailure() {
	if p.files == nil || p.sim.Failure() == nil {
		return
	}
	f := p.sim.Failure()
	for _, e := range p.runtime.Exits() {
		if text := p.describeExit(e); text != "" {
			f.Message += fmt.Sprintf("\n%s (%s, first at %v)", text, human.Plural(e.Times, "time"), e.First)
		}
	}
	for _, r := range mergeRefusals(p.files.Refused()) {
		said := strings.Contains(f.Message, r.Do) // by the text of the error
		did := "made the system call " + r.Call + ", which failed with ENOSYS"
		if r.What != "" {
			did = "asked for " + r.What
		}
		f.Message += fmt.Sprintf("\nnot simulated: %s %s (%s)%s", r.Node, did, human.Plural(r.Times, "time"), firstAt(r.At))
		if !said {
			f.Message += "; " + r.Do
		}
	}
	for _, r := range p.net.Refused() {
		if !strings.Contains(f.Message, r.Why) {
			f.Message += fmt.Sprintf("\nnot simulated: %s (%s%s)", r.Why, human.Plural(r.Times, "time"), firstAt(r.At))
		}
	}
}

// mergeRefusals joins the refusals that differ only in their node.
func mergeRefusals(list []gofs.Refusal) (merged []gofs.Refusal) {
	for _, r := range list {
		i := slices.IndexFunc(merged, func(m gofs.Refusal) bool { return m.Call == r.Call && m.What == r.What && m.At == r.At })
		if i < 0 {
			merged = append(merged, r)
			continue
		}
		merged[i].Node += ", " + r.Node
		merged[i].Times += r.Times
	}
	return merged
}

// describeExit says how a program has ended by itself, or nothing if that is no surprise.
func (p *programs) describeExit(e simgo.Exit) string {
	switch {
	case p.test != nil:
	case e.Code != 0 && e.At != "":
		return fmt.Sprintf("the program of %s exited with code %d at %s; what it printed may say why", e.Node, e.Code, e.At)
	case e.Code != 0:
		return fmt.Sprintf("the program of %s exited with code %d; what it printed may say why", e.Node, e.Code)
	case slices.Contains(p.servers, e.Node) && e.At == "":
		return fmt.Sprintf("the main function of %s returned, which ended its process; let it wait for as long as the service runs", e.Node)
	}
	return ""
}

// firstAt says where a program did something first. That is not known of what the standard
// library does on goroutines of its own.
func firstAt(place string) string {
	if place == "" {
		return ""
	}
	return ", first at " + place
}

// remark notes what a user should know of the programs of a run that has ended: what they
// asked for in vain, and which goroutines are stuck. quiet is when the quiet phase began, 0 if
// there is none.
func (p *programs) remark(quiet kernel.Time) {
	if p.files == nil {
		return
	}
	for _, r := range p.files.Refused() {
		text := fmt.Sprintf("not simulated: the system call %s%s; it failed with ENOSYS; %s", r.Call, firstAt(r.At), r.Do)
		if r.What != "" {
			text = fmt.Sprintf("not simulated: %s%s; %s", r.What, firstAt(r.At), r.Do)
		}
		p.addRemark(run.Remark{Times: r.Times, Text: text})
	}
	for _, r := range p.net.Refused() {
		p.addRemark(run.Remark{Times: r.Times, Text: fmt.Sprintf("not simulated%s: %s", firstAt(r.At), r.Why)})
	}
	for _, w := range p.runtime.Warnings() {
		p.addRemark(run.Remark{Times: w.Goroutines, Most: true, Text: w.Text})
	}
	if quiet == 0 {
		return
	}
	for _, e := range p.runtime.Exits() {
		if e.Code != 0 && e.Started >= quiet {
			p.addRemark(run.Remark{Times: e.Times, Text: p.describeExit(e) + " (" + env.Prefix + "LOGS=live and -v show it); it did so after the faults had ended, too"})
		}
	}
}

// addRemark notes a remark. The run counts once, however many nodes cause the same remark.
func (p *programs) addRemark(r run.Remark) {
	if !slices.ContainsFunc(p.remarks, func(earlier run.Remark) bool { return earlier.Text == r.Text }) {
		r.Runs = 1
	}
	p.remarks = run.AddRemark(p.remarks, r)
}

// describeChoice describes a choice of a program's scheduler, such as a goroutine that
// stalls. It returns "" for other choices.
func (p *programs) describeChoice(c kernel.Choice) string {
	if p.runtime == nil {
		return ""
	}
	o := p.originOf(c)
	if p.test != nil {
		o.Name, o.OtherName = p.test.NameOf(o.Goroutine, o.Started), p.test.NameOf(o.Other, o.Before)
	}
	return simgo.Describe(c, o)
}

// originOf says where a program's scheduler has made a choice. It is zero for other choices.
func (p *programs) originOf(c kernel.Choice) simgo.Origin {
	if p.runtime != nil {
		if origin, ok := p.runtime.Origin(c); ok {
			return origin
		}
	}
	return simgo.Origin{}
}

// inspectGoroutines fails the run if goroutines of a program can never continue.
func (w *World) inspectGoroutines() {
	if w.programs.files != nil && w.test == nil {
		w.programs.runtime.Inspect(kernel.Time(cmp.Or(w.quiet, -1)))
	}
}

// noteLongTimers notes the timers of servers that no run of this length can reach.
func (w *World) noteLongTimers() {
	if w.programs.files == nil || w.replay != nil {
		return
	}
	var servers []string
	for _, n := range w.group("servers") {
		servers = append(servers, n.Name())
	}
	w.programs.timers = w.programs.runtime.TimersLongerThan(w.opt.Duration, servers)
}

// keepStacks notes where the goroutines of a failed run are, before the run ends them.
func (p *programs) keepStacks() {
	if p.files != nil && p.sim.Failure() != nil {
		p.stacks = p.runtime.Stacks()
	}
}

// work estimates the CPU time of the programs.
func (p *programs) work() time.Duration {
	if p.files == nil {
		return 0
	}
	return p.runtime.Work() + p.files.Work()
}

// enter begins a call into the simulation by the program of a node, for leave. It does nothing
// for callbacks and procs, which are in it.
func (w *World) enter() *simgo.Process {
	if w.programs.files == nil {
		return nil
	}
	p := simgo.Current()
	if p != nil {
		p.Enter()
	}
	return p
}

func leave(p *simgo.Process) {
	if p != nil {
		p.Leave()
	}
}
