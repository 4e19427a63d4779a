package launcher

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// inShell returns the user's command with a script that runs the process. Commands such as lima and wsl
// pass on neither the environment nor all arguments unchanged.
func (l *Launcher) inShell(p process, temp string) (*exec.Cmd, error) {
	words := slices.Concat(p.inherited, p.settings)
	for i, pair := range words {
		words[i] = "export " + quote(pair) + "\n"
	}
	words = append(words, "cd "+quote(p.dir)+" && exec")
	for _, arg := range p.args {
		words = append(words, " "+quote(arg))
	}
	script := filepath.Join(temp, "run.sh")
	if err := os.WriteFile(script, []byte(strings.Join(words, "")+"\n"), 0o600); err != nil {
		return nil, err
	}
	return exec.Command(l.command[0], slices.Concat(l.command[1:], []string{"sh", p.guestPath(script)})...), nil
}

// quote makes a text one word of a shell.
func quote(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }
