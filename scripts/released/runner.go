package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

// runner runs tests of harnesses with other versions of what they test.
type runner struct {
	workspace *workspace.Workspace
	dir       string // temporary
	faultline string // path of the command
	find      int    // seeds at most with the bug
	pass      int    // seeds without it
	shrink    time.Duration
	passed    map[string]bool // releases that have passed

	wanted   []bug
	searched map[string]*commandSearch // by the test and the release
}

// prove runs a test with the bug and without it, and describes the results.
func (r *runner) prove(b bug) (string, error) {
	if b.IsCommand {
		return r.findsInCommand(b)
	}
	var results []string
	small := ""
	if r.find > 0 {
		result, shrunk, err := r.finds(b)
		if err != nil {
			return "", err
		}
		results, small = append(results, result), shrunk
	}
	if r.pass > 0 && b.Clean != "" {
		result, err := r.fixed(b)
		if err != nil {
			return "", err
		}
		results = append(results, result)
	}
	if r.pass > 0 {
		if err := r.passes(b); err != nil {
			return "", err
		}
		results = append(results, fmt.Sprintf("%s passes %d seeds", b.clean(), r.pass))
	}
	return strings.Join(results, "; ") + small, nil
}

// finds demands that a seed shows the bug in the release that has it. small says what shrinking
// has left of the failure.
func (r *runner) finds(b bug) (result, small string, err error) {
	with, err := r.prepare(b, b.With)
	if err != nil {
		return "", "", err
	}
	found, others, err := with.search(r.find)
	if err != nil {
		return "", "", err
	}
	if found == nil {
		return "", "", fmt.Errorf("%s %s does not fail with %q in %d seeds, but otherwise in %d: %s", b.Module, b.With, b.Failure, r.find, len(others), summarize(others))
	}
	result = fmt.Sprintf("%s fails at seed %d", b.With, found.seed)
	if len(others) > 0 {
		result += fmt.Sprintf(" (before it, other bugs fail seeds %s)", seedsOf(others))
	}
	if r.shrink > 0 {
		if small, err = with.shrink(found.seed, r.shrink); err != nil {
			return "", "", err
		}
	}
	return result, small, nil
}

// fixed demands that no seed shows the bug in the release with the fix. It may have other bugs.
func (r *runner) fixed(b bug) (string, error) {
	without, err := r.prepare(b, b.Without)
	if err != nil {
		return "", err
	}
	failures, err := without.run(1, r.pass, 0)
	if err != nil {
		return "", err
	}
	if same := slices.DeleteFunc(slices.Clone(failures), func(f failure) bool { return !f.is(b) }); len(same) > 0 {
		return "", fmt.Errorf("%s fails in the same way at seeds %s:\n%s", b.Without, seedsOf(same), same[0].out)
	}
	if len(failures) == r.pass {
		return fmt.Sprintf("%s fails otherwise in all %d seeds, which says nothing about this bug", b.Without, r.pass), nil
	}
	return fmt.Sprintf("%s does not show it in %d seeds (%d fail otherwise)", b.Without, r.pass, len(failures)), nil
}

// passes demands that a release without known bugs does not fail. It runs each release once.
func (r *runner) passes(b bug) error {
	key := fmt.Sprint(b.Harness, b.test(), b.Module, b.clean())
	if r.passed[key] {
		return nil
	}
	clean, err := r.prepare(b, b.clean())
	if err != nil {
		return err
	}
	failures, err := clean.run(1, r.pass, 0)
	if err != nil {
		return err
	}
	if len(failures) > 0 {
		return fmt.Errorf("%s fails in %d of %d seeds: %s", b.clean(), len(failures), r.pass, summarize(failures))
	}
	r.passed[key] = true
	return nil
}
