// Command houserules is the style of the repository as a test. It reads every
// committed Go file, go.mod, go.sum, go.work and text file, prints what breaks a
// rule as file:line: rule: what to do instead, and exits with 1 if there is any.
// Run with -rules for the list of rules.
//
// The rules about determinism are those of module detvet.
package main

import (
	"flag"
	"fmt"
	"os"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

func main() {
	list := flag.Bool("rules", false, "list the rules and exit")
	flag.Parse()
	if *list {
		for _, r := range rules {
			fmt.Printf("%-14s %s\n", r.name, r.about)
		}
		return
	}
	w, err := workspace.Open(".")
	if err != nil {
		fail(err)
	}
	findings, err := check(w)
	for _, f := range findings {
		fmt.Println(f)
	}
	if err != nil {
		fail(err)
	}
	if len(findings) > 0 {
		fmt.Printf("houserules: %d findings\n", len(findings))
		os.Exit(1)
	}
	fmt.Println("houserules: no findings")
}

func fail(err error) {
	fmt.Fprintln(os.Stderr, "houserules:", err)
	os.Exit(2)
}

// check runs every rule over the workspace.
func check(w *workspace.Workspace) ([]finding, error) {
	files, err := w.Files()
	if err != nil {
		return nil, err
	}
	r := &report{}
	tree, err := parseTree(w, files, r)
	if err != nil {
		return nil, err
	}
	checkModules(w, files, r)
	checkText(w, files, r)
	for _, f := range tree {
		checkImports(f, r)
		checkLayers(f, r)
		checkKinds(f, r)
		checkSize(f, r)
	}
	return r.sorted(), nil
}
