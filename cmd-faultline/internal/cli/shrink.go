package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/textfile"
)

func shrinkCommand(s *session) *cobra.Command {
	var o shrinkOptions
	c := &cobra.Command{
		Use: "shrink DIR", Short: "continue to shrink a failure",
		Args: exactly(1, "the artifact directory"),
		RunE: func(_ *cobra.Command, args []string) error { return s.shrink(args[0], o) },
	}
	c.Flags().DurationVar(&o.budget, "budget", time.Minute, "`TIME`: about the CPU time to spend")
	c.Flags().IntVar(&o.parallel, "parallel", 0, "`N`: use N processes; by default one for each processor")
	c.Flags().BoolVar(&o.quiet, "quiet", false, "do not print the progress")
	withinFlag(c, &o.within)
	return c
}

type shrinkOptions struct {
	budget   time.Duration
	parallel int
	quiet    bool
	within   string
}

func (s *session) shrink(dir string, o shrinkOptions) error {
	if o.budget <= 0 || o.parallel < 0 {
		return usagef("--budget and --parallel must be positive")
	}
	a, err := artifact.Read(dir)
	if err != nil {
		return err
	}
	run, text, err := s.testCommand(a, dir, "", o.within)
	if err != nil {
		return err
	}
	fmt.Fprintln(s.Err, text)
	if dir, err = filepath.Abs(dir); err != nil {
		return err
	}
	run.Env = append(run.Environ(), "FAULTLINE_SHRINK_DIR="+dir, "FAULTLINE_SHRINK="+o.budget.String())
	if o.parallel > 0 {
		run.Env = append(run.Env, fmt.Sprintf("FAULTLINE_PARALLEL=%d", o.parallel))
	}
	var out bytes.Buffer
	run.Stdout, run.Stderr = &out, &out
	talk := &talk{path: filepath.Join(dir, artifact.ShrinkFile), out: io.Discard}
	talk.listen() // leaves out what an earlier search has said
	talk.last = ""
	if !o.quiet {
		talk.out = s.Err
	}
	if err := run.Start(); err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() { ended <- run.Wait() }()
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for running := true; running; {
		select {
		case <-tick.C:
		case err = <-ended:
			running = false
		}
		talk.listen()
	}
	var failed *exec.ExitError
	switch {
	case errors.As(err, &failed):
		fmt.Fprint(s.Err, out.String())
		return answerNo{fmt.Errorf("%s was not made smaller", dir)}
	case err != nil:
		return err
	case talk.last == "":
		fmt.Fprint(s.Err, out.String())
		return s.nothingRun(run, a.Report.Test, "the command has run no shrinking; is the test's faultline as new as this program?")
	}
	for line := range strings.Lines(talk.last) {
		fmt.Fprintln(s.Out, artifact.Visible(strings.TrimRight(line, "\n")))
	}
	return nil
}

// talk follows what a search says in the file of its artifact.
type talk struct {
	path  string
	out   io.Writer
	lines int    // that were read
	last  string // what the search has said last; empty if it has said nothing
}

// listen passes on what is new. A file that has become shorter is another one.
func (t *talk) listen() {
	data, err := textfile.ReadBytes(t.path, textfile.MaxData)
	if err != nil {
		return
	}
	lines := bytes.Split(bytes.TrimRight(data, "\n"), []byte("\n"))
	if len(lines) < t.lines {
		t.lines = 0
	}
	fresh := lines[t.lines:]
	t.lines = len(lines)
	for _, line := range fresh {
		var l struct{ Say string }
		if json.Unmarshal(line, &l) != nil || l.Say == "" {
			continue
		}
		if t.last != "" {
			fmt.Fprintln(t.out, artifact.Visible(t.last))
		}
		t.last = l.Say
	}
}
