package launcher

import (
	"fmt"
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
	err       error    // a path cannot be translated
}

// mount is a directory of the host, and its path on Linux.
type mount struct{ host, guest string }

// ownVariables describe the host, and would be wrong on Linux.
var ownVariables = []string{"PATH", "HOME", "PWD", "OLDPWD", "TMPDIR", "SHELL", "CC", "_"}

var variableName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

// pathFlag matches the flags of a test that name a file or a directory.
var pathFlag = regexp.MustCompile(`^-test\.\w*(file|dir|trace)$`)

// describe translates a command. The process gets the module, the given directories, and those that
// faultline's variables and the flags of the test name. temp is the launcher's directory, and guestTemp is TMPDIR.
func describe(cmd *exec.Cmd, windows bool, temp, guestTemp, cache string) process {
	p := process{windows: windows}
	p.dir = p.share(cmd.Dir)
	p.share(outermostModule(cmd.Dir))
	p.share(cache)
	p.args = []string{p.share(cmd.Path)}
	for _, arg := range cmd.Args[1:] {
		if name, value, ok := strings.Cut(arg, "="); ok && pathFlag.MatchString(name) {
			arg = name + "=" + p.share(p.slashes(value))
		}
		p.args = append(p.args, arg)
	}
	for _, pair := range cmd.Environ() {
		switch name, value, _ := strings.Cut(pair, "="); {
		case !variableName.MatchString(name) || slices.Contains(ownVariables, strings.ToUpper(name)):
		case name == Variable: // a command of the host
			p.inherited = append(p.inherited, pair)
		case strings.HasPrefix(name, "FAULTLINE_") || name == "GOCOVERDIR":
			p.settings = append(p.settings, name+"="+p.shareList(p.slashes(value), cmd.Dir))
		case strings.HasPrefix(name, "SIMGO_") && !strings.HasPrefix(value, "{"): // not JSON, which has escapes and commas
			p.settings = append(p.settings, name+"="+p.shareList(value, cmd.Dir))
		default:
			p.inherited = append(p.inherited, pair)
		}
	}
	p.settings = append(p.settings, "TMPDIR="+p.share(guestTemp), "PWD="+p.dir, noticesVariable+"="+p.share(noticesIn(temp)))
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

// slashes returns a path with the separator of Linux, which Windows accepts too.
func (p *process) slashes(path string) string {
	if !p.windows {
		return path
	}
	return strings.ReplaceAll(path, `\`, "/")
}

// unsharable matches Windows paths such as \\wsl$\Ubuntu, \src and C:src.
var unsharable = regexp.MustCompile(`^([\\/]|[A-Za-z]:[^\\/])`)

// share makes the nearest existing directory of an absolute path visible on Linux, and returns the path
// there. It returns other text unchanged.
func (p *process) share(path string) string {
	if p.windows && unsharable.MatchString(path) {
		p.err = fmt.Errorf("the path %s cannot be shared with Linux; use a full path on a local drive, such as C:\\src, or run go test inside WSL", path)
	}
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

// inside reports whether dir is outer or below it.
func inside(dir, outer string) bool {
	return dir == outer || strings.HasPrefix(dir, outer+string(filepath.Separator))
}

func (p *process) mount(dir string) {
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
	return "/mnt/" + strings.ToLower(drive) + p.slashes(rest)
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
