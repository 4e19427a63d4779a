package cli

import (
	"bytes"
	"errors"
	"fmt"
	"go/build"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/textfile"
)

func pinCommand(s *session) *cobra.Command {
	var o pinOptions
	c := &cobra.Command{
		Use: "pin DIR", Short: "turn a failure into a regression test",
		Args: exactly(1, "the artifact directory"),
		RunE: func(_ *cobra.Command, args []string) error { return s.pin(args[0], o) },
	}
	c.Flags().StringVar(&o.name, "name", "", "`NAME`: name of the pin, of letters, digits, '.', '-' and '_'; made from check and seed if not given")
	c.Flags().StringVar(&o.dir, "dir", "", "`DIR`: directory of the test's package; looked up with go list, or taken from the artifact, if not given")
	c.Flags().BoolVar(&o.seed, "seed", false, "pin only the seed, in NAME.seed; it leads to other faults when the code changes")
	c.Flags().BoolVar(&o.full, "full", false, "pin the original schedule, even if there is a shrunk one")
	c.Flags().BoolVar(&o.force, "force", false, "replace a pin of that name")
	c.Flags().BoolVar(&o.dry, "dry-run", false, "print the path, and write nothing")
	c.Flags().BoolVar(&o.json, "json", false, "print the path as JSON")
	c.Flags().StringVar(&o.within, "within", "", "`DIR`: refuse a package that is not in DIR")
	return c
}

type pinOptions struct {
	name, dir         string
	seed, full, force bool
	dry, json         bool
	within            string
}

// pinJSON is what pin --json prints.
type pinJSON struct {
	File string `json:"file"`
	Test string `json:"test"`
}

func (s *session) pin(dir string, o pinOptions) error {
	if o.seed && o.full {
		return usagef("--seed pins only the seed, and --full pins the whole schedule; use one of them")
	}
	a, err := artifact.Read(dir)
	if err != nil {
		return err
	}
	isNamed := o.name != ""
	if !isNamed {
		o.name = defaultPinName(a.Report)
	}
	if err := checkPinName(o.name); err != nil {
		return err
	}
	data, ext, err := pinned(a, o)
	if err != nil {
		return err
	}
	pkg, err := packageDir(a.Report, o.dir)
	if err == nil && o.within != "" {
		pkg, err = inside(o.within, pkg)
	}
	if err != nil {
		return err
	}
	pins := filepath.Join(pkg, artifact.PinDir(a.Report.Test))
	if o.within != "" {
		if err := leadsOutside(o.within, pins); err != nil {
			return err
		}
	}
	if !isNamed && !o.force {
		o.name = freePinName(a, pins, o.name, ext)
	}
	file := filepath.Join(pins, o.name+ext)
	old, err := textfile.ReadBytes(file, fault.MaxSchedule)
	switch {
	case err == nil && !bytes.Equal(old, data) && !o.force:
		return fmt.Errorf("%s exists and is another one; give a --name, or --force to replace it", file)
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	}
	if !o.dry {
		if err := os.MkdirAll(pins, 0o755); err != nil {
			return err
		}
		if err := replace(pins, o.name+ext, data); err != nil {
			return err
		}
	}
	if o.json {
		return printJSON(s.Out, pinJSON{file, a.Report.Test})
	}
	fmt.Fprintln(s.Out, file)
	return nil
}

// pinned returns what to pin, and how the name of its file ends: the seed alone, or the
// smaller schedule if there is one.
func pinned(a *artifact.Artifact, o pinOptions) (data []byte, ext string, err error) {
	if o.seed || a.Schedule == nil {
		return seedFile(a.Report), ".seed", nil
	}
	schedule, err := chosen(a, o.full)
	if err != nil {
		return nil, "", err
	}
	data, err = encodeValid(schedule)
	return data, ".json", err
}

