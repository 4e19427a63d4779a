package launcher

import (
	"os/exec"
	"slices"
	"strings"
)

// RunDebugger is like [Launcher.Run] for a process that may trace its children. The process gets
// the three streams of cmd, and must end when its standard input does. Ctrl-C does not reach it.
func (l *Launcher) RunDebugger(cmd *exec.Cmd, cache string) error {
	return l.launch(cmd, cache, func(p *process) {
		p.traces = true
		p.settings = slices.DeleteFunc(p.settings, func(pair string) bool { return strings.HasPrefix(pair, noticesVariable+"=") })
	}, func(outer *exec.Cmd, _ string) error {
		outer.Stdin, outer.SysProcAttr = cmd.Stdin, ownGroup()
		return outer.Run()
	})
}
