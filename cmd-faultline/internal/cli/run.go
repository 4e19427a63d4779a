package cli

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
)

// runChoice selects one of the two runs of an artifact: the original run, which failed
// first, or the shrunk one.
type runChoice struct{ min, full bool }

func (o *runChoice) flags(c *cobra.Command) {
	c.Flags().BoolVar(&o.full, "full", false, "use the original run, even if there is a shrunk one")
	c.Flags().BoolVar(&o.min, "min", false, "use the shrunk run, and fail if there is none")
}

// flag returns the choice as it is written in a command, with a space behind it.
func (o runChoice) flag() string {
	switch {
	case o.full:
		return "--full "
	case o.min:
		return "--min "
	}
	return ""
}

func (o runChoice) check() error {
	if o.min && o.full {
		return usagef("--min is the shrunk run and --full the original one; use one of them")
	}
	return nil
}

// failedRun is a run of an artifact.
type failedRun struct {
	*artifact.Artifact
	original *artifact.Report // of the original run
	shrunk   bool             // the run is the shrunk one
}

// read reads the chosen run of an artifact; without a choice the shrunk one, if there is
// one. byNumber says that the user names events: without a choice their numbers are those
// of the original run, which the failing test prints.
func (o runChoice) read(dir string, byNumber bool) (*failedRun, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	a, err := artifact.Read(dir)
	if err != nil {
		return nil, err
	}
	return o.of(a, byNumber)
}

// of returns the chosen run of an artifact, as read does.
func (o runChoice) of(a *artifact.Artifact, byNumber bool) (*failedRun, error) {
	if o.full || !o.min && (byNumber || !hasFile(a, artifact.MinimalReportFile)) {
		return &failedRun{a, a.Report, false}, nil
	}
	small, err := a.Minimal()
	if err != nil {
		return nil, err
	}
	return &failedRun{small, a.Report, true}, nil
}

// readPair reads two runs to compare. Without a choice they are the shrunk ones if both
// artifacts have one, and the original ones otherwise.
func (o runChoice) readPair(dirA, dirB string) (a, b *failedRun, err error) {
	if err := o.check(); err != nil {
		return nil, nil, err
	}
	artA, err := artifact.Read(dirA)
	if err != nil {
		return nil, nil, err
	}
	artB, err := artifact.Read(dirB)
	if err != nil {
		return nil, nil, err
	}
	if !o.min && (!hasFile(artA, artifact.MinimalReportFile) || !hasFile(artB, artifact.MinimalReportFile)) {
		o.full = true
	}
	if a, err = o.of(artA, false); err != nil {
		return nil, nil, err
	}
	b, err = o.of(artB, false)
	return a, b, err
}

// hasShrunk reports whether the artifact has a shrunk run.
func (r *failedRun) hasShrunk() bool {
	return r.shrunk || hasFile(r.Artifact, artifact.MinimalReportFile)
}

// note says which of two runs is shown; it is empty if there is only one.
func (r *failedRun) note() string {
	switch {
	case r.shrunk && r.original.Failure != nil:
		f := r.original.Failure
		return fmt.Sprintf("This is the shrunk run. The original run failed at %v, event %d; --full shows it.", kernel.Time(f.Time), f.Event)
	case r.hasShrunk():
		return "This is the original run; --min shows the shrunk one."
	}
	return ""
}

func hasFile(a *artifact.Artifact, name string) bool {
	return slices.ContainsFunc(a.Report.Files, func(f artifact.File) bool { return f.Name == name })
}