// chosen returns the smaller schedule of an artifact if there is one, and a whole one
// is not asked for.
func chosen(a *artifact.Artifact, full bool) (*fault.Schedule, error) {
	if !hasFile(a, artifact.MinimalFile) || full {
		return a.Schedule, nil
	}
	data, err := a.File(artifact.MinimalFile)
	if err != nil {
		return nil, err
	}
	return fault.ParseSchedule(data, filepath.Join(a.Dir, artifact.MinimalFile))
}

// seedFile is a list of one seed, with what it has led to.
func seedFile(r *artifact.Report) []byte {
	what := "passes"
	if r.Failure != nil {
		what = fmt.Sprintf("%s %q failed", r.Failure.Kind, r.Failure.Check)
	}
	return fmt.Appendf(nil, "# %s\n%v\n", what, r.Named())
}

// defaultPinName is the name of a pin that is given none: that of its failure.
func defaultPinName(r *artifact.Report) string {
	check := "pass"
	if f := r.Told(); f != nil {
		check = f.Check
	}
	return artifact.PinName(check, r.Named().Last())
}

// freePinName adds a number to a default name for as long as the pin of another artifact has it.
// The runs of a scenario share one seed, and their checks often begin alike.
func freePinName(a *artifact.Artifact, dir, name, ext string) string {
	for n, free := 2, name; ; n++ {
		old, err := textfile.ReadBytes(filepath.Join(dir, free+ext), fault.MaxSchedule)
		isOwn := func(form pinOptions) bool {
			data, _, err := pinned(a, form)
			return err == nil && bytes.Equal(data, old)
		}
		if err != nil || slices.ContainsFunc([]pinOptions{{}, {full: true}, {seed: true}}, isOwn) {
			return free
		}
		free = fmt.Sprint(name, "-", n)
	}
}

// checkPinName refuses names that are not file names on every system.
func checkPinName(name string) error {
	lower := strings.ToLower(name)
	if name == "" || strings.Contains(name, "/") || artifact.SafeName(lower) != lower || strings.HasSuffix(lower, ".json") {
		return usagef("--name %q is no plain name; use letters, digits, '.', '-' and '_', without .json", name)
	}
	return nil
}

// packageDir returns the directory of the test's package: the one that is
// given, or what go list says here, or where the test was run.
func packageDir(r *artifact.Report, given string) (string, error) {
	if given != "" {
		info, err := os.Stat(given)
		if err == nil && !info.IsDir() {
			err = fmt.Errorf("%s is not a directory", given)
		}
		if err != nil {
			return "", fmt.Errorf("--dir: %w", err)
		}
		return filepath.Clean(given), nil
	}
	if dir := ownDir(r.Package, ""); dir != "" {
		return dir, nil
	}
	if dir := invocationOf(r.Replay).Dir; isDir(dir) {
		return dir, nil
	}
	return "", fmt.Errorf("the directory of package %q is not known here; run this in its module, or give --dir", r.Package)
}

// listedDir returns the directory that go list, run in the directory from, knows for
// a package; empty if it knows none.
func listedDir(pkg, from string) string { return listDir("{{.Dir}}", pkg, from) }

// ownDir is listedDir for a package that a file names. Only the packages of the user's own modules count.
func ownDir(pkg, from string) string {
	if build.IsLocalImport(pkg) || filepath.IsAbs(pkg) { // go list would take it for a directory
		return ""
	}
	return listDir("{{if and .Module .Module.Main}}{{.Dir}}{{end}}", pkg, from)
}

func listDir(format, pkg, from string) string {
	// With -e also if all files have a build constraint, as //go:build integration.
	list := exec.Command("go", "list", "-e", "-find", "-f", format, "--", pkg)
	list.Dir = from
	out, err := list.Output()
	dir := strings.TrimSpace(string(out))
	if err != nil || !filepath.IsAbs(dir) || strings.Contains(dir, "\n") || !isDir(dir) {
		return ""
	}
	return dir
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
