package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/query"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/shelf"
	"github.com/hmdsefi/faultline/internal/recheck"
)

// failedTest is a test with its last findings.
type failedTest struct {
	*recheck.List
	folder string // has its artifacts
	pkg    string // the directory of its package on this machine
}

// lastFindings returns the tests to recheck. The default root is shared by all projects, so only
// the tests below the current directory count there.
func (s *session) lastFindings(args []string, o recheckOptions) (tests []failedTest, _ error) {
	root, scope := cmp.Or(args...), o.within
	if root == "" {
		root, scope = s.artifactsRoot(), cmp.Or(scope, ".")
	}
	all, err := findingsBelow(root)
	if err != nil && (len(args) > 0 || !errors.Is(err, fs.ErrNotExist)) {
		return nil, err
	}
	for _, test := range all {
		if o.test != "" && !query.Wild(o.test, test.Test) {
			continue
		}
		if test.pkg, err = test.packageIn(scope); err == nil {
			tests = append(tests, test)
		} else if scope == "" {
			return nil, err
		}
	}
	if len(tests) == 0 {
		return nil, fmt.Errorf("%s has no findings of the selected tests; run the test first, "+
			"or name the directory that its summary prints", root)
	}
	return tests, nil
}

// artifactsRoot returns the directory to which tests in this environment write their artifacts.
func (s *session) artifactsRoot() string {
	if root, _ := s.Lookup("FAULTLINE_ARTIFACTS"); root != "" && root != "off" {
		return root
	}
	return artifact.DefaultRoot()
}

// packageIn returns the directory of the test's package, which must be within scope unless that is
// empty. The user's own checkout comes before the directory in which the test has run.
func (t failedTest) packageIn(scope string) (string, error) {
	here := cmp.Or(scope, ".")
	// faultline init gives the test a module of its own, which go list does not see from the root.
	for _, from := range []string{here, filepath.Join(here, filepath.Base(t.Invocation.Dir))} {
		if dir := ownDir(t.Package, from); dir != "" {
			return inside(cmp.Or(scope, dir), dir)
		}
	}
	if dir := t.Invocation.Dir; mayHavePackage(dir, t.folder) {
		return inside(cmp.Or(scope, dir), dir)
	}
	return "", fmt.Errorf("the directory of package %q is not known here; run this in its module", t.Package)
}

// findingsBelow returns the last findings of each test below a directory. A test with a page
// of findings lists them itself. For other tests, and for a single artifact, the artifacts stand for the findings.
func findingsBelow(dir string) (tests []failedTest, _ error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	defer func() { _ = root.Close() }()
	for _, path := range shelf.FindFiles(root, recheck.FileName) {
		list, err := recheck.Read(filepath.Join(dir, path))
		if err != nil {
			return nil, err
		}
		tests = append(tests, failedTest{List: list, folder: filepath.Join(dir, filepath.Dir(path))})
	}
	entries, err := shelf.Find(root)
	if err != nil {
		return nil, err
	}
	entries = slices.DeleteFunc(entries, func(e shelf.Entry) bool { return e.Report == nil || e.Report.Failure == nil })
	for _, e := range entries {
		isListed := func(t failedTest) bool { return t.Package == e.Report.Package && t.Test == e.Report.Test }
		if !slices.ContainsFunc(tests, isListed) {
			folder := filepath.Join(dir, filepath.Dir(e.Path))
			tests = append(tests, failedTest{List: listOfArtifacts(dir, entries, e.Report), folder: folder})
		}
	}
	return tests, nil
}

// listOfArtifacts lists the distinct failures that a test has had with the code of its newest failure.
func listOfArtifacts(dir string, entries []shelf.Entry, newest *artifact.Report) *recheck.List {
	list := &recheck.List{Package: newest.Package, Test: newest.Test, Invocation: recheck.Invocation(*invocationOf(newest.Replay))}
	hasAllEvidence := true
	var signatures []string
	for _, e := range slices.Backward(entries) {
		r := e.Report
		if r.Package != newest.Package || r.Test != newest.Test || r.Binary != newest.Binary {
			continue
		}
		message, _, _ := strings.Cut(r.Failure.Message, "\n")
		if !slices.Contains(signatures, r.Signature) {
			signatures = append(signatures, r.Signature)
			list.Findings = append(list.Findings, recheck.Finding{Title: r.Failure.What() + ": " + message})
		}
		f := &list.Findings[slices.Index(signatures, r.Signature)]
		hasAllEvidence = addEvidence(list, f, filepath.Join(dir, e.Path)) && hasAllEvidence
		for _, name := range []string{artifact.MinimalFile, artifact.ScheduleFile} {
			// A finding without a readable schedule gets the verdict "unclear".
			if s, err := readSchedule(filepath.Join(dir, e.Path, name), true); err == nil && s.Expect != nil {
				f.Runs = append(f.Runs, recheck.Run{Schedule: s.Encode(), Message: message, IsRepeat: len(f.Runs) > 0})
			}
		}
	}
	if !hasAllEvidence { // no finding is called fixed then
		list.Program = nil
	}
	return list
}

// addEvidence adds the evidence of an artifact to its finding in a list. It reports whether the artifact has any.
func addEvidence(list *recheck.List, f *recheck.Finding, artifactDir string) bool {
	evidence, err := recheck.Read(filepath.Join(artifactDir, recheck.EvidenceFile))
	if err != nil {
		return false
	}
	own := evidence.Findings[0]
	list.Program, f.Place = cmp.Or(list.Program, evidence.Program), cmp.Or(f.Place, own.Place)
	f.Causes, f.Means = append(f.Causes, own.Causes...), append(f.Means, own.Means...)
	return true
}
