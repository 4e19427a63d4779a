package failure

import (
	"regexp"
	"runtime"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// Some test frameworks say what has failed only in their output. This file knows the formats of Ginkgo and testify.

var (
	// color matches the escape sequences that color a terminal's text.
	color = regexp.MustCompile("\x1b\\[[0-9;]*m")
	// failedSpec matches an entry of the summary with which Ginkgo ends a suite.
	failedSpec = regexp.MustCompile(`(?m)^ *(\[(?i:fail|panic(?:ked)?!|aborted|timed?out\.*|interrupted)\] .*)\n *(.+\.go):(\d+) *$`)
	// unexpectedError matches how testify quotes an error, which it does on a line of its own.
	unexpectedError = regexp.MustCompile(`Received unexpected error:\n\s*(.*)`)
)

// WithoutColors returns what a test has printed as plain text.
func WithoutColors(printed string) string { return color.ReplaceAllString(printed, "") }

// FailedSpecs returns the failures that Ginkgo lists in the output of a test.
func FailedSpecs(printed string) (specs []*kernel.Facts) {
	start := strings.LastIndex(printed, "Summarizing ")
	if start < 0 {
		return nil
	}
	for _, m := range failedSpec.FindAllStringSubmatch(WithoutColors(printed[start:]), -1) {
		line, _ := strconv.Atoi(m[3]) // no file has line 0
		specs = append(specs, &kernel.Facts{Spec: strings.TrimSpace(m[1]), Calls: []runtime.Frame{{File: m[2], Line: line}}})
	}
	return specs
}

// UnexpectedErrors returns the errors that testify quotes in the log of a test, one in each line.
func UnexpectedErrors(log string) string {
	var quoted []string
	for _, m := range unexpectedError.FindAllStringSubmatch(log, -1) {
		quoted = append(quoted, m[1])
	}
	return strings.Join(quoted, "\n")
}
