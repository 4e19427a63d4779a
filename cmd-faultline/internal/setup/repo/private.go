package repo

import (
	"cmp"
	"errors"
	"io/fs"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/textfile"
)

// The test is meant to be committed, so it must not have a value that only the user's machine knows. That is
// decided when a file is read: [Module.ReadPublic] refuses a private file, and after [Module.ReadAny] has read one,
// [Module.Conceal] lets through only the words that the repository has.

// ErrPrivate says that the test must not quote a file.
var ErrPrivate = errors.New("the file is not a part of the repository")

// ReadPublic returns the content of a file that the test may quote. For another file it returns ErrPrivate.
func (m *Module) ReadPublic(name string) ([]byte, error) {
	if Exists(name) && m.IsPrivate(name) {
		return nil, ErrPrivate
	}
	text, err := textfile.ReadBytes(name, textfile.MaxList)
	if err == nil {
		m.Disguise.publicFiles.Store(name, true)
	}
	return text, err
}

// ReadAny returns the content of a file that the deployment cannot do without, and whether the file is private.
func (m *Module) ReadAny(name string) (text []byte, isPrivate bool, err error) {
	if text, err = m.ReadPublic(name); !errors.Is(err, ErrPrivate) {
		return text, false, err
	}
	if text, err = textfile.ReadBytes(name, textfile.MaxList); err != nil {
		return nil, false, err
	}
	m.Disguise.AddPrivate(string(text))
	return text, true, nil
}

// Conceal returns what the test gets for the value of a setting. It works on the results of dry runs, so it does
// not matter through which variables and scripts a private value has passed.
func (m *Module) Conceal(name, value string) string {
	d := m.Disguise
	if d.private == nil || value == "" {
		return value
	}
	d.Learn(m, []Variable{{name, value}})
	if !d.mayBePrivate(value) {
		return value
	}
	return d.Value(name, value)
}

// ConcealAll conceals the values of a setting that is a list.
func (m *Module) ConcealAll(name string, values []string) (concealed []string) {
	for _, value := range values {
		concealed = append(concealed, m.Conceal(name, value))
	}
	return concealed
}

// ConcealAssignments conceals the values in a list of NAME=value.
func (m *Module) ConcealAssignments(list []string) (concealed []string) {
	for _, assignment := range list {
		name, value, _ := strings.Cut(assignment, "=")
		concealed = append(concealed, name+"="+m.Conceal(name, value))
	}
	return concealed
}

// flagName matches an argument that is only the name of a flag. After a single dash, a value can follow the first
// letter, as in -pSECRET.
var flagName = regexp.MustCompile(`^(--[A-Za-z][\w.-]*|-[A-Za-z])$`)

// ConcealArgs conceals the arguments of a node's program. A flag tells whether its value is a password.
func (m *Module) ConcealArgs(node string, args []string) (concealed []string) {
	line := "the command of " + node
	secret := "" // the setting of the next argument, if that is a password
	for _, arg := range args {
		if !IsFlag(arg) {
			concealed = append(concealed, m.Conceal(cmp.Or(secret, line), arg))
			secret = ""
			continue
		}
		name, value, hasValue := strings.Cut(arg, "=")
		shown, setting := name, name
		if secret != "" || !flagName.MatchString(name) { // a password can begin with dashes
			shown = m.Conceal(line, name)
		}
		if shown != name { // notes name the setting
			setting = line
			if SecretName.MatchString(name) {
				setting = node + "'s password"
			}
		}
		secret = ""
		if hasValue {
			shown += "=" + m.Conceal(setting, value)
		} else if SecretName.MatchString(name) {
			secret = setting
		}
		concealed = append(concealed, shown)
	}
	return concealed
}

var programPath = regexp.MustCompile(`^[\w./][\w./-]*$`)

// Quote returns the beginning of a command line for a note. It hides the arguments that may come from a private
// file, because notes reach the logs of CI jobs.
func (m *Module) Quote(args ...string) string {
	d := m.Disguise
	if d.private == nil {
		return Summary(args)
	}
	d.quoting.Lock()
	defer d.quoting.Unlock()
	line := strings.Join(args, " ")
	d.Learn(m, []Variable{{"a command line", line}})
	fields := strings.Fields(line)
	for i, field := range fields {
		isName := i == 0 && (programPath.MatchString(field) || flagName.MatchString(field))
		if !isName && slices.ContainsFunc(word.FindAllString(field, -1), d.mayBePrivate) {
			fields[i] = "***"
		}
	}
	return Summary(fields)
}

// HasGit reports whether a directory is in a git repository.
func (m *Module) HasGit(dir string) bool {
	_, err := m.Run(dir, "git", "rev-parse", "--git-dir")
	return err == nil
}

// Ignored reports whether git ignores a path.
func (m *Module) Ignored(name string) bool {
	isIgnored, _ := m.checkIgnore(name)
	return isIgnored
}

