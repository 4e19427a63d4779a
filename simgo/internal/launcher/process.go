package launcher

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// process is a command as Linux sees it.
type process struct {
	args      []string
	dir       string
	inherited []string // variables of the user, as NAME=value
	settings  []string // variables of faultline
	mounts    []mount  // none is inside another one
	traces    bool     // it is a debugger
	windows   bool     // the host has paths with drive letters
}

// mount is a directory of the host, and its path on Linux.
type mount struct{ host, guest string }

// ownVariables describe the host, and would be wrong on Linux.
var ownVariables = []string{"PATH", "HOME", "PWD", "OLDPWD", "TMPDIR", "SHELL", "CC", "_"}

var variableName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

// describe translates a command. The process gets the module, the directory for temporary files, the given
// directories, and those that faultline's variables and the flags of the test name.
func describe(cmd *exec.Cmd, windows bool, temp string, dirs []string) process {
	p := process{windows: windows}
	p.dir = p.share(cmd.Dir)
	p.share(outermostModule(cmd.Dir))
	for _, dir := range dirs {
		p.share(dir)
	}
	p.args = []string{p.share(cmd.Path)}
	for _, arg := range cmd.Args[1:] {
		if name, value, ok := strings.Cut(arg, "="); ok && strings.HasPrefix(name, "-test.") && name != "-test.run" && name != "-test.skip" {
			arg = name + "=" + p.share(value)
		}
		p.args = append(p.args, arg)
	}
	for _, pair := range cmd.Environ() {
		switch name, value, _ := strings.Cut(pair, "="); {
		case !variableName.MatchString(name) || slices.Contains(ownVariables, strings.ToUpper(name)):
		case strings.HasPrefix(name, "FAULTLINE_") || strings.HasPrefix(name, "SIMGO_") || name == "GOCOVERDIR":
			p.settings = append(p.settings, name+"="+p.shareList(value, cmd.Dir))
		default:
			p.inherited = append(p.inherited, pair)
		}
	}
	p.settings = append(p.settings, "TMPDIR="+p.share(filepath.Dir(temp)), "PWD="+p.dir, noticesVariable+"="+p.guestPath(noticesIn(temp)))
	return p
}

// shareList shares the paths in a setting, which commas separate and @ may precede.
func (p *process) shareList(value, dir string) string {
	parts := strings.Split(value, ",")
	for i, part := range parts {
		path, _ := strings.CutPrefix(part, "@")
		if strings.HasPrefix(path, "..") { // it may leave the module
			p.share(filepath.Join(dir, path))
		}
		parts[i] = part[:len(part)-len(path)] + p.share(path)
	}
	return strings.Join(parts, ",")
}

// share makes the nearest existing directory of an absolute path visible on Linux, and returns the path
// there. It returns other text unchanged.
func (p *process) share(path string) string {
	if !filepath.IsAbs(path) {
		return path
	}
	for dir := filepath.Clean(path); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if info, err := os.Stat(dir); err == nil && info.IsDir() {
			p.mount(dir)
			break
		}
	}
	return p.guestPath(path)
}

func (p *process) mount(dir string) {
	inside := func(dir, outer string) bool {
		return dir == outer || strings.HasPrefix(dir, outer+string(filepath.Separator))
	}
	if !slices.ContainsFunc(p.mounts, func(m mount) bool { return inside(dir, m.host) }) {
		p.mounts = append(slices.DeleteFunc(p.mounts, func(m mount) bool { return inside(m.host, dir) }), mount{dir, p.guestPath(dir)})
	}
}

// guestPath returns the path on Linux of an absolute path of the host. C:\src is /mnt/c/src, as in WSL.
func (p *process) guestPath(path string) string {
	drive, rest, ok := strings.Cut(path, ":")
	if !p.windows || !ok || len(drive) != 1 {
		return path
	}
	return "/mnt/" + strings.ToLower(drive) + strings.ReplaceAll(rest, `\`, "/")
}

// outermostModule returns the highest directory above dir that has a go.mod or go.work file, or dir.
func outermostModule(dir string) string {
	top := dir
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		for _, name := range []string{"go.mod", "go.work"} {
			if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
				top = dir
			}
		}
	}
	return top
}

// noticesVariable tells a launched process the file for its notices.
const noticesVariable = "SIMGO_NOTICES"

func noticesIn(temp string) string { return filepath.Join(temp, "notices") }
