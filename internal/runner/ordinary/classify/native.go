package classify

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// NativeFailure is a test or a subtest that has failed on the real machine.
type NativeFailure struct {
	Test   string
	Output string // what it has logged and printed
	// Unchecked says why it has left out checks, such as for its deadline. It may be empty.
	Unchecked string
}

// complaint matches a line of a failing test that may say why it fails: the first line of an entry in its log, or a panic.
var complaint = regexp.MustCompile(`(?m)^(\S.*?\.go:\d+|panic|fatal error): .*`)

// Complains reports whether the test has logged anything, or has panicked.
func (n NativeFailure) Complains() bool { return complaint.MatchString(n.Output) }

// Native describes the failure of a test on the real machine, with the excuses that cover it. failed has the test
// and then its failed subtests. Each spec of Ginkgo is a failure of its own.
func Native(failed []NativeFailure, excuses []finding.Excuse) (list []protocol.Excused) {
	add := func(f *kernel.Failure, s finding.Signature) {
		found := protocol.Excused{Finding: FindingOf(f, Verdict{Class: finding.Native})}
		found.Signature = s.String()
		if f.Message == finding.NoNativeError && strings.HasPrefix(f.Check, "Example") {
			found.Headline = f.Check + " does not print what its Output comment says"
		}
		if i := slices.IndexFunc(failed, func(t NativeFailure) bool { return t.Unchecked != "" }); i >= 0 {
			found.Indistinct = failed[i].Unchecked
		}
		for _, e := range excuses {
			hasClass := e.Class == finding.Native || e.Class == finding.Alone // that test may not have run here before
			if hasClass && found.Indistinct == "" && s.Fits(e) {
				found.By = append(found.By, e)
			}
		}
		list = append(list, found)
	}
	for _, spec := range failure.FailedSpecs(failed[0].Output) {
		f := &kernel.Failure{Kind: failure.KindUser, Check: failed[0].Test, Message: finding.NoMessage, Facts: spec}
		add(f, signatureOf(f))
	}
	if len(list) == 0 || len(failed) > 1 || failed[0].Complains() {
		add(lastComplaint(failed))
	}
	return list
}

// lastComplaint returns the last complaint of failed tests. The output does not tell errors from other entries, so the
// signature has a digest of all the others. Any new complaint then makes the failure new.
func lastComplaint(failed []NativeFailure) (*kernel.Failure, finding.Signature) {
	last := &kernel.Failure{Kind: failure.KindUser, Check: failed[0].Test, Message: finding.NoNativeError}
	facts := &kernel.Facts{}
	briefs := map[string]bool{} // with the names of the tests
	for _, t := range failed {
		briefs[t.Test] = true
		complaints := complaint.FindAllString(t.Output, -1)
		if len(complaints) == 0 {
			facts.Reason += failure.WithoutColors(t.Output)
		}
		facts.Reason += failure.UnexpectedErrors(t.Output) + "\n" + ownFunctions(t.Output)
		for _, line := range complaints {
			last = &kernel.Failure{Kind: failure.KindUser, Check: t.Test, Message: line}
			briefs[signatureOf(last).Brief] = true
		}
	}
	last.Facts = facts
	facts.Indistinct = last.Message == finding.NoNativeError && failure.Reason(last) == ""
	s := signatureOf(last)
	if len(briefs) > 2 { // more than the test and one complaint
		all := strings.Join(slices.Sorted(maps.Keys(briefs)), "\n")
		s.Brief += digestField(all)
		s.Whole += digestField(strings.ReplaceAll(all, failed[0].Test, "")) // the test may be renamed
	}
	return last, s
}

// stackFrame matches a call in a stack trace, or in the report of a data race.
var stackFrame = regexp.MustCompile(`(?m)^\s*(\S+)\(.*\)\n\s+(.+\.go):\d+`)

// ownFunctions lists the user's functions in the stacks that a test has printed. They tell races, panics and timeouts apart.
func ownFunctions(output string) (list string) {
	for _, m := range stackFrame.FindAllStringSubmatch(output, -1) {
		if f := (runtime.Frame{Function: m[1], File: m[2]}); simgo.UnderTest(f) && !failure.InDependency(f) {
			list += strings.NewReplacer("(", "", ")", "").Replace(failure.StableFunctions(f.Function)) + "\n"
		}
	}
	return list
}

func digestField(text string) string {
	digest := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%sand more %x", failure.Separator, digest[:4])
}
