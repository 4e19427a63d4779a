package cli

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
)

// junitSuites is a JUnit report, as far as CI systems agree on it.
type junitSuites struct {
	XMLName xml.Name     `xml:"testsuites"`
	Suites  []junitSuite `xml:"testsuite"`
}

type junitSuite struct {
	Name     string      `xml:"name,attr"`
	Tests    int         `xml:"tests,attr"`
	Failures int         `xml:"failures,attr"`
	Errors   int         `xml:"errors,attr"`
	Cases    []junitCase `xml:"testcase"`
}

type junitCase struct {
	Class   string         `xml:"classname,attr"`
	Name    string         `xml:"name,attr"`
	Failure []junitProblem `xml:"failure"`
	Error   []junitProblem `xml:"error"`
	Output  string         `xml:"system-out,omitempty"`
}

type junitProblem struct {
	Message string `xml:"message,attr"`
	Text    string `xml:",chardata"`
}

// junit reports a sweep: a suite for each package, a case for each test, and a failure for each
// finding that is new or regressed.
func junit(r sweepJSON) []byte {
	var all junitSuites
	for _, t := range r.Tests {
		if n := len(all.Suites); n == 0 || all.Suites[n-1].Name != t.Package {
			all.Suites = append(all.Suites, junitSuite{Name: t.Package})
		}
		suite := &all.Suites[len(all.Suites)-1]
		one := junitCase{Class: t.Package, Name: t.Test, Output: count(t.Total, "seed") + " in this version\n"}
		for _, f := range r.Findings {
			if f.Package != t.Package || f.Test != t.Test {
				continue
			}
			text := fmt.Sprintf("%s: %s\n%s\nseed %s\n", f.State, f.Check, f.Message, f.Last)
			if f.State.Alarming() {
				one.Failure = append(one.Failure, junitProblem{f.Check, text})
			} else {
				one.Output += text
			}
		}
		if t.Error != "" {
			first, _, _ := strings.Cut(t.Error, "\n")
			one.Error = append(one.Error, junitProblem{first, t.Error})
		}
		suite.Tests++
		suite.Failures += min(len(one.Failure), 1)
		suite.Errors += len(one.Error)
		suite.Cases = append(suite.Cases, one)
	}
	data, err := xml.MarshalIndent(all, "", "  ")
	if err != nil {
		panic(err) // the types can always be written
	}
	return append([]byte(xml.Header), append(data, '\n')...)
}

// checkJUnitFile returns an error if the report cannot be written. It leaves the path as it was.
func checkJUnitFile(path string) error {
	flags := os.O_WRONLY
	switch info, err := os.Lstat(path); {
	case err != nil:
		flags |= os.O_CREATE | os.O_EXCL
	case !info.Mode().IsRegular() && !isDir(path):
		return nil // it may lead to a pipe, which can be opened only once
	}
	f, err := os.OpenFile(path, flags, 0o644)
	if problem, ok := errors.AsType[*fs.PathError](err); ok {
		return fmt.Errorf("--junit %s cannot be written (%w); name a file in an existing, writable directory", path, problem.Err)
	}
	if err := f.Close(); err != nil || flags&os.O_CREATE == 0 {
		return err
	}
	return os.Remove(path)
}
