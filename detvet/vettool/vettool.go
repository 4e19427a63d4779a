// Package vettool runs detvet through go vet, which knows how packages are built, keeps
// results in its cache, and applies fixes.
//
// The program that calls [Run] is at the same time the tool that go vet starts for each
// package, so its main function must begin with [Serve].
package vettool

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis/unitchecker"

	"github.com/hmdsefi/faultline/detvet"
)

// Serve checks one package and exits if go vet started the process as its tool.
func Serve() {
	args := os.Args[1:]
	switch {
	case !isTool(args):
	case args[0] == "-V=full":
		if err := printVersion(os.Stdout); err != nil {
			_, _ = fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	default:
		unitchecker.Main(detvet.Analyzer)
	}
}

// printVersion tells the go command which version of the tool this is, so that it knows when
// results in its cache are out of date. Package unitchecker gives the path as the name of the
// tool, which the go command cannot read if it has a space.
func printVersion(out io.Writer) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	file, err := os.Open(self)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	hash := sha256.New()
	if _, err := io.Copy(hash, file); err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "detvet version devel buildID=%x\n", hash.Sum(nil))
	return err
}

// isTool recognizes the arguments with which go vet starts a tool.
func isTool(args []string) bool {
	switch {
	case len(args) == 0:
		return false
	case len(args) == 1 && (args[0] == "-V=full" || args[0] == "-flags"):
		return true
	}
	return strings.HasSuffix(args[len(args)-1], ".cfg") && (len(args) == 1 || strings.HasPrefix(args[0], "-"))
}

// Config says what is checked, and what becomes of the findings.
type Config struct {
	Packages []string // as for go vet; empty means the package in the working directory
	Settings detvet.Settings
	Format   Format
	Fix      bool      // apply the fixes first, and print what is left
	Diff     bool      // print the fixes as a patch, and nothing else
	Out      io.Writer // findings
	Err      io.Writer // what go vet says, such as that a package does not compile
}

// Format is how findings are printed.
type Format string

// The formats of findings.
const (
	Text  Format = "text"  // file:line:column: rule: message
	JSON  Format = "json"  // a list of [Finding]
	SARIF Format = "sarif" // SARIF 2.1.0, for code scanning
)

// Run checks packages, prints the findings, and returns their number. The error says why
// a package could not be checked.
func Run(ctx context.Context, c Config) (findings int, err error) {
	if _, err := c.Settings.Chosen(); err != nil {
		return 0, err
	}
	if !slices.Contains([]Format{"", Text, JSON, SARIF}, c.Format) {
		return 0, fmt.Errorf("%q is no format: use text, json or sarif", c.Format)
	}
	if c.Diff {
		var patch strings.Builder
		err := c.vet(ctx, &patch, "-fix", "-diff")
		if patch.Len() == 0 {
			return 0, err
		}
		_, err = io.WriteString(c.Out, patch.String()) // go vet exits with an error because there is one
		return strings.Count(patch.String(), "\n@@ "), err
	}
	if c.Fix {
		if err := c.vet(ctx, c.Out, "-fix"); err != nil {
			return 0, err
		}
	}
	var out strings.Builder
	if err := c.vet(ctx, &out, "-json"); err != nil {
		return 0, err
	}
	found, err := read(out.String())
	if err != nil {
		return 0, err
	}
	return len(found), c.print(found)
}

// vet runs go vet with this program as its tool.
func (c Config) vet(ctx context.Context, out io.Writer, flags ...string) error {
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("this program does not find itself, which go vet needs: %w", err)
	}
	args := append([]string{"vet", "-vettool=" + self}, flags...)
	if c.Settings.Sim {
		args = append(args, "-detvet.sim")
	}
	if len(c.Settings.Rules) > 0 {
		args = append(args, "-detvet.rules="+strings.Join(c.Settings.Rules, ","))
	}
	cmd := exec.CommandContext(ctx, "go", append(args, c.Packages...)...)
	cmd.Stdout, cmd.Stderr = out, c.Err
	err = cmd.Run()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		return errors.New("go vet could not check all packages")
	}
	return err
}
