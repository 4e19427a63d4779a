package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// init makes the linker a program for go build -toolexec: the go command starts it with
// the path of a tool and the tool's arguments. It runs the tool, but links itself.
func init() {
	if len(os.Args) < 2 || !filepath.IsAbs(os.Args[1]) {
		return
	}
	tool := filepath.Base(os.Args[1])
	if tool == "link" {
		os.Args = os.Args[1:]
		return
	}
	if log := os.Getenv("SIMGO_BUILD_LOG"); log != "" && (tool == "compile" || tool == "cover") {
		logStep(log)
	}
	if tool == "compile" {
		rewriteSources(os.Args[1:])
	}
	err := syscall.Exec(os.Args[1], os.Args[1:], os.Environ())
	fmt.Fprintf(os.Stderr, "cannot run %s: %v\n", os.Args[1], err)
	os.Exit(2)
}

// logStep adds a line to the log for a package that is compiled: when the last of its
// source files was changed, in nanoseconds, and which one it is.
func logStep(log string) {
	if os.Args[len(os.Args)-1] == "-V=full" {
		return
	}
	made := []string{filepath.Dir(log)} // where files are that the user has not written
	for i, arg := range os.Args[:len(os.Args)-1] {
		if arg == "-o" || arg == "-outfilelist" {
			made = append(made, filepath.Dir(os.Args[i+1]))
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
		if strings.HasPrefix(file, dir+string(filepath.Separator)) {
			return true
		}
	}
	return false
}
