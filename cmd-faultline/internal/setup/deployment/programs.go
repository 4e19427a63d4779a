package deployment

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/interp"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// This file says what programs do in a dry run.

// harmless are the programs that have no effect on what a Go program finds in its container. They install
// packages, manage users, print, or wait for another service, which the test does in its own way.
var harmless = strings.Fields(`
	addgroup adduser apk apt apt-get chgrp chmod chown dnf getent groupadd groupmod ldconfig ls microdnf mysqladmin nc
	pg_isready redis-cli setcap sleep strip sync tail tee update-ca-certificates upx useradd usermod which yum`)

// wrappers are the programs that start the rest of their command line. The number says how many arguments
// of their own follow their flags.
var wrappers = map[string]int{
	"catatonit": 0, "dumb-init": 0, "env": 0, "nohup": 0, "setpriv": 0, "sudo": 0, "tini": 0, "tini-static": 0,
	"gosu": 1, "su-exec": 1, "timeout": 1,
}

var (
	shells      = []string{"ash", "bash", "dash", "sh"}
	shellScript = regexp.MustCompile(`^#!.*\b(a|ba|da)?sh\b`)
)

const defaultPath = "/go/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// exec runs a program.
func (sh *shell) exec(ctx context.Context, c call) error {
	if len(c.args) == 0 {
		return nil
	}
	if c.depth > maxDepth {
		return errEndless
	}
	name := path.Base(c.args[0])
	file, found := sh.lookPath(c, c.args[0])
	if _, wraps := wrappers[name]; wraps {
		return sh.exec(ctx, unwrap(c))
	}
	if slices.Contains(reloaders, name) && sh.r.mainNamed(name) == nil {
		return sh.runReloader(ctx, c)
	}
	if found && file.kind == goBinary {
		sh.start(c, file.binary)
		return nil
	}
	if text, ok := sh.scriptAt(file); found && ok {
		return sh.runScript(ctx, c, file, script{text: text})
	}
	switch {
	case slices.Contains(shells, name):
		return sh.runShell(ctx, c)
	case name == "go":
		return sh.goCommand(c)
	case name == "make":
		return sh.runMake(ctx, c)
	case name == "printenv" && len(c.args) > 1 && !repo.IsFlag(c.args[1]):
		return printenv(c)
	case name == "su" && slices.Contains(c.args[:len(c.args)-1], "-c"):
		c.user = "user"
		return sh.runShell(ctx, c.with("sh", "-c", c.args[slices.Index(c.args, "-c")+1]))
	case slices.Contains(harmless, name), textCommand(name, c):
		return nil
	}
	if known, err := sh.fileCommand(name, c); known {
		return err
	}
	if main := sh.sourceOf(name); main != nil {
		sh.r.Note("%s: took %s for %s, because no go build that init has seen makes it", c.place, c.args[0], sh.r.Describe(main))
		sh.start(c, sh.r.binaryOf(main))
		return nil
	}
	if !found && strings.Contains(c.args[0], " ") { // the quotes of a script are wrong
		return interp.ExitStatus(127)
	}
	if name == "psql" {
		c.received = c.input()
	}
	sh.leaveOut(c)
	return sh.exec(ctx, afterDashes(c))
}

func (sh *shell) sourceOf(program string) *repo.Package {
	if sh.named == nil {
		return nil
	}
	return sh.named(program)
}

// start records the start of a program. A loop that restarts it counts once.
func (sh *shell) start(c call, b *binary) {
	if b.main == nil {
		sh.leaveOut(c)
		return
	}
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if !slices.ContainsFunc(sh.starts, func(s start) bool { return slices.Equal(s.args, c.args) }) {
		sh.starts = append(sh.starts, start{c, b})
	}
}

// leaveOut records a call whose effect is not known.
func (sh *shell) leaveOut(c call) {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	sh.unknown = append(sh.unknown, c)
}

// noteUnknown names the programs whose effect is not known, each with the place of its first call.
func (sh *shell) noteUnknown(what string) {
	var names, list []string
	for _, c := range sh.unknown {
		name := path.Base(c.args[0])
		if name == "go" && len(c.args) > 1 {
			name += " " + c.args[1]
		}
		if !slices.Contains(names, name) {
			names, list = append(names, name), append(list, fmt.Sprintf("%s (%s)", name, c.place))
		}
	}
	if list != nil {
		sh.r.Note("left out of %s: what these programs do: %s; the dry run took each to succeed and print nothing",
			what, strings.Join(list, ", "))
	}
}

