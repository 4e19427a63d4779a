// Command mkoverlay writes the overlay for a Go toolchain and prints the path of the
// file for the -overlay flag:
//
//	go test -overlay "$(go run ./simgo/overlay/mkoverlay -o /tmp/overlay)" ./store
//
// If the patches do not fit the toolchain, it lists every misfit, of the linker too.
package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"github.com/hmdsefi/faultline/simgo/overlay"
)

func main() {
	dir := flag.String("o", "", "write the patched files to this `directory`")
	goroot := flag.String("goroot", "", "patch the toolchain in this `directory` (default: that of the go command in PATH)")
	flag.Parse()
	if err := run(*dir, *goroot); err != nil {
		fmt.Fprintln(os.Stderr, "mkoverlay:", err)
		os.Exit(1)
	}
}

func run(dir, goroot string) error {
	if dir == "" {
		return fmt.Errorf("no directory to write to; name one with -o")
	}
	if goroot == "" {
		out, err := exec.Command("go", "env", "GOROOT").Output()
		if err != nil {
			return fmt.Errorf("cannot ask the go command for its GOROOT: %w; name a toolchain with -goroot", err)
		}
		goroot = strings.TrimSpace(string(out))
	}
	file, err := overlay.Write(goroot, dir)
	if err != nil {
		return err
	}
	fmt.Println(file)
	return nil
}
