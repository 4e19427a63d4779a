// Command released finds published bugs in the released versions that have them. For each it
// runs the test of a harness with two versions of a module, from a go.mod in a temporary
// folder: the one with the bug must fail, and the one with the fix must pass. If that has other
// bugs, it must not show this one, and a later release must pass.
//
//	released                    every bug
//	released buntdb-torn-tail   this one
//	released -list              their names
//	released -docs              their tables for the docs
package main

import (
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

func main() {
	r := runner{passed: map[string]bool{}, searched: map[string]*commandSearch{}}
	list := flag.Bool("list", false, "list the bugs")
	docs := flag.Bool("docs", false, "print the tables for the docs")
	flag.IntVar(&r.find, "find", 2000, "run so many seeds at most to find a bug; 0 runs none")
	flag.IntVar(&r.pass, "pass", 200, "run so many seeds of the fixed releases; 0 runs none")
	flag.DurationVar(&r.shrink, "shrink", 0, "shrink a failure for so long")
	flag.Parse()
	switch {
	case *list:
		for _, b := range bugs {
			fmt.Println(b.Name)
		}
		return
	case *docs:
		fmt.Printf("docs/found-bugs.md:\n\n%s\nREADME.md:\n\n%s", table(), headlines())
		return
	}
	workspace.Main("released", func(w *workspace.Workspace, temp string) error {
		r.workspace, r.dir = w, temp
		return run(&r, flag.Args())
	})
}

func run(r *runner, names []string) error {
	for _, name := range names {
		if !slices.ContainsFunc(bugs, func(b bug) bool { return b.Name == name }) {
			return fmt.Errorf("no bug is called %q; -list names them", name)
		}
	}
	var err error
	if r.faultline, err = buildCommand(r.workspace, r.dir); err != nil {
		return err
	}
	r.wanted = slices.DeleteFunc(slices.Clone(bugs), func(b bug) bool { return len(names) > 0 && !slices.Contains(names, b.Name) })
	failed := 0
	for _, b := range r.wanted {
		start := time.Now()
		result, err := r.prove(b)
		if err != nil {
			failed++
			result = "FAIL: " + err.Error()
		}
		fmt.Printf("%-28s %5.0fs  %s\n", b.Name, time.Since(start).Seconds(), result)
	}
	if failed > 0 {
		return fmt.Errorf("%d bugs are not as the table says", failed)
	}
	return nil
}

// buildCommand builds the command faultline of the workspace into dir, and returns its path.
func buildCommand(w *workspace.Workspace, dir string) (string, error) {
	path := filepath.Join(dir, "faultline")
	cmd := exec.Command("go", "build", "-o", path, "./cmd-faultline/faultline")
	cmd.Dir, cmd.Env = w.Root, w.Env()
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("the command faultline does not compile: %w\n%s", err, out)
	}
	return path, nil
}
