package testbinary

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/hmdsefi/faultline/simgo/internal/launcher"
)

// Options say which test binaries [Build] builds.
type Options struct {
	Dir      string    // directory that the go command runs in; empty for the current one
	Packages []string  // package patterns; empty for the package in Dir
	Flags    []string  // flags of go test that change the binary, such as -race and -tags=x
	Env      []string  // added to the environment of the go command by Build, as NAME=value
	Output   string    // file or directory for the binaries; empty to fill the build cache only
	Log      io.Writer // gets a line when a long step begins, and now and then while it lasts; may be nil
}

// Build compiles test binaries that have the simulated runtime, ahead of the tests that
// need them or for machines without a go command.
func Build(ctx context.Context, o Options) error {
	var target []string
	if launcher.Wanted() {
		target = launcher.BuildEnv()
	}
	b, err := newBuilder(ctx, o.Dir, slices.Concat(o.Env, target), o.Log)
	if err != nil {
		return err
	}
	defer b.close()
	output := os.DevNull
	if o.Output != "" {
		if output, err = filepath.Abs(o.Output); err != nil {
			return err
		}
	}
	if strings.HasSuffix(o.Output, "/") {
		output += "/"
	}
	return b.withOverlay(o.Flags, func(flags []string) error { return b.buildAll(output, flags, o.Packages) })
}

// buildAll builds the tests of the packages. A test with commands is linked by itself.
func (b *builder) buildAll(output string, flags, patterns []string) error {
	packages, err := b.list(source{dir: b.dir}, slices.Concat(source{}.keep(flags), []string{"-find", "--"}, patterns))
	if err != nil {
		return err
	}
	var plain []string
	for _, p := range packages {
		if err := b.checkSyntax(p.Dir); err != nil {
			return err
		}
		commands := Commands(p.Dir)
		if len(commands) == 0 {
			plain = append(plain, p.ImportPath)
			continue
		}
		to := output
		if info, err := os.Stat(to); err == nil && info.IsDir() || strings.HasSuffix(to, "/") {
			to = filepath.Join(to, path.Base(p.ImportPath)+".test")
		} else if len(packages) > 1 && to != os.DevNull {
			return fmt.Errorf("%s is not a directory, and there are several packages; end its name with a slash", to)
		}
		if err := b.buildWithCommands(to, flags, p, commands); err != nil {
			return err
		}
	}
	switch len(plain) {
	case len(packages):
		return b.link(output, flags, patterns, "")
	case 0:
		return nil
	}
	return b.link(output, flags, plain, "")
}

// buildWithCommands builds the test of one package. The go command would take an existing binary
// for up to date, because it does not know the commands.
func (b *builder) buildWithCommands(output string, flags []string, p listedPackage, commands []string) error {
	defer func() { b.experiments = nil }()
	plan, _, err := b.compileCommands(p.Dir, commands, flags)
	if err != nil {
		return err
	}
	if output == os.DevNull {
		return b.link(output, flags, []string{p.ImportPath}, plan)
	}
	if old, err := os.ReadFile(output); err == nil && len(old) > 0 && !bytes.HasPrefix(old, []byte("\x7fELF")) {
		return fmt.Errorf("%s exists and is not a binary; name another output file", output)
	}
	made := fmt.Sprintf("%s.%d.tmp", output, os.Getpid())
	if err := b.link(made, flags, []string{p.ImportPath}, plan); err != nil {
		return err
	}
	if err := os.Rename(made, output); !errors.Is(err, fs.ErrNotExist) { // a package without tests has no binary
		return err
	}
	return nil
}

// builder runs the go command with the overlay.
type builder struct {
	ctx      context.Context
	dir      string   // for the go command
	env      []string // of the go command, beside that of this process
	log      io.Writer
	cache    string
	temp     string   // directory for this build
	overlay  string   // directory of the simulated runtime's files
	toolexec string   // path of the patched linker
	command  string   // path of the go command
	goFlags  []string // see GoFlags
	goMod    string   // path of the main module's go.mod
	goroot   string
	version  string
	platform platform
	fixed    bool // GOTOOLCHAIN does not let the go command use another toolchain

	experiments []string // more of env, for the test whose commands were compiled last

	ownLibrary, sharedLibrary string // directories with the same files, if the build takes the library from the cache

	selected []string // packages that go test -coverpkg is known to report

	compilation atomic.Pointer[compilation] // that is under way, or nil
}

func newBuilder(ctx context.Context, dir string, env []string, log io.Writer) (*builder, error) {
	if log == nil {
		log = io.Discard
	}
	b := &builder{ctx: ctx, dir: dir, env: env, log: log}
	if err := b.findToolchain(); err != nil {
		return nil, err
	}
	var err error
	if b.cache, err = cacheDir(); err != nil {
		return nil, err
	}
	if err = os.MkdirAll(b.cache, 0o755); err == nil {
		b.temp, err = os.MkdirTemp(b.cache, launcher.TempPrefix)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot write to the cache of test binaries: %w; set %s to a directory that can be written to", err, CacheVariable)
	}
	if err := b.leaveModuleCache(); err != nil {
		b.close()
		return nil, err
	}
	return b, nil
}

// say tells the user what the build does.
func (b *builder) say(format string, args ...any) {
	_, _ = fmt.Fprintf(b.log, "faultline: "+format+"\n", args...)
}

func (b *builder) close() { _ = os.RemoveAll(b.temp) }

// dwarfVariable tells the compiler's wrapper to keep debug information.
const dwarfVariable = "SIMGO_DWARF"

// isForDebugger reports whether the flags ask for debug information.
func (b *builder) isForDebugger(flags []string) bool {
	return slices.Contains(strings.Fields(b.flag(flags, "ldflags")), "-w=false")
}

