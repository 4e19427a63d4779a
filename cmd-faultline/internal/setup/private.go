package setup

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// The test is meant to be committed, so it must not have a value that only the user's machine knows. That is
// decided when a file is read: [module.readPublic] refuses a private file, and after [module.readAny] has read one,
// [module.conceal] lets through only the words that the repository has.

var errPrivate = errors.New("the file is not a part of the repository")

// readPublic returns the content of a file that the test may quote. For another file it returns errPrivate.
func (m *module) readPublic(name string) ([]byte, error) {
	if exists(name) && m.isPrivate(name) {
		return nil, errPrivate
	}
	text, err := os.ReadFile(name)
	if err == nil {
		m.disguise.publicFiles.Store(name, true)
	}
	return text, err
}

// readAny returns the content of a file that the deployment cannot do without, and whether the file is private.
// Without git there is nothing to compare its words with, so the user gets a warning instead.
func (m *module) readAny(name string) (text []byte, isPrivate bool, err error) {
	if text, err = m.readPublic(name); !errors.Is(err, errPrivate) {
		return text, false, err
	}
	if text, err = os.ReadFile(name); err != nil {
		return nil, false, err
	}
	if !m.hasGit(m.root) {
		m.note("%s is outside the module; look for its secrets in the test before you commit it", m.fromRoot(name))
		return text, false, nil
	}
	m.disguise.private = append(m.disguise.private, string(text))
	return text, true, nil
}

// conceal returns what the test gets for the value of a setting. It works on the results of dry runs, so it does
// not matter through which variables and scripts a private value has passed.
func (m *module) conceal(name, value string) string {
	d := m.disguise
	if d.private == nil || value == "" || !m.hasGit(m.root) {
		return value
	}
	d.learn(m, []variable{{name, value}})
	if !d.mayBePrivate(value) {
		return value
	}
	return d.value(name, value)
}

// concealAll conceals the values of a setting that is a list.
func (m *module) concealAll(name string, values []string) (concealed []string) {
	for _, value := range values {
		concealed = append(concealed, m.conceal(name, value))
	}
	return concealed
}

// concealAssignments conceals the values in a list of NAME=value.
func (m *module) concealAssignments(list []string) (concealed []string) {
	for _, assignment := range list {
		name, value, _ := strings.Cut(assignment, "=")
		concealed = append(concealed, name+"="+m.conceal(name, value))
	}
	return concealed
}

// flagName matches an argument that is only the name of a flag. After a single dash, a value can follow the first
// letter, as in -pSECRET.
var flagName = regexp.MustCompile(`^(--[A-Za-z][\w.-]*|-[A-Za-z])$`)

// concealArgs conceals the arguments of a node's program. A flag tells whether its value is a password.
func (m *module) concealArgs(node string, args []string) (concealed []string) {
	line := "the command of " + node
	secret := "" // the setting of the next argument, if that is a password
	for _, arg := range args {
		if !isFlag(arg) {
			concealed = append(concealed, m.conceal(cmp.Or(secret, line), arg))
			secret = ""
			continue
		}
		name, value, hasValue := strings.Cut(arg, "=")
		shown, setting := name, name
		if secret != "" || !flagName.MatchString(name) { // a password can begin with dashes
			shown = m.conceal(line, name)
		}
		if shown != name { // notes name the setting
			setting = line
			if secretName.MatchString(name) {
				setting = node + "'s password"
			}
		}
		secret = ""
		if hasValue {
			shown += "=" + m.conceal(setting, value)
		} else if secretName.MatchString(name) {
			secret = setting
		}
		concealed = append(concealed, shown)
	}
	return concealed
}

var programPath = regexp.MustCompile(`^[\w./][\w./-]*$`)

// quote returns the beginning of a command line for a note. It hides the arguments that may come from a private
// file, because notes reach the logs of CI jobs.
func (m *module) quote(args ...string) string {
	d := m.disguise
	if d.private == nil || !m.hasGit(m.root) {
		return summary(args)
	}
	d.quoting.Lock()
	defer d.quoting.Unlock()
	line := strings.Join(args, " ")
	d.learn(m, []variable{{"a command line", line}})
	fields := strings.Fields(line)
	for i, field := range fields {
		isName := i == 0 && (programPath.MatchString(field) || flagName.MatchString(field))
		if !isName && slices.ContainsFunc(word.FindAllString(field, -1), d.mayBePrivate) {
			fields[i] = "***"
		}
	}
	return summary(fields)
}

// concealCommand conceals all that a command has got from its container.
func (m *module) concealCommand(c *command) {
	paths := "the paths of " + c.Name
	c.Env = m.concealAssignments(c.Env)
	c.Args = m.concealArgs(c.Name, c.Args)
	c.WorkDir = m.conceal(paths, c.WorkDir)
	for i := range c.Files {
		f := &c.Files[i]
		f.To = m.conceal(paths, f.To)
		if f.Text != nil {
			f.Text = new(m.conceal(f.To, *f.Text))
		}
		f.edits = slices.Clone(f.edits) // images share them
		for k, edit := range f.edits {
			if m.conceal(f.To, edit.pattern) != edit.pattern { // a made-up pattern would not match
				f.From, f.edits = "", nil
				break
			}
			f.edits[k].replacement = m.conceal(f.To, edit.replacement)
		}
	}
}

