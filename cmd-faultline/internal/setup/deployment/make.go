package deployment

import (
	"cmp"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// makeAdvice says how a test gets the build flags of a Makefile.
const makeAdvice = "if it sets build flags, write them in the test as " +
	"//faultline:build PACKAGE -tags=TAGS -X=NAME=VALUE, or use --run-make if you trust the Makefile"

// runMake asks make which commands it would run, and makes a dry run of those. make gets only a copy of the
// Makefile, and a shell that does nothing. A Makefile can still start programs and write files, so the user
// must have asked for this.
func (sh *shell) runMake(ctx context.Context, c call) error {
	if !sh.r.mayRunMake {
		sh.r.Note("%s: did not understand %q, because init does not run make; %s",
			c.place, sh.r.Quote(c.args...), makeAdvice)
		return nil
	}
	text, err := sh.read(InDir(c.dir, "Makefile"))
	dir, tempErr := os.MkdirTemp("", "faultline-init-")
	defer func() { _ = os.RemoveAll(dir) }()
	if cmp.Or(err, tempErr) != nil || slices.ContainsFunc(c.args[1:], choosesMakefile) {
		sh.leaveOut(c)
		return nil
	}
	if err := os.WriteFile(filepath.Join(dir, "Makefile"), []byte(text), 0o600); err != nil {
		return err
	}
	flags := []string{"--dry-run", "--silent", "--eval=%:: ;", "CURDIR=" + c.dir, "MAKE=make"} // every missing file has a rule
	cmd := exec.CommandContext(ctx, "make", slices.Concat(flags, c.args[1:], []string{"SHELL=true"})...)
	cmd.Dir, cmd.Env = dir, assignments(c.env)
	cmd.Env = append(slices.DeleteFunc(cmd.Env, func(v string) bool { return strings.HasPrefix(v, "LD_") }), "PATH="+os.Getenv("PATH"))
	commands, err := cmd.Output()
	if err != nil || len(commands) == 0 {
		sh.leaveOut(c)
		return nil
	}
	if match := makeInclude.FindStringSubmatch(text); match != nil {
		sh.r.Note("%s: read the Makefile without the files that it includes, such as %s", c.place, match[1])
	}
	return sh.interpret(ctx, c.with("make"), script{text: string(commands), isolated: true})
}

var makeInclude = regexp.MustCompile(`(?m)^-?include\s+(\S+)`)

// choosesMakefile reports whether an argument of make could name another directory or file.
func choosesMakefile(arg string) bool { return repo.IsFlag(arg) && !strings.HasPrefix(arg, "-j") }
