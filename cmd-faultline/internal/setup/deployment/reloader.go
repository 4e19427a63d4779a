package deployment

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// reloaders build and start a program whenever its source changes. Compose files for development use them.
var reloaders = []string{"CompileDaemon", "air", "fresh", "gin", "gow", "modd", "reflex", "wgo"}

// runReloader runs the commands with which a reloader builds and starts the program. If those start nothing, it
// takes the module's only main package, and says so.
func (sh *shell) runReloader(ctx context.Context, c call) error {
	before := sh.countStarts()
	line := afterDashes(c)
	switch name := path.Base(c.args[0]); name {
	case "CompileDaemon":
		line = c.with("sh", "-c", cmp.Or(flagValue(c.args, "build"), "go build")+"\n"+flagValue(c.args, "command"))
	case "air":
		line = c.with("sh", "-c", sh.airScript(c))
	case "gow", "wgo":
		if i := slices.Index(c.args, "run"); i > 0 {
			line = c.with(append([]string{"go"}, c.args[i:]...)...)
		}
	}
	if err := sh.exec(ctx, line); sh.countStarts() > before {
		return err
	}
	main := sh.r.OnlyMain()
	if main == nil {
		sh.leaveOut(c)
		return nil
	}
	sh.r.Note("%s: took the reloader %s to start %s without arguments", c.place, c.args[0], sh.r.Describe(main))
	sh.start(c.with(main.Program()), &binary{main: main})
	return nil
}

func (sh *shell) countStarts() int {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	return len(sh.starts)
}

// flagValue returns the value of a flag, written in any way that package flag accepts, or "".
func flagValue(args []string, name string) string {
	for i, arg := range args {
		switch flag, value, hasValue := strings.Cut(strings.TrimLeft(arg, "-"), "="); {
		case !repo.IsFlag(arg) || flag != name:
		case hasValue:
			return value
		case i+1 < len(args):
			return args[i+1]
		}
	}
	return ""
}

// airScript returns the commands of air's configuration, or "" if it has none.
func (sh *shell) airScript(c call) string {
	var config struct {
		Build struct {
			Cmd, Bin   string
			FullBin    string   `toml:"full_bin"`
			ArgsBin    []string `toml:"args_bin"`
			Entrypoint any      // a word or a list of words
		}
	}
	text, _ := sh.read(InDir(c.dir, cmp.Or(flagValue(c.args, "c"), ".air.toml"))) // air has defaults
	if _, err := toml.Decode(text, &config); err != nil {
		return ""
	}
	b := config.Build
	entrypoint, _ := b.Entrypoint.(string)
	words, _ := b.Entrypoint.([]any)
	for _, word := range words {
		text, _ := word.(string)
		entrypoint += " " + text
	}
	start := cmp.Or(flagValue(c.args, "build.bin"), b.FullBin, entrypoint, b.Bin)
	if start == "" {
		return ""
	}
	line := slices.Concat([]string{start}, b.ArgsBin)
	if i := slices.Index(c.args, "--"); i > 0 {
		line = append(line, c.args[i+1:]...)
	}
	return cmp.Or(flagValue(c.args, "build.cmd"), b.Cmd) + "\n" + strings.Join(line, " ")
}
