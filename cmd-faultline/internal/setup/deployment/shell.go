package deployment

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/interp"
	"mvdan.cc/sh/v3/syntax"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// Limits of a dry run.
const (
	maxSteps    = 5000    // commands, including builtins
	maxDepth    = 20      // scripts and wrappers inside each other
	maxValue    = 1 << 17 // bytes of a variable; Linux starts no program with a longer one
	maxInput    = 1 << 24 // bytes that a program reads from a pipe
	maxDuration = time.Minute
)

var (
	errEndless = errors.New("it does not end")
	errTooLong = fmt.Errorf("it is longer than %d bytes, the limit of Linux; shorten it", maxValue)
)

// shell makes a dry run of the commands of an image or a container. An interpreter runs their scripts, so
// quotes, variables and conditions mean what they mean in production. The shell starts no program of the
// scripts and changes no real file: it records what would be started, and keeps files in its layers.
type shell struct {
	r     *reader
	named func(program string) *repo.Package // finds the source of a program that the image does not build; may be nil

	mu      sync.Mutex // the commands of a pipeline run at the same time
	files   layers
	steps   int
	reached string   // the place of the latest command
	starts  []start  // of the module's programs
	unknown []call   // of other programs that may matter
	failed  bool     // the last command line was not understood
	usesGo  bool     // the go command has built something
	scripts []string // paths of the scripts that have run
}

// call is a command that is about to run.
type call struct {
	args   []string
	env    map[string]string
	dir    string
	place  string // in a file, such as start.sh:3
	user   string // empty for root
	depth  int
	stdin  io.Reader // may be nil
	stdout io.Writer

	received string // the standard input of psql
}

// userID returns what id -u prints.
func (c call) userID() string {
	if name, _, _ := strings.Cut(c.user, ":"); name == "" || name == "root" || name == "0" {
		return "0"
	}
	return "1000"
}

// print writes to the standard output of a call.
func (c call) print(text string) {
	_, _ = io.WriteString(c.stdout, text) // the reader may have gone
}

// input returns the standard input of a call.
func (c call) input() string {
	if c.stdin == nil {
		return ""
	}
	text, _ := io.ReadAll(io.LimitReader(c.stdin, maxInput)) // it comes from memory
	return string(text)
}

// with returns a call that the call makes.
func (c call) with(args ...string) call {
	c.args = args
	c.depth++
	return c
}

// start is the start of one of the module's programs.
type start struct {
	call
	binary *binary
}

// run runs a command line. It returns only errors that end faultline init, and names other problems.
func (sh *shell) run(c call) error {
	ctx, cancel := context.WithTimeout(sh.r.Context, maxDuration)
	defer cancel()
	c.stdout, sh.steps = io.Discard, 0
	err := sh.exec(ctx, c)
	if errors.Is(err, errTooLong) {
		return err
	}
	if status := interp.ExitStatus(0); errors.As(err, &status) {
		err = fmt.Errorf("it ends with %w in a dry run, after %s", err, cmp.Or(sh.reached, c.place))
	}
	if sh.failed = err != nil; sh.failed {
		sh.r.Note("%s: did not understand all of %q: %v", c.place, sh.r.Quote(c.args...), err)
	}
	return sh.r.Context.Err()
}

// script is the text of a shell script.
type script struct {
	text     string
	file     string   // for places; empty if the script is an argument
	options  []string // such as -e
	isolated bool     // each command has a shell of its own, as in a Makefile
}

// place returns the place of a line of the script that a call runs.
func (s script) place(c call, line uint) string {
	if s.file == "" {
		return c.place
	}
	return fmt.Sprintf("%s:%d", s.file, line)
}

