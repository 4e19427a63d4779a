package testbinary

import (
	"context"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

// compilation is a go command that compiles with the simulated runtime.
type compilation struct {
	dir       string
	env, args []string
}

// follow notes a command that is about to run, if it is such a compilation. end forgets it.
func (b *builder) follow(cmd *exec.Cmd) (end func()) {
	if !slices.ContainsFunc(cmd.Args, func(arg string) bool { return strings.HasPrefix(arg, "-toolexec=") }) {
		return func() {}
	}
	b.compilation.Store(&compilation{dir: cmd.Dir, env: cmd.Env, args: cmd.Args})
	return func() { b.compilation.Store(nil) }
}

// remaining says how many packages the compilation has left, such as "; packages left in this step: 12". It returns "" if
// that is not known. Only the go command knows what its cache has, so it is asked for a dry run. c may be nil.
func (c *compilation) remaining(ctx context.Context) string {
	if c == nil {
		return ""
	}
	dry := exec.CommandContext(ctx, c.args[0], slices.Insert(slices.Clone(c.args[1:]), 1, "-n")...)
	dry.Dir, dry.Env = c.dir, c.env
	script, _ := dry.CombinedOutput() // the build itself reports any problem
	count := countCompiles(string(script))
	if count == 0 || ctx.Err() != nil {
		return ""
	}
	return fmt.Sprintf("; packages left in this step: %d", count)
}

// countCompiles returns how often a script of go build -n runs the compiler.
func countCompiles(script string) (count int) {
	for line := range strings.Lines(script) {
		if compileCall.MatchString(line) {
			count++
		}
	}
	return count
}

var compileCall = regexp.MustCompile(`[/\\]compile(\.exe)?["']? -o `)
