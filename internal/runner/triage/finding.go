package triage

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// FindingOf describes a failure for the summary and for the file of accepted failures.
func FindingOf(f *kernel.Failure, v Verdict) protocol.Finding {
	found := protocol.Finding{Class: v.Class, Headline: headline(f)}
	found.Signature, found.Cause = signatureOf(f)
	if v.Delay > 0 {
		found.Headline += fmt.Sprintf(" (held up for %v)", rounded(v.Delay))
	}
	return found
}

// signatureOf returns the signature of a sweep, made fit to be committed. It drops what an unrelated edit can
// change: the numbers of closures. It adds the source text of the failure's places, because one test function
// often has several checks with the same message. The cause is the same without the name of the test.
func signatureOf(f *kernel.Failure) (signature, cause string) {
	site := failure.Site(f)
	if _, functions, ok := strings.Cut(site, protocol.WaitsIn); ok { // the sentence before them is always the same
		site = functions
	}
	if f.Kind == failure.KindDeterminism { // its text depends on where two runs happen to differ
		site = "two runs differ"
	}
	if f.Kind != failure.KindUser {
		site = unstable.ReplaceAllString(site, "")
	}
	parts := []string{site}
	for _, place := range failure.Places(f) {
		if code := sourceLine(place); code != "" {
			parts = append(parts, code)
		}
	}
	cause = strings.TrimSpace(artifact.Visible(strings.Join(parts, " | ")))
	return strings.TrimSpace(artifact.Visible(f.Check) + " | " + cause), f.Kind + " | " + cause
}

// unstable matches the folders in the name of a function, and the numbers that the compiler gives closures.
var unstable = regexp.MustCompile(`([\w.~%-]+/)+|\.(func|gowrap|deferwrap)\d+(\.\d+)*|-range\d+`)

// mostQuoted is how many characters of a source line or a message are kept.
const mostQuoted = 120

// sourceLine returns the text of a line, with single spaces. It is empty if the file cannot be read. A file
// without a folder, or with a trimmed path, is looked for in the package under test.
func sourceLine(place runtime.Frame) string {
	path := place.File
	if !filepath.IsAbs(path) {
		_, dir := gotest.Directories()
		path = filepath.Join(dir, filepath.Base(path))
	}
	text, _ := os.ReadFile(path)
	lines := strings.Split(string(text), "\n")
	if place.Line < 1 || place.Line > len(lines) {
		return ""
	}
	code, _, _ := strings.Cut(lines[place.Line-1], " // ")
	return human.Shorten(strings.Join(strings.Fields(code), " "), mostQuoted)
}

// headline says in one line what has failed, and where.
func headline(f *kernel.Failure) string {
	var places []string
	for _, p := range failure.Places(f) {
		if p.File == "" { // in the standard library
			places = append(places, p.Function)
			continue
		}
		places = append(places, fmt.Sprintf("%s:%d", filepath.Base(p.File), p.Line))
	}
	first, _, _ := strings.Cut(f.Message, "\n")
	first = human.Shorten(first, 2*mostQuoted)
	switch {
	case len(places) == 0:
		return first
	case f.Kind == simgo.KindLeak:
		return "a goroutine waits forever at " + places[0]
	case f.Kind == simgo.KindDeadlock:
		return "goroutines wait forever at " + human.List(places, 3)
	case f.Kind == kernel.KindPanic:
		return places[0] + ": panic: " + strings.TrimPrefix(first, "panic: ")
	}
	return first
}
