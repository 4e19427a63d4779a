// Package sweep runs the seeds of simulation tests for as long as one likes: on all
// processors, past failures, and on from where the last sweep has ended.
package sweep

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/simgo/overlay"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Binary is the test binary of a package.
type Binary struct {
	Package  string // import path
	Dir      string // in which the tests run
	File     string // path
	Code     string // hash of the content, and of the accepted entries
	Revision string // of the version control; empty without one

	testdata string // hash of that folder; may be empty
	inputs   string // hash of the files that the first seeds have read; may be empty

	module string // directory with go.mod and the accepted entries; empty on a worker
	bundle string // name of what workers elsewhere get
	cache  string // directory of binaries with the simulated runtime; empty for the user's
	linux  string // binary for Linux, which File runs through a launcher; empty for none
}

// library is the package that runs seeds.
const library = "github.com/hmdsefi/faultline/faultline"

// Build builds the test binaries of those packages that can have simulation tests.
func Build(ctx context.Context, packages, flags []string, into string) ([]*Binary, error) {
	args := append([]string{"list", "-test", "-json=ImportPath,Dir,Deps,Module"}, flags...)
	out, err := goCommand(ctx, append(args, packages...)...)
	if err != nil {
		return nil, err
	}
	var list []*Binary
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var p struct {
			ImportPath, Dir string
			Deps            []string
			Module          struct{ Dir string }
		}
		if err := d.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		name, isTest := strings.CutSuffix(p.ImportPath, ".test")
		uses := slices.ContainsFunc(p.Deps, func(dep string) bool { return dep == library || strings.HasPrefix(dep, library+" [") })
		if isTest && uses {
			file := filepath.Join(into, fmt.Sprintf("%d.test", len(list)))
			list = append(list, &Binary{Package: name, Dir: p.Dir, File: file, module: p.Module.Dir})
		}
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("no test of %s uses %s; name packages with simulation tests", strings.Join(packages, " "), library)
	}
	for _, b := range list {
		if err := b.build(ctx, flags); err != nil {
			return nil, err
		}
		if b.Code, err = b.hash(); err != nil {
			return nil, err
		}
		if b.testdata, err = hashTestdata(b.Dir); err != nil {
			return nil, err
		}
		b.Revision = revision(ctx, b.Dir)
	}
	return list, nil
}

// build builds the binary. A test with commands gets the simulated runtime at once: its plain binary
// does not contain the commands, so it would neither change with them nor run on a worker. So does
// a test with -trimpath and -ldflags, whose plain binary does not know its flags. With a launcher,
// the plain binary lacks the files for Linux, and is needed only to launch the other.
func (b *Binary) build(ctx context.Context, flags []string) error {
	has := func(flag string) bool {
		return slices.ContainsFunc(flags, func(f string) bool { return strings.HasPrefix(f, flag) })
	}
	launched := testbinary.UsesLauncher()
	canSimulate := launched || runtime.GOOS == "linux" && (runtime.GOARCH == "amd64" || runtime.GOARCH == "arm64")
	needed := len(testbinary.Commands(b.Dir)) > 0 || has("-trimpath") && has("-ldflags")
	if canSimulate && needed || launched {
		output := b.File
		if launched {
			output += ".linux"
		}
		err := testbinary.Build(ctx, testbinary.Options{Packages: []string{b.Package}, Flags: flags, Output: output})
		switch unfit := new(*overlay.UnfitError); {
		case errors.As(err, unfit): // the tests say that they are skipped
		case err != nil && !needed: // only tests with programs report that
		case err != nil || !launched:
			return err
		default:
			b.linux = output
		}
	}
	_, err := goCommand(ctx, slices.Concat([]string{"test", "-c", "-o", b.File}, flags, []string{b.Package})...)
	return err
}

// hash returns a hash of all the code. It includes the accepted entries of the package, because they decide which seeds pass.
func (b *Binary) hash() (string, error) {
	own, err := hashFile(b.File)
	if err != nil {
		return "", err
	}
	var more string
	if b.linux != "" {
		if more, err = hashFile(b.linux); err != nil {
			return "", err
		}
	}
	file, err := accepted.Read(b.module)
	for _, e := range file.Entries {
		if e.Package == b.Package && e.Class == finding.OfRun {
			more += "\n" + e.String()
		}
	}
	if more == "" {
		return own, err
	}
	return fmt.Sprintf("%x", sha256.Sum256([]byte(own+more))), err
}

func goCommand(ctx context.Context, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	var problem bytes.Buffer
	cmd.Stderr = &problem
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s: %w\n%s", args[0], err, bytes.TrimSpace(append(problem.Bytes(), out...)))
	}
	return out, nil
}

func hashFile(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = f.Close() }()
	sum := sha256.New()
	_, err = io.Copy(sum, f)
	return hex.EncodeToString(sum.Sum(nil)), err
}

// revision names the commit in a directory for people.
func revision(ctx context.Context, dir string) string {
	cmd := exec.CommandContext(ctx, "git", "describe", "--always", "--dirty", "--abbrev=12")
	cmd.Dir = dir
	out, err := cmd.Output()
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(out))
}
