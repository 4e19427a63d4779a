//go:build linux

package deploytest

import (
	"bufio"
	"fmt"
	"io"
	"net/rpc/jsonrpc"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// debugged is an app whose failures are debugged with a real Delve.
type debugged struct {
	app
	tool string // the command faultline
}

func TestDebug(t *testing.T) {
	if !strings.Contains(os.Getenv("INSTALLED"), "dlv") {
		t.Skip("needs dlv in PATH; INSTALLED=dlv runs it")
	}
	a := copyApp(t)
	tool := a.buildTool()
	for _, test := range []struct {
		name string
		run  func(debugged)
	}{
		{"servers", debugged.servers}, {"releases", debugged.releases}, {"unit", debugged.unit}, {"existing", debugged.existing},
		{"loop", debugged.loop}, {"callbacks", debugged.callbacks}, {"dlv test", debugged.dlvTest}, {"launcher", debugged.launcher},
	} {
		t.Run(test.name, func(t *testing.T) { test.run(debugged{app{t, a.dir}, tool}) })
	}
}

// fail runs a failing test and returns its artifact.
func (d debugged) fail(command ...string) string {
	d.Helper()
	out, _ := d.command(append([]string{"PLANTED=1", "FAULTLINE_ARTIFACTS=" + d.TempDir()}, command...)...).CombinedOutput()
	found := regexp.MustCompile(`artifact: +(.+)`).FindSubmatch(out)
	if found == nil {
		d.Fatalf("%q leaves no artifact:\n%s", command, out)
	}
	return string(found[1])
}

func (d debugged) artifact(test string) string {
	d.Helper()
	return d.fail("go", "test", "-count=1", "-run=^"+test+"$", "./debugged")
}

// line returns the place of a comment in the failing tests.
func (d debugged) line(comment string) string {
	d.Helper()
	text, err := os.ReadFile(filepath.Join(d.dir, "debugged", "debugged_test.go"))
	before, _, found := strings.Cut(string(text), "// "+comment+"\n")
	if !found {
		d.Fatalf("there is no comment %q: %v", comment, err)
	}
	return fmt.Sprint("debugged_test.go:", strings.Count(before, "\n")+1)
}

// session types commands, which semicolons separate, and demands that the output has the patterns in order.
func (d debugged) session(command []string, typed string, patterns ...string) string {
	d.Helper()
	cmd := d.command(append([]string{"PLANTED=1", "TERM=dumb", "XDG_CONFIG_HOME=" + d.TempDir()}, command...)...)
	cmd.Stdin = strings.NewReader(strings.ReplaceAll(typed, "; ", "\n") + "\nquit\n")
	out, err := cmd.CombinedOutput()
	d.Logf("%q\n%s", command, out)
	if pattern := "(?s)" + strings.Join(patterns, ".*"); err != nil || !regexp.MustCompile(pattern).Match(out) {
		d.Errorf("the session ends with %v; want output that matches %s", err, pattern)
	}
	return string(out)
}

func (d debugged) debug(args ...string) []string { return append([]string{d.tool, "debug"}, args...) }

const sameRun = "this was the recorded run"

func (d debugged) servers() {
	dir, handler := d.artifact("TestServers"), d.line("handler")
	d.session(d.debug(dir), "print request; continue", "stopped at the failure", "is the same as", `\(dlv\) "n2/2"`, sameRun)
	out := d.session(d.debug("--full", "--break", handler, "--node", "n2", dir), "print request; continue; print request; continue; continue; continue",
		`"n2/0"`, `"n2/1"`, "stopped at the failure", sameRun)
	if hits := strings.Count(out, "> [Breakpoint 1]"); hits != 3 {
		d.Errorf("the breakpoint is hit %d times, and n2 serves 3 requests", hits)
	}
	d.session(d.debug("--break", d.line("first write"), dir), "next; print table[2000]; continue; print table[2000]", `\(dlv\) 1\n`, `\(dlv\) 0\n`)
	d.session(d.debug("--log", "serving n1/1", dir), "print request", "stopped at a log line of n1", `\(dlv\) "n1/1"`)
	d.session(d.debug("--event", "7", dir), "print faultline.event", "stopped at the start of the event", `\(dlv\) 7\n`)
	d.session(append([]string{"LATER=1"}, d.debug(dir)...), "continue; continue", "DIFFERS from the recorded run", "DIFFERENT from", "NOT the recorded run")
	if out := d.session(d.debug("--break", "nowhere.go:1", dir), "", "not found"); strings.Contains(out, "=== RUN") {
		d.Error("the test starts without its breakpoint")
	}
	d.session(d.debug("--break", "nowhere.go:1", "--break", handler, dir), "continue", "not found", "could not be set", `> \[Breakpoint \d\]`)
	d.attach(d.debug("--listen", "0", dir))
}

// attach does what an IDE does.
func (d debugged) attach(command []string) {
	cmd := d.command(append([]string{"PLANTED=1"}, command...)...)
	stdout, err := cmd.StdoutPipe()
	d.check(err)
	d.check(cmd.Start())
	first, _ := bufio.NewReader(stdout).ReadString('\n') // the address is checked
	go func() { _, _ = io.Copy(io.Discard, stdout) }()
	port, ok := strings.CutPrefix(strings.TrimSpace(first), "API server listening at: 127.0.0.1:")
	if !ok {
		d.Fatalf("it does not listen on the loopback interface: %q, %v", first, cmd.Process.Signal(os.Interrupt))
	}
	client, err := jsonrpc.Dial("tcp", "127.0.0.1:"+port)
	d.check(err)
	type object = map[string]any
	var result struct{ Variable struct{ Value string } }
	d.check(client.Call("RPCServer.CreateBreakpoint", object{"LocExpr": d.line("handler"), "Breakpoint": object{"Cond": `faultline.node == "n2"`}}, new(any)))
	d.check(client.Call("RPCServer.Command", object{"name": "continue"}, new(any)))
	d.check(client.Call("RPCServer.Eval", object{"Scope": object{"GoroutineID": -1}, "Expr": "request"}, &result))
	if result.Variable.Value != "n2/0" {
		d.Errorf("the variable request is %q", result.Variable.Value)
	}
	d.check(client.Close())
	d.check(cmd.Wait())
}

func (d debugged) check(err error) {
	d.Helper()
	if err != nil {
		d.Fatal(err)
	}
}

// Each release has its own type Item, and the same line in both.
func (d debugged) releases() {
	dir := d.artifact("TestReleases")
	source := filepath.Join(d.dir, "cmd/app/main.go:59")
	d.session(d.debug("--break", source, "--node", "new", dir), "print item; continue; mine; continue",
		"Field1093", `Name: "item"`, "stopped at the failure: panic", `=>\s+\d+:\s+panic\("both`, sameRun)
	d.session(d.debug("--break", "app/cmd/app.describe", "--node", "old", dir), "next; next; next; print item", "Field1001", `Name: "item"`)
}

func (d debugged) unit() {
	out := d.session(d.debug("--break", d.line("body"), d.artifact("TestUnit")), "continue; mine; print sum; continue", "the sum is 42", `\(dlv\) 42`, sameRun)
	if hits := strings.Count(out, "> [Breakpoint 1]"); hits != 1 {
		d.Errorf("the body runs %d times", hits)
	}
	d.session(d.debug(d.artifact("TestDeferred")), "continue", "app/debugged stays optimized", "time has passed", sameRun)
	if out := d.session(d.debug(d.artifact("TestCanceled")), "continue", "time has passed", sameRun); strings.Contains(out, "stays optimized") {
		d.Errorf("a stall in a deferred cancel keeps the package optimized:\n%s", out)
	}
}

func (d debugged) existing() {
	d.session(d.debug(d.fail(d.tool, "test", "./same")), "print planted; continue", "it is planted", `\(dlv\) "1"`, sameRun)
}

func (d debugged) loop() {
	d.session(d.debug(d.artifact("TestLoop")), "", "which does not end", "Switched from", d.line("loop"))
}

func (d debugged) callbacks() {
	dir := d.artifact("TestCallbacks")
	d.session(d.debug(dir), "next; print ticks; continue; continue", "about to fail", `\(dlv\) 60`, "stopped at the failure", sameRun)
	d.session(d.debug("--break", d.line("callback")+" if *c.ticks%20 == 3", "--node", "n2", dir), "print c.node.Node.name; print *c.ticks%20", `"n2"`, `\(dlv\) 3\n`)
}

func (d debugged) dlvTest() {
	dlv := []string{"dlv", "test", "--allow-non-terminal-interactive", "--output", filepath.Join(d.TempDir(), "test"), "./debugged", "--"}
	out := d.session(append(dlv, "-test.run=TestServers"), "continue", "breakpoints would never be hit", "faultline debug DIR")
	if strings.Contains(out, "building") {
		d.Error("the test builds another binary")
	}

	// One event stands at breakpoints for three times its timeout.
	d.write("debugged/wait.star", `def main():
    end = time.now() + 150 * time.millisecond
    for _ in range(1 << 30): # Starlark cannot sleep
        if time.now() > end:
            return
`)
	wait := "; continue; source " + filepath.Join(d.dir, "debugged", "wait.star")
	out = d.session(append(dlv, "-test.run=TestCallbacks"), "break "+d.line("callback")+` if faultline.node == "n2"`+strings.Repeat(wait, 20)+"; clearall; continue",
		"total:20", `invariant "few ticks" failed`)
	if strings.Contains(out, "has not ended") || strings.Contains(out, "Command failed") {
		d.Error("the watchdog has fired, or Delve has not waited")
	}
}

func (d debugged) launcher() {
	if exec.Command("docker", "info").Run() != nil {
		d.Skip("needs a Docker Engine")
	}
	dir, launched := d.artifact("TestServers"), []string{"FAULTLINE_LAUNCHER=container"}
	d.session(append(launched, d.debug(dir)...), "print request; continue; restart; continue", "for Linux", `\(dlv\) "n2/2"`, sameRun, "stopped at the failure")
	d.attach(append(launched, d.debug("--listen", "0", dir)...))
}
