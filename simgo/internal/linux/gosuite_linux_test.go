//go:build amd64 || arm64

package linux_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/simgo/overlay"
)

var (
	goSuite    = flag.String("linux.gosuite", "", "run Go's own tests of these `packages` on a node, such as os,net")
	goSuiteRun = flag.String("linux.run", "^Test", "of -linux.gosuite, run only the tests whose names match this `pattern`")
)

// goCommand runs the go command and returns its standard output.
func goCommand(t *testing.T, dir string, env []string, args ...string) string {
	t.Helper()
	var stderr bytes.Buffer
	cmd := exec.Command("go", args...)
	cmd.Dir, cmd.Env, cmd.Stderr = dir, append(os.Environ(), env...), &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go %s: %v\n%s%s", args[0], err, out, &stderr)
	}
	return strings.TrimSpace(string(out))
}

// suiteOverlay is the simulated runtime, with the changes that let the standard library's tests run on nodes.
type suiteOverlay struct {
	Replace map[string]string

	t        *testing.T
	src, dir string
}

// put replaces or adds a file below GOROOT/src.
func (o *suiteOverlay) put(name, text string) {
	file := filepath.Join(o.dir, strings.ReplaceAll(name, "/", "_"))
	check(os.WriteFile(file, []byte(text), 0o600))
	o.Replace[filepath.Join(o.src, name)] = file
}

// edit replaces a text in a file below GOROOT/src.
func (o *suiteOverlay) edit(name, old, text string) {
	file := filepath.Join(o.src, name)
	if patched := o.Replace[file]; patched != "" {
		file = patched
	}
	source := string(must(os.ReadFile(file)))
	if !strings.Contains(source, old) {
		o.t.Fatalf("%s does not have %q", name, old)
	}
	o.put(name, strings.Replace(source, old, text, 1))
}

// writeSuiteOverlay returns the file for -overlay. It moves the simulator into the standard library,
// whose tests can import nothing else.
func writeSuiteOverlay(t *testing.T, goroot string, packages []string) string {
	o := &suiteOverlay{t: t, src: filepath.Join(goroot, "src"), dir: t.TempDir()}
	check(json.Unmarshal(must(os.ReadFile(must(overlay.Write(goroot, t.TempDir())))), o))
	const owner = "github.com/hmdsefi/"
	moved := func(file string) string {
		return strings.ReplaceAll(string(must(os.ReadFile(file))), `"`+owner, `"sim/`)
	}
	const files = `{{if not .Standard}}{{range .GoFiles}}{{$.ImportPath}}/{{.}} {{$.Dir}}/{{.}}{{"\n"}}{{end}}{{end}}`
	for entry := range strings.Lines(goCommand(t, ".", nil, "list", "-deps", "-f", files, "../../gofs", "../../gonet")) {
		if name, file, ok := strings.Cut(strings.TrimSpace(entry), " "); ok {
			o.put(strings.Replace(name, owner, "sim/", 1), moved(file))
		}
	}
	o.edit("sim/faultline/simgo/variables.go", "first != testedModule()", "true") // os and net are no programs
	o.put("testing/node.go", "package testing\n\nvar OnNode func(t *T, test func(*T))\n")
	o.edit("testing/testing.go", "t.Run(test.Name, test.F)", "t.Run(test.Name, func(t *T) { OnNode(t, test.F) })")
	o.edit("testing/testing.go", "func (t *T) Parallel() {", "func (t *T) Parallel() {}\n\nfunc (t *T) parallel() {")
	o.edit("testing/testing.go", "\treturn c.name\n", "\treturn strings.Replace(c.name, `/node`, ``, 1)\n")
	o.edit("internal/testenv/exec.go", "func() error {\n\tswitch runtime.GOOS {", "func() error {\n\treturn errors.ErrUnsupported\n\tswitch runtime.GOOS {")
	o.edit("internal/testenv/testenv.go", "var tryGoBuild = sync.OnceValue(func() error {", "var tryGoBuild = sync.OnceValue(func() error {\n\treturn errors.ErrUnsupported")
	for _, name := range packages {
		o.put(name+"/node_test.go", strings.Replace(moved("testdata/node_test.go.txt"), "PACKAGE", name, 1))
	}
	file := filepath.Join(o.dir, "overlay.json")
	check(os.WriteFile(file, must(json.Marshal(o)), 0o600))
	return file
}

// exceptions returns the tests that cannot pass on a node, of the package in a directory.
func exceptions(dir string) (names []string) {
	for entry := range strings.Lines(string(must(os.ReadFile("testdata/exceptions.txt")))) {
		fields := strings.Fields(entry)
		switch {
		case len(fields) < 2 || fields[0] != filepath.Base(dir):
		case strings.HasSuffix(fields[1], ".go"):
			for _, m := range regexp.MustCompile(`(?m)^func (Test\w+)`).FindAllSubmatch(must(os.ReadFile(filepath.Join(dir, fields[1]))), -1) {
				names = append(names, string(m[1]))
			}
		default:
			names = append(names, fields[1:]...)
		}
	}
	return names
}

// Go's own tests of os and net pass on a node, except those of testdata/exceptions.txt. Tests that
// need a child process or the internet skip themselves.
func TestGoSuite(t *testing.T) {
	if *goSuite == "" {
		t.Skip("needs -linux.gosuite")
	}
	goroot, packages := goCommand(t, ".", nil, "env", "GOROOT"), strings.Split(*goSuite, ",")
	file := writeSuiteOverlay(t, goroot, packages)
	for _, pkg := range packages {
		dir := filepath.Join(goroot, "src", pkg)
		binary := filepath.Join(t.TempDir(), pkg+".test")
		// netgo leaves out the tests that call the C library's resolver, which is the real one.
		goCommand(t, t.TempDir(), []string{"GOWORK=off", "GOFLAGS=-tags=netgo"}, "test", "-c", "-vet=off", "-ldflags=-linkmode=external", "-overlay="+file, "-o", binary, pkg)
		cmd := exec.Command(binary, "-test.short", "-test.v", "-test.timeout=10m", "-test.run="+*goSuiteRun, "-test.skip=^("+strings.Join(exceptions(dir), "|")+")$")
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		count := func(verdict string) int {
			return len(regexp.MustCompile(`(?m)^    --- `+verdict+`: \w+/node \(`).FindAll(out, -1))
		}
		t.Logf("%s: %d tests pass, %d skip themselves, %d are exceptions", pkg, count("PASS"), count("SKIP"), len(exceptions(dir)))
		for test := range strings.SplitSeq(regexp.MustCompile(`(?m)^=== RUN +\w+$`).ReplaceAllString(string(out), "\x00"), "\x00") {
			if strings.Contains(test, "--- FAIL") {
				t.Error(regexp.MustCompile(`(?m)^ *(=== \w+|--- PASS:|--- SKIP:) .*\n`).ReplaceAllString(test, ""))
			}
		}
		if err != nil || count("PASS") == 0 {
			t.Errorf("%s: %v; the output ends with\n%s", pkg, err, out[max(len(out)-3000, 0):])
		}
	}
}
