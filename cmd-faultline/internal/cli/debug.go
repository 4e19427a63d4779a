package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/delve"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/existing"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testpattern"
	"github.com/hmdsefi/faultline/timeline"
	"github.com/spf13/cobra"
)

func debugCommand(s *session) *cobra.Command {
	var o debugOptions
	c := &cobra.Command{
		Use: "debug DIR", Short: "replay the failure in the debugger Delve",
		Args: exactly(1, "the artifact directory"),
		RunE: func(c *cobra.Command, args []string) error {
			if err := o.check(c.Flags().Changed); err != nil {
				return err
			}
			return s.debug(args[0], o)
		},
	}
	f := c.Flags()
	f.Uint64Var(&o.Event, "event", 0, "`N`: stop at the start of this event; --break counts from there")
	f.StringVar(&o.Log, "log", "", "`TEXT`: stop where a program prints a line that contains this text")
	f.StringArrayVar(&o.breaks, "break", nil, "`PLACE`: set a breakpoint, such as store.go:42; can be repeated")
	f.StringVar(&o.Node, "node", "", "`NAME`: limit --break and --log to this node")
	f.StringVar(&o.listen, "listen", "", "`PORT`: wait for an IDE on this port of 127.0.0.1, or on HOST:PORT")
	f.StringSliceVar(&o.packages, "packages", nil, "`LIST`: also compile these packages of other modules without optimization")
	f.BoolVar(&o.Optimized, "optimized", false, "compile as go test does; some variables cannot be read then")
	o.flags(c)
	withinFlag(c, &o.within)
	return c
}

type debugOptions struct {
	protocol.DebugRequest
	runChoice
	breaks, packages []string
	listen, within   string
}

func (o *debugOptions) check(given func(flag string) bool) error {
	switch {
	case given("log") && o.Log == "", given("node") && o.Node == "", given("listen") && o.listen == "":
		return usagef("--log, --node and --listen need a value that is not empty")
	case given("event") && o.Event == 0:
		return usagef("--event is 0, and events are numbered from 1")
	case o.Node != "" && o.Log == "" && o.breaks == nil:
		return usagef("--node limits --break and --log, and neither is given; a breakpoint of your own takes the condition faultline.node == %q", o.Node)
	case o.listen != "" && o.breaks != nil:
		return usagef(`--break is for the terminal; set breakpoints in the IDE, with a condition such as faultline.node == "n1"`)
	case o.Optimized && o.packages != nil:
		return usagef("--optimized and --packages exclude each other")
	case strings.Contains(o.Log, "\n"):
		return usagef("--log has a line break; give a part of one line")
	}
	for _, place := range o.breaks {
		if strings.TrimSpace(place) == "" || artifact.Visible(place) != place {
			return usagef("--break %q is not a place; give a file and a line, or a function", place)
		}
	}
	return o.runChoice.check()
}

// checkStops reports a requested stop that the recorded run never reaches.
func (o *debugOptions) checkStops(a *failedRun) error {
	if last := lastEvent(a.Report); o.Event > last {
		return fmt.Errorf("--event is %d, and the run ends with event %d. %s", o.Event, last, a.note())
	}
	if strings.Contains(o.Node, "*") {
		return usagef("--node takes one name, not the pattern %q", o.Node)
	} else if o.Node != "" {
		if err := checkNodes(a.Artifact, []string{o.Node}); err != nil {
			return err
		}
	}
	if o.Log != "" && !slices.ContainsFunc(a.Logs, func(l artifact.LogLine) bool {
		return (o.Node == "" || l.Node == o.Node) && (l.Gap > 0 || l.Cut > 0 || strings.Contains(l.Text, o.Log))
	}) {
		return fmt.Errorf("--log: no program prints %q in this run; 'faultline logs' shows what they print", o.Log)
	}
	return nil
}

func lastEvent(r *artifact.Report) uint64 {
	if r.Failure != nil {
		return r.Failure.Event
	}
	return r.Run.Events
}

// commands returns the commands of Delve that set the breakpoints.
func (o *debugOptions) commands(f *artifact.Failure) []string {
	var conditions, commands []string
	if o.Node != "" {
		conditions = append(conditions, fmt.Sprintf("faultline.node == %q", o.Node))
	}
	if o.Event > 0 {
		conditions = append(conditions, fmt.Sprintf("faultline.event >= %d", o.Event))
	}
	for _, given := range o.breaks {
		command, all := "break "+given, conditions
		if place, own, ok := strings.Cut(given, " if "); ok {
			command, all = "break "+place, append(slices.Clip(conditions), "("+own+")")
		}
		if all != nil {
			command += " if " + strings.Join(all, " && ")
		}
		commands = append(commands, command)
	}
	if f != nil && f.Kind == "error" { // the run itself notices t.Error only at its end
		commands = append(commands, "break testing.(*common).Fail")
	}
	return commands
}