// withOverlay calls build with the flags that make the go command use the simulated runtime.
func (b *builder) withOverlay(flags []string, build func(flags []string) error) error {
	return b.withFittingToolchain(func() error { return b.buildWithOverlay(flags, build) })
}

func (b *builder) buildWithOverlay(flags []string, build func(flags []string) error) error {
	if slices.Contains(strings.Split(b.platform.GOEXPERIMENT, ","), "cgobindings") {
		return errors.New("GOEXPERIMENT=cgobindings is not simulated, because its C code could reach the real machine; build the test without it")
	}
	file, err := b.updateOverlay()
	if err != nil {
		return err
	}
	if file, err = b.extendOverlay(file, flags); err != nil {
		return err
	}
	if b.isForDebugger(flags) {
		b.env = append(b.env, dwarfVariable+"=-dwarf")
	}
	steps, err := b.startLog(flags)
	if err != nil {
		return err
	}
	defer steps.close()
	if b.toolexec, err = b.linker(); err != nil {
		return err
	}
	steps.hasLinker.Store(true)
	if tool := b.flag(flags, "toolexec"); tool != "" {
		b.say("the simulated runtime needs -toolexec itself, so this build does not use %s", tool)
	}
	// A profile would change the standard library, which the test shares with its commands.
	all := slices.Concat(flags, []string{"-toolexec='" + b.toolexec + "'", "-overlay=" + file, "-pgo=off",
		tagsFlag(b.flag(flags, "tags")), linkerFlags(b.flag(flags, "ldflags"))})
	if race, _ := strconv.ParseBool(b.flag(flags, "race")); race {
		all = append(all, raceFlags()...)
	}
	if err := build(all); err != nil {
		return err
	}
	return steps.done()
}

// link runs go test -c for the packages. plan is the file of their commands, or "".
func (b *builder) link(output string, flags, packages []string, plan string) error {
	args := slices.Concat([]string{"test", "-c", "-vet=off", "-o", output}, flags, packages)
	env := []string{buildLog + "=" + filepath.Join(b.temp, stepsFile), overlayVariable + "=" + b.overlay, planVariable + "=" + plan}
	if err := b.goCommand(b.dir, env, args...); err != nil {
		return fmt.Errorf("cannot build the test with the simulated runtime: %w", err)
	}
	return nil
}

// AssertionsTag is a build tag of every binary with the simulated runtime. It turns on the versions of the
// Antithesis SDK that do nothing by default.
const AssertionsTag = "enable_antithesis_sdk"

// tagsFlag returns -tags with the user's tags, which commas or spaces separate, and ours.
func tagsFlag(user string) string {
	tags := strings.Fields(strings.ReplaceAll(user, ",", " "))
	tags = slices.DeleteFunc(tags, func(tag string) bool { return tag == AssertionsTag }) // a command inherits it from its test
	if !slices.Contains(tags, "no_antithesis_sdk") {
		tags = append(tags, AssertionsTag)
	}
	return "-tags=" + strings.Join(tags, ",")
}

// raceFlags are flags for go test -race that leave out the simulator. To the race detector
// it is a thread of its own. Calls into it change threads, which functions that the
// detector counts must not do.
func raceFlags() []string {
	var flags []string
	for _, module := range []string{"kernel", "simnet", "simdisk", "simgo", "fault", "history", "faultline", "scenario", "internal"} {
		flags = append(flags, "-gcflags=github.com/hmdsefi/faultline/"+module+"/...=-race=false")
	}
	return flags
}

// goCommand runs the go command. The error has its output.
func (b *builder) goCommand(dir string, env []string, args ...string) error {
	cmd := exec.CommandContext(b.ctx, b.command, args...)
	cmd.Dir = dir
	cmd.Env = slices.Concat(os.Environ(), b.env, b.experiments, env)
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	defer b.follow(cmd)()
	err := Run(cmd)
	if err == nil {
		return nil
	}
	text := strings.TrimSpace(out.String())
	if strings.Contains(text, "build cache") {
		text += "\nset GOCACHE to a directory that can be written to"
	}
	return fmt.Errorf("go %s: %w\n%s", args[0], err, text)
}

// flag returns the value of a flag of the go command, which GOFLAGS may set too.
func (b *builder) flag(flags []string, name string) string {
	value := ""
	for _, f := range slices.Concat(b.goFlags, flags) {
		if n, v, ok := strings.Cut(strings.TrimLeft(f, "-"), "="); n == name && ok {
			value = v
		} else if n == name {
			value = "true"
		}
	}
	return value
}

// extendOverlay adds to our overlay the files of an -overlay among the flags, and the go.mod for a shared library.
func (b *builder) extendOverlay(ours string, flags []string) (string, error) {
	shared, err := b.shareLibrary(flags)
	if err != nil {
		return "", err
	}
	files := []string{ours}
	if theirs := b.flag(flags, "overlay"); theirs != "" {
		files = []string{theirs, ours}
	} else if shared == nil {
		return ours, nil
	}
	list := struct{ Replace map[string]string }{shared}
	for _, file := range files {
		if !filepath.IsAbs(file) {
			file = filepath.Join(b.dir, file)
		}
		text, err := os.ReadFile(file)
		if err == nil {
			err = json.Unmarshal(text, &list)
		}
		if err != nil {
			return "", fmt.Errorf("cannot read the overlay %s: %w", file, err)
		}
	}
	text, err := json.Marshal(list)
	if err != nil {
		return "", err
	}
	both := filepath.Join(b.temp, "both.json")
	return both, os.WriteFile(both, text, 0o600)
}
