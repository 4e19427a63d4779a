package testbinary

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/internal/protocol"
)

// go test reuses a result until the test binary changes, or a file or an environment variable that
// the test has read. It does not see what a child process reads. So the child lists its inputs in
// a file, and the parent reads them too.

// InputsVariable names the environment variable for a file to which a binary with the simulated
// runtime appends what it reads. See [InputFiles].
const InputsVariable = "SIMGO_INPUTS"

// inputsDescriptor tells the patched standard library where to list inputs.
//
//go:linkname inputsDescriptor internal/testlog.simInputs
var inputsDescriptor uintptr //faultline:allow package-var there is one list in a process

// inputs is the list of this process, or nil. Simulated programs do not see the variable.
var inputs = func() *os.File { //faultline:allow package-var there is one list in a process
	name := takeVariable(InputsVariable)
	if name == "" {
		return nil
	}
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		panic(fmt.Sprintf("faultline: %s: %v", InputsVariable, err))
	}
	inputsDescriptor = f.Fd()
	return f
}()

// ownInputs is the list of a simulated binary that nobody has given one, or nil. It has no name.
var ownInputs atomic.Pointer[os.File] //faultline:allow package-var there is one list in a process

// listOwnInputs starts a list for [VariablesRead], unless there is one.
var listOwnInputs = sync.OnceFunc(func() {
	if inputs != nil {
		return
	}
	if f, err := os.CreateTemp("", "faultline-inputs-"); err == nil {
		_ = os.Remove(f.Name())
		inputsDescriptor = f.Fd()
		ownInputs.Store(f)
	}
})

// inputsEnv returns the variable with which another process adds to the list of this one.
func inputsEnv() []string {
	if inputs == nil {
		return nil
	}
	return []string{InputsVariable + "=" + inputs.Name()}
}

// Input is something that a process has read.
type Input struct {
	Op   InputOp
	Name string // of a variable, or the absolute path of a file
}

// InputOp says how an input was read. Any other value says that the list is incomplete.
type InputOp string

// The ways to read an input.
const (
	GetVariable   InputOp = "getenv"
	MissVariable  InputOp = "missing" // a simulated program has asked for a variable that it lacks
	ListVariables InputOp = "environ"
	OpenFile      InputOp = "open"
	StatFile      InputOp = "stat"
)

// ReadInputs reads a list of [InputsVariable], and returns each input once. The file can repeat an entry. A caller that
// looks up each variable adds to the file, so it would double those repeats each time.
func ReadInputs(file string) (list []Input, err error) {
	text, err := os.ReadFile(file)
	isListed := map[string]bool{}
	for entry := range strings.SplitSeq(string(text), "\x00") {
		if op, name, ok := strings.Cut(entry, " "); ok && !isListed[entry] {
			list, isListed[entry] = append(list, Input{InputOp(op), name}), true
		}
	}
	return list, err
}

// appendTestLog adds to a list the files in a log of -test.testlogfile. Some reads of real files are only in that log,
// such as those through an [os.Root].
func appendTestLog(list, log string) error {
	text, _ := os.ReadFile(log) // there is none if TestMain has run no tests
	var entries strings.Builder
	dir := startDir
	for line := range strings.SplitSeq(string(text), "\n") {
		op, name, _ := strings.Cut(line, " ")
		if !filepath.IsAbs(name) {
			name = dir + "/" + name
		}
		switch InputOp(op) {
		case "chdir":
			dir = name
		case OpenFile, StatFile:
			entries.WriteString(op + " " + name + "\x00")
		default:
		}
	}
	f, err := os.OpenFile(list, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteString(entries.String())
	return errors.Join(err, f.Close())
}

// InputFiles returns the absolute paths that a list of [InputsVariable] says were opened, sorted.
func InputFiles(file string) (names []string, err error) {
	list, err := ReadInputs(file)
	for _, in := range list {
		if in.Op == OpenFile {
			names = append(names, in.Name)
		}
	}
	slices.Sort(names)
	return names, err
}

// commonVariable matches variables that the standard library and faultline read, and that do not decide a run.
var commonVariable = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(?i:GO[A-Z0-9]+|(FAULTLINE|SIMGO_|XDG_|LC_|SSL_CERT_)\w*|\w+_PROXY|HOME|PATH|PWD|TMPDIR|USER|LANG|TERM|TZ|ZONEINFO|CC)$`)
})

// VariablesRead returns the sorted names of the environment variables that are set, and that the test or
// its programs have read. Only a binary with the simulated runtime knows them.
func VariablesRead() []string { return variablesOf(GetVariable) }

// VariablesMissed is like [VariablesRead] for the variables that a program has asked for and has not got.
func VariablesMissed() []string { return variablesOf(MissVariable) }

func variablesOf(op InputOp) (names []string) {
	list, _ := ReadInputs(listOfProcess()) // the names are only a hint
	for _, in := range list {
		if in.Op == op && !commonVariable().MatchString(in.Name) && os.Getenv(in.Name) != "" {
			names = append(names, in.Name)
		}
	}
	if s := protocol.CurrentSuite(); s != nil && len(s.With) > 0 { // that flag sets them again
		names = slices.DeleteFunc(names, func(name string) bool { return name == "PGHOST" || name == "PGPORT" })
	}
	slices.Sort(names)
	return names
}

// FilesRead returns the sorted paths of the real files that the test or its programs have opened. Only a
// binary with the simulated runtime knows them.
func FilesRead() []string {
	names, _ := InputFiles(listOfProcess()) // another binary has no list
	return names
}

// listOfProcess returns the path of the list of this process, or "".
func listOfProcess() string {
	if f := cmp.Or(inputs, ownInputs.Load()); f != nil {
		return fmt.Sprint("/proc/self/fd/", f.Fd())
	}
	return ""
}

// followInputs returns the environment for a child process, and a function to call after the child
// has ended. That function tells go test what the child has read.
func followInputs() (env []string, done func()) {
	if flagValue("testlogfile") == "" && inputs != nil { // go test will not keep the result
		return inputsEnv(), func() {}
	}
	if UsesLauncher() { // nor that of a launched test
		return nil, doNotCacheResult
	}
	f, err := os.CreateTemp("", "faultline-inputs-")
	if err != nil {
		return nil, doNotCacheResult
	}
	_ = f.Close() // nothing was written
	return []string{InputsVariable + "=" + f.Name()}, func() {
		list, err := ReadInputs(f.Name())
		if err != nil {
			doNotCacheResult()
		}
		_ = os.Remove(f.Name())
		for _, in := range list {
			in.repeat()
		}
	}
}

// repeat reads an input again, which package testing logs for the go command.
func (in Input) repeat() {
	switch in.Op {
	case GetVariable, MissVariable:
		_ = os.Getenv(in.Name)
	case ListVariables, "unknown": // any new variable could matter, or anything else
		doNotCacheResult()
	default:
		info, err := os.Stat(in.Name)
		if in.Op != OpenFile || err != nil || !info.Mode().IsRegular() && !info.IsDir() {
			return
		}
		if f, err := os.Open(in.Name); err == nil {
			_ = f.Close()
		}
	}
}

// doNotCacheResult keeps go test from reusing the result of this process. The go command keeps no
// result without the log of what the test has read.
func doNotCacheResult() {
	if log := flagValue("testlogfile"); log != "" {
		_ = os.Remove(log)
	}
	if inputs != nil { // for the parent
		_, _ = inputs.WriteString("unknown \x00")
	}
}