// lookPath finds the file of a program.
func (sh *shell) lookPath(c call, program string) (layer, bool) {
	dirs := []string{c.dir}
	if !strings.Contains(program, "/") {
		dirs = strings.Split(cmp.Or(c.env["PATH"], defaultPath), ":")
	}
	for _, dir := range dirs {
		if l, ok := sh.find(InDir(InDir(c.dir, dir), program)); ok && !l.isDir() {
			return l, true
		}
	}
	return layer{}, false
}

// scriptAt returns the text of a file, and whether it is a shell script.
func (sh *shell) scriptAt(file layer) (string, bool) {
	if info, err := os.Stat(file.host); file.kind == realFile && (err != nil || info.Size() > maxValue) {
		return "", false
	}
	text, err := sh.read(file.path)
	hasOtherInterpreter := strings.HasPrefix(text, "#!") && !shellScript.MatchString(text)
	return text, err == nil && !hasOtherInterpreter && (shellScript.MatchString(text) || path.Ext(file.path) == ".sh")
}

// runScript runs a script in a file. Scripts that wait for a service often need real programs to read their
// own arguments. So if a script starts nothing, the words after its "--" are run.
func (sh *shell) runScript(ctx context.Context, c call, file layer, s script) error {
	if s.file = file.path; file.kind == realFile {
		s.file = sh.r.FromRoot(file.host)
	}
	s.text = strings.ReplaceAll(s.text, "\r\n", "\n") // from a checkout on Windows
	sh.mu.Lock()
	sh.scripts = append(sh.scripts, file.path)
	starts, unknown, steps := len(sh.starts), len(sh.unknown), sh.steps
	sh.mu.Unlock()

	err := sh.interpret(ctx, c, s)

	sh.mu.Lock()
	rest := afterDashes(c)
	skip := len(sh.starts) == starts && len(rest.args) > 0
	if skip {
		sh.unknown, sh.steps = sh.unknown[:min(unknown, len(sh.unknown))], steps
	}
	sh.mu.Unlock()
	if !skip {
		return err
	}
	sh.leaveOut(c)
	return sh.exec(ctx, rest)
}

// runShell runs sh -c SCRIPT or sh FILE.
func (sh *shell) runShell(ctx context.Context, c call) error {
	var s script
	args, inline := c.args[1:], false
	for ; len(args) > 0 && repo.IsFlag(args[0]); args = args[1:] {
		if strings.HasPrefix(args[0], "--") {
			continue
		}
		inline = inline || strings.Contains(args[0], "c")
		if strings.Contains(args[0], "e") {
			s.options = []string{"-e"}
		}
		if strings.HasSuffix(args[0], "o") && len(args) > 1 { // as in -eo pipefail
			args = args[1:]
		}
	}
	switch {
	case len(args) == 0:
		return nil
	case inline && len(args) == 1:
		s.text = args[0]
		return sh.interpret(ctx, c.with(c.args[0]), s)
	case inline:
		s.text = args[0]
		return sh.interpret(ctx, c.with(args[1:]...), s)
	}
	file, _ := sh.find(InDir(c.dir, args[0]))
	var err error
	if s.text, err = sh.read(file.path); err != nil {
		sh.leaveOut(c.with(args...))
		return sh.exec(ctx, afterDashes(c))
	}
	return sh.runScript(ctx, c.with(args...), file, s)
}

// afterDashes returns the command that follows "--" in a call. It is empty if there is none.
func afterDashes(c call) call {
	if i := slices.Index(c.args, "--"); i >= 0 && i+1 < len(c.args) && !repo.IsFlag(c.args[i+1]) {
		return c.with(c.args[i+1:]...)
	}
	return c.with()
}

