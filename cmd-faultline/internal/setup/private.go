package setup

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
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
	return os.ReadFile(name)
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

// concealArgs conceals the arguments of a command. A flag tells whether its value is a password.
func (m *module) concealArgs(c *command) (concealed []string) {
	flag := "" // whose value may follow
	for _, arg := range c.Args {
		if name, value, hasValue := strings.Cut(arg, "="); hasValue && isFlag(arg) {
			arg = name + "=" + m.conceal(name, value)
		} else {
			arg = m.conceal(cmp.Or(flag, "the command of "+c.Name), arg)
		}
		concealed = append(concealed, arg)
		flag = ""
		if isFlag(arg) && secretName.MatchString(arg) && !strings.Contains(arg, "=") {
			flag = arg
		}
	}
	return concealed
}

// concealCommand conceals all that a command has got from its container.
func (m *module) concealCommand(c *command) {
	paths := "the paths of " + c.Name
	c.Env = m.concealAssignments(c.Env)
	c.Args = m.concealArgs(c)
	c.WorkDir = m.conceal(paths, c.WorkDir)
	for i := range c.Files {
		f := &c.Files[i]
		f.To = m.conceal(paths, f.To)
		if f.Text != nil {
			f.Text = new(m.conceal(f.To, *f.Text))
		}
		f.edits = slices.Clone(f.edits) // images share them
		for k, edit := range f.edits {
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
	_, err := m.run(m.root, "git", "check-ignore", "--quiet", "--", name)
	return err == nil
}

// isPrivate reports whether a file is outside the repository or ignored by git. A symbolic link is private
// if its target is.
func (m *module) isPrivate(name string) bool {
	if target, err := filepath.EvalSymlinks(name); err == nil {
		if top, err := filepath.EvalSymlinks(m.top); err == nil {
			name = filepath.Join(m.top, relative(top, target))
		}
	}
	return !filepath.IsLocal(relative(m.top, name)) || m.ignored(name)
}

// grep searches the files of the repository that git does not ignore for fixed strings.
func (m *module) grep(patterns []string, flags ...string) []string {
	patterns = slices.DeleteFunc(slices.Clone(patterns), func(p string) bool { return p == "" })
	if len(patterns) == 0 {
		return nil
	}
	args := slices.Concat([]string{"grep", "--untracked", "--no-color", "--no-line-number", "--no-column", "-I", "-h", "-F", "-f", "-"}, flags, []string{"--", ":/"})
	cmd := exec.CommandContext(m.ctx, "git", args...)
	cmd.Dir, cmd.Stdin = m.root, strings.NewReader(strings.Join(patterns, "\n"))
	out, _ := cmd.Output() // without a match, or after an error, everything counts as private
	return strings.Split(string(out), "\n")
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
	ignored, _ := m.run(m.root, "git", "ls-files", "--others", "--ignored", "--exclude-standard", "--directory", "--", name)
	found := ignored != "" || m.isPrivate(name)
	_ = filepath.WalkDir(name, func(below string, entry fs.DirEntry, err error) error { // what cannot be read is not copied
		found = found || err == nil && entry.Type()&fs.ModeSymlink != 0 && m.isPrivate(below)
		return nil
	})
	return found
}

// isTracked reports whether git tracks a file.
func (m *module) isTracked(name string) bool {
	_, err := m.run(m.root, "git", "ls-files", "--error-unmatch", "--", name)
	return err == nil
}
