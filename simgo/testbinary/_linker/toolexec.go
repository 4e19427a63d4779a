package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
)

// init makes the linker a program for go build -toolexec: the go command starts it with
// the path of a tool and the tool's arguments. It runs the tool, but links itself.
func init() {
	if len(os.Args) < 2 || !filepath.IsAbs(os.Args[1]) {
		return
	}
	tool := strings.TrimSuffix(filepath.Base(os.Args[1]), ".exe")
	logTool(tool)
	if tool == "link" {
		os.Args = os.Args[1:]
		recordLink()
		return
	}
	if log := os.Getenv("SIMGO_BUILD_LOG"); log != "" && (tool == "compile" || tool == "cover") {
		logStep(log)
	}
	if tool == "compile" {
		os.Args = append(os.Args[:1:1], rewriteFlags(os.Args[1:])...)
		rewriteSources(os.Args[1:])
		relaxGC()
	}
	cmd := exec.Command(os.Args[1], os.Args[2:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = os.Stdin, os.Stdout, os.Stderr
	if runtime.GOOS != "windows" {
		_ = syscall.Exec(cmd.Path, cmd.Args, os.Environ()) // it returns only an error, which Run reports too
	}
	if err := cmd.Run(); cmd.ProcessState == nil {
		fmt.Fprintf(os.Stderr, "cannot run %s: %v\n", os.Args[1], err)
		os.Exit(2)
	}
	os.Exit(cmd.ProcessState.ExitCode())
}

// relaxGC lets the compiler collect garbage less often for the standard library and for faultline, which are most of a
// first build. A package of the user may need too much memory for that.
func relaxGC() {
	isOurs := strings.HasPrefix(os.Getenv("TOOLEXEC_IMPORTPATH"), "github.com/hmdsefi/faultline/")
	if os.Getenv("GOGC") == "" && (isOurs || slices.Contains(os.Args, "-std")) {
		exitOn(os.Setenv("GOGC", "400"))
	}
}

// recordLink writes how the go command links a test with commands. See linkRecord in package testbinary.
func recordLink() {
	plan, i := os.Getenv("SIMGO_COMMANDS"), slices.Index(os.Args, "-importcfg")
	if plan == "" || i < 0 {
		return
	}
	var env []string
	for _, name := range []string{"GOROOT", "GOOS", "GOARCH", "GOAMD64", "GOARM64", "GOEXPERIMENT", "GOFIPS140", "GO_EXTLINK_ENABLED"} {
		env = append(env, name+"="+os.Getenv(name))
	}
	imports, err := os.ReadFile(os.Args[i+1])
	exitOn(err)
	text, err := json.Marshal(map[string]any{"Args": os.Args, "Env": env, "Imports": imports})
	exitOn(err)
	exitOn(os.WriteFile(plan+".link", text, 0o600))
}

// logTool notes that a tool begins to work on a package. See currentStep in package testbinary.
func logTool(tool string) {
	log, pkg := os.Getenv("SIMGO_BUILD_LOG"), os.Getenv("TOOLEXEC_IMPORTPATH")
	if log == "" || pkg == "" {
		return
	}
	if f, err := os.OpenFile(log+".tools", os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600); err == nil {
		fmt.Fprintln(f, tool, pkg)
		f.Close()
	}
}

// logStep adds a line to the log for a package that is compiled: when the last of its
// source files was changed, in nanoseconds, and which one it is.
func logStep(log string) {
	if os.Args[len(os.Args)-1] == "-V=full" {
		return
	}
	made := []string{filepath.Dir(log), os.Getenv("SIMGO_OVERLAY")} // where files are that the user has not written
	for i, arg := range os.Args[:len(os.Args)-1] {
		if arg == "-o" || arg == "-outfilelist" {
			made = append(made, filepath.Dir(filepath.Dir(os.Args[i+1]))) // the go command has a directory for each action there
		}
	}
	var newest int64
	var name string
	for _, arg := range os.Args {
		if !strings.HasSuffix(arg, ".go") || isBelow(arg, made) {
			continue
		}
		if info, err := os.Stat(arg); err == nil && info.ModTime().UnixNano() > newest {
			newest, name = info.ModTime().UnixNano(), arg
		}
	}
	if abs, err := filepath.Abs(name); err == nil {
		name = abs
	}
	f, err := os.OpenFile(log, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return
	}
	fmt.Fprintf(f, "%d %s\n", newest, name)
	f.Close()
}

// isBelow reports whether a file is in one of the directories or below it.
func isBelow(file string, dirs []string) bool {
	for _, dir := range dirs {
		if dir != "" && strings.HasPrefix(file, dir+string(filepath.Separator)) {
			return true
		}
	}
	return false
}