func (s *session) debug(dir string, o debugOptions) error {
	a, err := o.read(dir, o.Event > 0)
	if err != nil {
		return err
	}
	if err := o.checkStops(a); err != nil {
		return err
	}
	d := &delve.Session{Commands: o.commands(a.Report.Failure), In: s.In, Out: s.Out, Err: s.Err}
	if !o.Optimized {
		d.Debugged = append([]string{"work"}, o.packages...)
	}
	if o.listen != "" {
		var loopback bool
		if d.Listen, loopback, err = delve.Address(o.listen); err != nil {
			return usagef("--listen: %v", err)
		} else if !loopback {
			fmt.Fprintf(s.Err, "faultline: warning: whoever can reach %s can run any code as you\n", d.Listen)
		}
	}
	if d.Delve, err = delve.Find(s.context()); err != nil {
		return err
	}
	if d.Temp, err = os.MkdirTemp("", "faultline-debug-"); err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(d.Temp) }()
	if err := s.describeReplay(d, a, o); err != nil {
		return withOutput(err)
	}
	if note := a.note(); note != "" {
		fmt.Fprintln(s.Err, "faultline:", note)
	}
	return withOutput(d.Run(s.context()))
}

// describeReplay tells a session how to build and run the test of an artifact. It runs nothing that
// the artifact says.
func (s *session) describeReplay(d *delve.Session, a *failedRun, o debugOptions) error {
	dir, err := filepath.Abs(a.Dir)
	if err != nil {
		return err
	}
	if d.Dir, err = testedDir(a.original, dir, o.within); err != nil {
		return err
	}
	if err := describePrograms(d, a.Artifact); err != nil {
		return err
	}
	settings := origin{bundleOf(a.original, dir), d.Dir, o.within != ""}.settings(invocationOf(a.original.Replay))
	settings.warn(s.Err)
	o.Shrunk, o.Test = a.shrunk, a.original.Test
	for _, pair := range os.Environ() {
		if name, _, _ := strings.Cut(pair, "="); len(withoutSeeds([]string{pair})) == 0 || name == "FAULTLINE_SHARD" {
			d.Env = append(d.Env, name+"=")
		}
	}
	d.Env = append(d.Env, "FAULTLINE_REPLAY="+dir, o.Environment())
	d.BuildEnv, d.Flags = settings.env, settings.build
	d.Args = []string{"-test.v", "-test.run=" + testpattern.Exact(a.original.Test)}
	if settings.isExisting {
		return s.describeExisting(d, settings.commandLine(a.original.Test)[2:])
	}
	if slices.Contains(settings.flags, "-short") {
		d.Args = append(d.Args, "-test.short")
	}
	if settings.args != nil {
		d.Args = append(d.Args, settings.args[1:]...)
	}
	return nil
}

// describeExisting adds what a test of faultline test needs. recorded are the arguments of that command.
func (s *session) describeExisting(d *delve.Session, recorded []string) error {
	r, err := existing.Parse(recorded)
	if err != nil {
		return fmt.Errorf("the recorded command: %w", err)
	}
	r.Packages, r.Flags = []string{"."}, append(slices.DeleteFunc(r.Flags, func(f string) bool { return f != "-short" }), d.Flags...)
	workspace := filepath.Join(d.Temp, "workspace")
	if err := os.Mkdir(workspace, 0o700); err != nil {
		return err
	}
	if err := os.Chdir(d.Dir); err != nil {
		return err
	}
	b, err := existing.Prepare(s.context(), r, workspace, version(s.Env).Version)
	if err != nil {
		return err
	}
	d.Simulated, d.Flags, d.BuildEnv, d.Env, d.Args = true, b.Flags, []string{"GOWORK=" + b.Work}, append(d.Env, b.Env...), append(d.Args, b.Args...)
	return nil
}

// describePrograms tells a session whether a run has ordinary Go programs, and where they stall.
func describePrograms(d *delve.Session, a *artifact.Artifact) error {
	timePassed := false
	for r, err := range a.Records() {
		if err != nil {
			return err
		}
		d.Simulated, timePassed = d.Simulated || strings.HasPrefix(r.Kind, "go/"), r.Time > 0
		for _, s := range timeline.Switches(&r) {
			file, number, _ := strings.Cut(s.At, ":")
			line, _ := strconv.Atoi(number)
			if place := (delve.Place{File: file, Line: line}); s.Stall > 0 && line > 0 && !slices.Contains(d.Stalls, place) {
				d.Stalls = append(d.Stalls, place)
			}
		}
	}
	d.Simulated = d.Simulated || !timePassed // programs may not have started yet
	return nil
}