// interpret runs a script. The arguments of the call are its $0, $1 and so on.
func (sh *shell) interpret(ctx context.Context, c call, s script) error {
	file, err := syntax.NewParser().Parse(strings.NewReader(s.text), c.args[0])
	if err != nil {
		return err
	}
	for _, line := range prepare(file) {
		sh.r.Note("%s: left out a process substitution", s.place(c, line))
	}
	if s.isolated {
		for i, stmt := range file.Stmts {
			file.Stmts[i] = &syntax.Stmt{Cmd: &syntax.Subshell{Stmts: []*syntax.Stmt{stmt}}}
		}
	}
	id := c.userID()
	env := map[string]string{"HOME": "/root", "HOSTNAME": "$(HOSTNAME)", "PWD": c.dir, "UID": id, "EUID": id, "GID": id}
	maps.Copy(env, c.env)
	execute := func(ctx context.Context, args []string) error {
		h, inner := interp.HandlerCtx(ctx), c.with(args...)
		inner.env, inner.dir, inner.stdin, inner.stdout = exported(h.Env, c.env), h.Dir, h.Stdin, h.Stdout
		inner.place = s.place(c, h.Pos.Line())
		return sh.exec(ctx, inner)
	}
	waits := waitsOf(file)
	step := func(ctx context.Context, args []string) ([]string, error) {
		pos := interp.HandlerCtx(ctx).Pos
		if !waits[pos] && isOpenQuestion(args) {
			sh.r.Note("%s: cannot tell whether %q succeeds, and took it to; if it fails in the image, "+
				"correct the arguments and variables in the test", s.place(c, pos.Line()), sh.r.Quote(args...))
		}
		return sh.step(ctx, args, s.place(c, pos.Line()))
	}
	runner, err := interp.New(
		interp.Env(expand.ListEnviron(assignments(env)...)),
		interp.Params(slices.Concat(s.options, []string{"--"}, c.args[1:])...),
		interp.StdIO(nil, c.stdout, io.Discard),
		interp.CallHandler(step),
		interp.ExecHandlers(func(interp.ExecHandlerFunc) interp.ExecHandlerFunc { return execute }),
		interp.OpenHandler(func(ctx context.Context, name string, flag int, _ os.FileMode) (io.ReadWriteCloser, error) {
			return sh.open(ctx, name, flag, c.place)
		}),
		interp.StatHandler(func(_ context.Context, name string, _ bool) (fs.FileInfo, error) { return sh.stat(name) }),
		interp.AccessHandler(func(_ context.Context, name string, _ interp.AccessMode) error {
			_, err := sh.stat(name)
			return err
		}),
		interp.ReadDirHandler2(sh.readDir),
	)
	if err != nil {
		return err
	}
	runner.Dir = c.dir // the option would look for a real directory
	return runner.Run(ctx, file)
}

// prepare adapts a script to a dry run. It returns the lines of the process substitutions that it has
// removed, because those need real pipes.
func prepare(file *syntax.File) (removed []uint) {
	syntax.Walk(file, func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.Word:
			for i, part := range node.Parts {
				if _, ok := part.(*syntax.ProcSubst); ok {
					node.Parts[i], removed = &syntax.Lit{Value: "/dev/null"}, append(removed, part.Pos().Line())
				}
			}
		case *syntax.Stmt:
			node.Background = false // so that programs start in the order of the text
			if assigns(node.Cmd) {  // only a redirection makes the interpreter call a handler, which checks the limits
				node.Redirs = append(node.Redirs, &syntax.Redirect{
					Op:   syntax.RdrOut,
					N:    &syntax.Lit{Value: "2"},
					Word: &syntax.Word{Parts: []syntax.WordPart{&syntax.Lit{Value: "/dev/null"}}},
				})
			}
		}
		return true
	})
	return removed
}

// assigns reports whether a command only sets variables.
func assigns(cmd syntax.Command) bool {
	simple, isSimple := cmd.(*syntax.CallExpr)
	_, declares := cmd.(*syntax.DeclClause)
	return declares || isSimple && len(simple.Args) == 0
}

// exported returns the variables that a program gets from a shell, without those that the shell has added.
func exported(env expand.Environ, inherited map[string]string) map[string]string {
	result := map[string]string{}
	for name := range env.Each {
		_, wasSet := inherited[name]
		addedByShell := !wasSet && slices.Contains([]string{"HOME", "HOSTNAME", "PWD", "OLDPWD", "UID", "EUID", "GID"}, name)
		if v := env.Get(name); v.Exported && v.IsSet() && !addedByShell {
			result[name] = v.String()
		}
	}
	return result
}