// hasGit reports whether a directory is in a git repository.
func (m *module) hasGit(dir string) bool {
	_, err := m.run(dir, "git", "rev-parse", "--git-dir")
	return err == nil
}

// ignored reports whether git ignores a path.
func (m *module) ignored(name string) bool {
	isIgnored, _ := m.checkIgnore(name)
	return isIgnored
}

// checkIgnore asks git about a path. Git answers for a path in a submodule only if it runs in that submodule.
func (m *module) checkIgnore(name string) (isIgnored bool, err error) {
	for _, dir := range []string{m.root, filepath.Dir(filepath.Clean(name))} {
		if _, err = m.run(dir, "git", "check-ignore", "--quiet", "--", name); err == nil {
			return true, nil
		}
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == 1 {
		return false, nil
	}
	return false, err
}

// isPrivate reports whether a file is outside the repository, or git ignores it, or git cannot tell. A symbolic link
// is private if its target is.
func (m *module) isPrivate(name string) bool {
	top := m.top // a compose file can move it above the repository
	up, err := m.run(m.root, "git", "rev-parse", "--show-cdup")
	hasGit := err == nil
	if hasGit {
		top = filepath.Join(m.root, up)
	}
	if target, err := filepath.EvalSymlinks(name); err == nil {
		if realTop, err := filepath.EvalSymlinks(top); err == nil {
			name = filepath.Join(top, relative(realTop, target))
		}
	}
	if !filepath.IsLocal(relative(top, name)) {
		return true
	}
	if !hasGit || name == top {
		return false
	}
	isIgnored, err := m.checkIgnore(name)
	return isIgnored || err != nil
}

// grep searches for fixed strings in the files that git tracks, and in the public files of the deployment. Any other
// file may be a copy of a private file, such as an editor's backup.
func (m *module) grep(patterns []string, flags ...string) (lines []string) {
	patterns = slices.DeleteFunc(slices.Clone(patterns), func(p string) bool { return p == "" })
	if len(patterns) == 0 {
		return nil
	}
	search := func(scope string, paths ...string) {
		args := strings.Fields("grep --no-color --no-line-number --no-column -I -h -F -f -")
		cmd := exec.CommandContext(m.ctx, "git", slices.Concat(args, flags, []string{scope, "--"}, paths)...)
		cmd.Dir, cmd.Stdin = m.root, strings.NewReader(strings.Join(patterns, "\n"))
		out, _ := cmd.Output() // without a match, or after an error, everything counts as private
		lines = append(lines, strings.Split(string(out), "\n")...)
	}
	search("--recurse-submodules", ":/")
	var paths []string
	for name := range m.disguise.publicFiles.Range {
		paths = append(paths, ":(literal)"+m.fromRoot(name.(string)))
	}
	if paths != nil {
		search("--untracked", paths...)
	}
	return lines
}

// mayWrite reports whether the test may have texts that a program has sent. They could come from a file that git ignores.
func (m *module) mayWrite(texts ...string) bool {
	return !m.copiesPrivateFiles() || !slices.ContainsFunc(texts, func(text string) bool {
		return text != "" && !slices.Contains(m.grep([]string{text}, "-o", "-w"), text)
	})
}

// copiesPrivateFiles reports whether a command gets a private file, also within a directory.
func (m *module) copiesPrivateFiles() bool {
	return slices.ContainsFunc(m.Commands, func(c *command) bool {
		return slices.ContainsFunc(c.Files, func(f file) bool { return f.From != "" && m.hasPrivate(filepath.Join(m.testDir, f.From)) })
	})
}

// hasPrivate reports whether a file or directory is private, or has a private file below it.
func (m *module) hasPrivate(name string) bool {
	hasIgnored := func(dir string) bool {
		ignored, _ := m.run(dir, "git", "ls-files", "--others", "--ignored", "--exclude-standard", "--directory")
		return ignored != ""
	}
	found := m.isPrivate(name) || isDir(name) && hasIgnored(name)
	_ = filepath.WalkDir(name, func(below string, entry fs.DirEntry, err error) error {
		switch {
		case found || err != nil: // what cannot be read is not copied
		case entry.Name() == ".git": // of a submodule
			found = hasIgnored(filepath.Dir(below))
		case entry.Type()&fs.ModeSymlink != 0:
			found = m.isPrivate(below)
		}
		return nil
	})
	return found
}

// isTracked reports whether git tracks a file.
func (m *module) isTracked(name string) bool {
	_, err := m.run(m.root, "git", "ls-files", "--error-unmatch", "--", name)
	return err == nil
}