// checkIgnore asks git about a path. Git answers for a path in a submodule only if it runs in that submodule.
func (m *Module) checkIgnore(name string) (isIgnored bool, err error) {
	for _, dir := range []string{m.Root, filepath.Dir(filepath.Clean(name))} {
		if _, err = m.Run(dir, "git", "check-ignore", "--quiet", "--", name); err == nil {
			return true, nil
		}
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == 1 {
		return false, nil
	}
	return false, err
}

// IsPrivate reports whether a file is outside the repository, or git ignores it, or git cannot tell. A symbolic link
// is private if its target is. Outside of a git repository, see [Module.isPrivateWithoutGit].
func (m *Module) IsPrivate(name string) bool {
	top := m.Top // a compose file can move it above the repository
	up, err := m.Run(m.Root, "git", "rev-parse", "--show-cdup")
	hasGit := err == nil
	if hasGit {
		top = filepath.Join(m.Root, up)
	}
	if target, err := filepath.EvalSymlinks(name); err == nil {
		if realTop, err := filepath.EvalSymlinks(top); err == nil {
			name = filepath.Join(top, Relative(realTop, target))
		}
	}
	if !filepath.IsLocal(Relative(top, name)) {
		return true
	}
	if name == top {
		return false
	}
	if !hasGit {
		return m.isPrivateWithoutGit(name)
	}
	isIgnored, err := m.checkIgnore(name)
	return isIgnored || err != nil
}

// Grep searches for fixed strings in the files that git tracks, and in the public files of the deployment. Any other
// file may be a copy of a private file, such as an editor's backup.
// Outside of a git repository, the Go files stand for the tracked files.
func (m *Module) Grep(patterns []string, flags ...string) (lines []string) {
	patterns = slices.DeleteFunc(slices.Clone(patterns), func(p string) bool { return p == "" })
	if len(patterns) == 0 {
		return nil
	}
	dir, source, sourceScope, publicScope := m.Root, ":/", "--recurse-submodules", "--untracked"
	if !m.HasGit(m.Root) {
		dir, source, sourceScope, publicScope = m.Top, "*.go", "--no-index", "--no-index"
		flags = append(slices.Clip(flags), "--exclude-standard")
	}
	search := func(scope string, paths ...string) {
		args := strings.Fields("grep --no-color --no-line-number --no-column -I -h -F -f -")
		cmd := exec.CommandContext(m.Context, "git", slices.Concat(args, flags, []string{scope, "--"}, paths)...)
		cmd.Dir, cmd.Stdin = dir, strings.NewReader(strings.Join(patterns, "\n"))
		out, _ := cmd.Output() // without a match, or after an error, everything counts as private
		lines = append(lines, strings.Split(string(out), "\n")...)
	}
	search(sourceScope, source)
	var paths []string
	for name := range m.Disguise.publicFiles.Range {
		paths = append(paths, ":(literal)"+Relative(dir, name.(string)))
	}
	if paths != nil {
		search(publicScope, paths...)
	}
	return lines
}

// HasPrivate reports whether a file or directory is private, or has a private file below it.
func (m *Module) HasPrivate(name string) bool {
	git, hasGit := m.gitIn, m.HasGit(m.Root)
	if !hasGit {
		git = m.gitAsIfInitialized
	}
	hasIgnored := func(dir string) bool {
		ignored, _ := git(dir, "ls-files", "--others", "--ignored", "--exclude-standard", "--directory")
		return ignored != ""
	}
	found := m.IsPrivate(name) || IsDir(name) && hasIgnored(name)
	_ = filepath.WalkDir(name, func(below string, entry fs.DirEntry, err error) error {
		switch {
		case found || err != nil: // what cannot be read is not copied
		case entry.Name() == ".git": // of a submodule
			found = hasIgnored(filepath.Dir(below))
		case entry.Type()&fs.ModeSymlink != 0, !hasGit && isEnvFile(below):
			found = m.IsPrivate(below)
		}
		return nil
	})
	return found
}

func (m *Module) gitIn(dir string, args ...string) (string, error) { return m.Run(dir, "git", args...) }

// IsTracked reports whether git tracks a file.
func (m *Module) IsTracked(name string) bool {
	_, err := m.Run(m.Root, "git", "ls-files", "--error-unmatch", "--", name)
	return err == nil
}

// IsFlag reports whether an argument is a flag.
func IsFlag(word string) bool { return strings.HasPrefix(word, "-") && word != "--" }

// Summary returns the beginning of a command line.
func Summary(args []string) string {
	const most = 60 // characters
	text := []rune(strings.Join(strings.Fields(strings.Join(args, " ")), " "))
	if len(text) > most {
		return string(text[:most]) + "…"
	}
	return string(text)
}