// assignments returns variables as NAME=value, in order.
func assignments(env map[string]string) (list []string) {
	for _, name := range slices.Sorted(maps.Keys(env)) {
		list = append(list, name+"="+env[name])
	}
	return list
}

// checkLimits counts a step of the interpreter.
func (sh *shell) checkLimits(ctx context.Context) error {
	for name, v := range interp.HandlerCtx(ctx).Env.Each {
		if len(v.Str) > maxValue {
			return fmt.Errorf("the variable %s: %w", name, errTooLong)
		}
	}
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if sh.steps++; sh.steps > maxSteps {
		return errEndless
	}
	return nil
}

// step is called before each command. It replaces the builtins that would look at this machine.
func (sh *shell) step(ctx context.Context, args []string, place string) ([]string, error) {
	sh.mu.Lock()
	sh.reached = place
	sh.mu.Unlock()
	switch {
	case args[0] == "command" && len(args) > 2 && args[1] == "-v":
		args = []string{"echo", args[2]}
	case slices.Contains([]string{"trap", "type", "ulimit", "umask", "wait"}, args[0]):
		args = []string{"true"}
	}
	return args, sh.checkLimits(ctx)
}

func (sh *shell) find(name string) (layer, bool) {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	return sh.files.find(name)
}

func (sh *shell) has(name string) bool {
	_, ok := sh.find(name)
	return ok
}

func (sh *shell) add(more ...layer) {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	sh.files = append(slices.Clip(sh.files), more...) // stages share the array
}

func (sh *shell) stat(name string) (fs.FileInfo, error) {
	if l, ok := sh.find(name); ok {
		return layerInfo{l}, nil
	}
	return nil, &fs.PathError{Op: "stat", Path: name, Err: fs.ErrNotExist}
}

func (sh *shell) readDir(_ context.Context, dir string) (entries []fs.DirEntry, err error) {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	for _, name := range sh.files.list(dir) {
		l, _ := sh.files.find(InDir(dir, name))
		entries = append(entries, fs.FileInfoToDirEntry(layerInfo{l}))
	}
	return entries, nil
}

// read returns the content of a file. It does not read what git ignores, because the content could reach the test.
func (sh *shell) read(name string) (string, error) {
	l, ok := sh.find(name)
	switch {
	case ok && l.kind == textFile:
		return applyEdits(l.text, l.edits), nil
	case !ok && name == "/etc/os-release": // every base image has it, and scripts that install packages read it
		return "", nil
	case !ok || l.kind != realFile:
	default:
		text, err := sh.r.ReadPublic(l.host)
		if !errors.Is(err, repo.ErrPrivate) {
			return applyEdits(string(text), l.edits), err
		}
		sh.r.Note("%s: did not read %s, because it is not a part of the repository", l.place, sh.r.FromRoot(l.host))
	}
	return "", &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
}

// open opens the file of a redirection.
func (sh *shell) open(ctx context.Context, name string, flag int, place string) (io.ReadWriteCloser, error) {
	if err := sh.checkLimits(ctx); err != nil {
		return nil, err
	}
	name = InDir(interp.HandlerCtx(ctx).Dir, name)
	f := &openFile{}
	if _, isDevice := repo.Below("/dev", name); isDevice {
		return f, nil
	}
	if flag&os.O_TRUNC == 0 {
		text, err := sh.read(name)
		if err != nil && flag&os.O_CREATE == 0 {
			return nil, err
		}
		f.WriteString(text)
	}
	if flag&os.O_WRONLY != 0 {
		f.save = func(text string) { sh.add(layer{path: name, kind: textFile, text: text, place: place}) }
	}
	return f, nil
}

// openFile is a file in memory.
type openFile struct {
	bytes.Buffer
	save func(text string) // nil unless the file is open for writing
}

// Close leaves the buffer of a file that is open for reading alone, because the interpreter may still be reading it.
func (f *openFile) Close() error {
	if f.save != nil {
		f.save(f.String())
	}
	return nil
}