// unwrap returns the command that a wrapper starts.
func unwrap(c call) call {
	name, args := path.Base(c.args[0]), c.args[1:]
	if i := slices.Index(args, "--"); i > 0 && repo.IsFlag(args[0]) && strings.HasPrefix(name, "tini") { // its flags may have values
		args = args[i:]
	}
	for len(args) > 0 && strings.HasPrefix(args[0], "-") {
		if slices.Contains([]string{"-u", "--reuid", "--regid"}, args[0]) && len(args) > 1 { // its value follows
			args = args[1:]
		}
		args = args[1:]
	}
	if slices.Contains([]string{"gosu", "setpriv", "su-exec"}, name) {
		c.user = "user"
	}
	c.env = maps.Clone(c.env)
	for ; name == "env" && len(args) > 0 && strings.Contains(args[0], "="); args = args[1:] {
		variable, value, _ := strings.Cut(args[0], "=")
		c.env[variable] = value
	}
	return c.with(args[min(wrappers[name], len(args)):]...)
}

// variableReference is what envsubst replaces.
var variableReference = regexp.MustCompile(`\$([A-Za-z_]\w*|\{[A-Za-z_]\w*\})`)

// textCommand runs a program that only prints a text. It reports whether it knows the program with those arguments.
func textCommand(name string, c call) bool {
	switch args := c.args[1:]; {
	case name == "hostname":
		c.print("$(HOSTNAME)\n")
	case name == "id":
		c.print(c.userID() + "\n")
	case name == "dirname" && len(args) == 1:
		c.print(path.Dir(args[0]) + "\n")
	case name == "basename" && len(args) == 1:
		c.print(path.Base(args[0]) + "\n")
	case name == "cat" && len(args) == 0:
		c.print(c.input())
	case name == "envsubst" && len(args) == 0:
		c.print(variableReference.ReplaceAllStringFunc(c.input(), func(reference string) string { return c.env[strings.Trim(reference, "${}")] }))
	default:
		return false
	}
	return true
}

// printenv prints variables, and fails if one of them is not set.
func printenv(c call) (err error) {
	env := map[string]string{"HOME": "/root", "HOSTNAME": "$(HOSTNAME)", "PATH": defaultPath} // as in every container
	maps.Copy(env, c.env)
	for _, name := range c.args[1:] {
		if value, isSet := env[name]; isSet {
			c.print(value + "\n")
		} else {
			err = interp.ExitStatus(1)
		}
	}
	return err
}

// fileCommand runs a program that makes or prints files. It reports whether it knows the program.
func (sh *shell) fileCommand(name string, c call) (known bool, err error) {
	var paths []string
	for i, arg := range c.args[1:] {
		if isValue := slices.Contains([]string{"-m", "-o", "-g"}, c.args[i]); !repo.IsFlag(arg) && !isValue {
			paths = append(paths, InDir(c.dir, arg))
		}
	}
	switch {
	case name == "mkdir":
		for _, dir := range paths {
			sh.add(layer{path: dir, place: c.place})
		}
	case name == "touch":
		for _, file := range paths {
			if !sh.has(file) {
				sh.add(layer{path: file, kind: textFile, place: c.place})
			}
		}
	case name == "rm": // a dry run removes nothing, which is right only for files that it does not have
		return !slices.ContainsFunc(paths, sh.has), nil
	case name == "cat" && len(paths) > 0:
		for _, file := range paths {
			text, err := sh.read(file)
			if err != nil {
				sh.leaveOut(c)
				return true, interp.ExitStatus(1)
			}
			c.print(text)
		}
	case name == "sed":
		return sh.sed(c), nil
	case slices.Contains([]string{"cp", "install", "ln", "mv"}, name) && len(paths) > 1:
		sh.copyFiles(c, paths[:len(paths)-1], paths[len(paths)-1])
	default:
		return false, nil
	}
	return true, nil
}

// copyFiles does what cp -r does.
func (sh *shell) copyFiles(c call, sources []string, target string) {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	existing, exists := sh.files.find(target)
	intoDir := exists && existing.isDir() || isSystemDir(target) || strings.HasSuffix(c.args[len(c.args)-1], "/")
	copiesContent := strings.HasSuffix(c.args[len(c.args)-2], "/.")
	for _, from := range sources {
		to := target
		if intoDir && !copiesContent {
			to = path.Join(target, path.Base(from))
		}
		sh.files = slices.Concat(sh.files, sh.files.moved(from, to, c.place))
	}
}

// isSystemDir reports whether a path is a directory in every base image.
func isSystemDir(name string) bool {
	return slices.Contains(strings.Split(defaultPath+":/etc:/opt:/root:/srv:/tmp", ":"), name)
}
