package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/existing"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
)

// checkHere tests the module in the current directory, and compares the result with its record.
func checkHere(ctx context.Context, file string) error {
	r, err := readRecord(file)
	if err == nil && *isolate {
		err = raiseLoopback()
	}
	if err != nil {
		return err
	}
	if os.Geteuid() == 0 {
		return errors.New("root would pass over file permissions; use -isolate, or another user")
	}
	log, err := os.Create(filepath.Join(*logs, filepath.Base(file)))
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }() // nothing is buffered
	ctx, cancel := context.WithTimeout(ctx, *limit)
	defer cancel()

	// go test comes first, as it does for users. The files that it leaves have caused false alarms.
	passes, err := r.goTest(ctx, log)
	if err != nil {
		return err
	}
	request, err := r.request()
	if err != nil {
		return err
	}
	_, _ = fmt.Fprintln(log, "=== faultline test")
	result, err := existing.Run(ctx, request, existing.Options{Version: version, Stdout: log, Stderr: log})
	if err != nil {
		return err
	}
	return r.judge(result, passes)
}

func (r *record) commonArgs() []string {
	return append([]string{"-count=1", "-skip=" + r.skip}, r.packages...)
}

func (r *record) request() (*existing.Request, error) {
	return existing.Parse(slices.Concat(r.flags, r.commonArgs()))
}

// goTest runs go test, and says of each test that has a verdict whether it has passed.
func (r *record) goTest(ctx context.Context, log io.Writer) (map[testID]bool, error) {
	out, err := goCommand(ctx, "off", append([]string{"test", "-json", "-vet=off"}, r.commonArgs()...)...)
	passes := map[testID]bool{}
	for line := range bytes.Lines(out) {
		var event struct{ Action, Package, Test, Output string }
		if err := json.Unmarshal(line, &event); err != nil {
			return nil, fmt.Errorf("go test has printed %q: %w", line, err)
		}
		_, _ = io.WriteString(log, event.Output)
		if event.Test != "" && (event.Action == "pass" || event.Action == "fail") {
			passes[testID{event.Package, event.Test}] = event.Action == "pass"
		}
	}
	if len(passes) == 0 { // otherwise err only says that tests have failed
		return nil, errors.Join(errors.New("no test has run under go test"), err)
	}
	return passes, nil
}

// judge prints the result, and returns an error if it differs from the record.
func (r *record) judge(result *existing.Result, passes map[testID]bool) error {
	fmt.Printf("%s: %s\n", r.module, describeOutcomes(result.Outcomes))
	lines, problems := r.compare(result.Outcomes, passes)
	for _, line := range lines {
		fmt.Println("   ", strings.ReplaceAll(line, "\n", "\n    "))
	}
	switch {
	case *update:
		if err := r.extend(lines); err != nil {
			return err
		}
	case r.recorded == "":
		fmt.Println("    it has no recorded result to compare with; -update records this result")
	case len(lines) > 0:
		problems = append(problems, "the record lacks the lines above; fix what is a false alarm, and add the rest with -update")
	}
	problems = append(problems, result.Missing...)
	if len(problems) > 0 {
		return errors.New(strings.Join(problems, "\n"))
	}
	return nil
}

// describeOutcomes counts the outcomes, and lists each cause with its first test.
func describeOutcomes(outcomes []protocol.Outcome) string {
	var failed, aside, bugs int
	var list strings.Builder
	for _, o := range outcomes {
		if o.Status == protocol.Failed {
			failed++
		}
		if o.NotSimulated != "" {
			aside++
		}
	}
	causes := protocol.GroupByCause(outcomes, protocol.Outcome.WithoutEchoes)
	for _, cause := range causes {
		f, rank := cause[0], ""
		if i := slices.IndexFunc(cause, protocol.TestFinding.IsLikelyBug); i >= 0 {
			f, rank = cause[i], " (likely bug)"
			bugs++
		}
		fmt.Fprintf(&list, "\n  %s: %s%s: %s", f.Test, f.Class, rank, f.Headline)
	}
	return fmt.Sprintf("%s, %d set aside, %d failed, %s, %s%s",
		human.Plural(len(outcomes), "test"), aside, failed, human.Plural(len(causes), "cause"), human.Plural(bugs, "likely bug"), &list)
}
