package source

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
)

func TestReadSource(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only the steps of ordinary programs have source lines")
	}
	_, file, line, _ := runtime.Caller(0) // this line
	s := readSource(readLineTable(), fmt.Sprint("source_test.go:", line))
	if s.File != file || s.Function != "TestReadSource" || !strings.HasSuffix(s.Code, "// this line") || len(s.Before) != 3 || len(s.After) != 3 {
		t.Errorf("got %+v", s)
	}
	for _, place := range []string{"source_test.go:1", "source_test.go:-1", "source_test.go:9999", "absent.go:3", "proc.go:200", ""} {
		if s := readSource(readLineTable(), place); s.Place != place || s.File != "" {
			t.Errorf("%q is %+v", place, s)
		}
	}
}

func TestUsersFileComesBeforeDependencies(t *testing.T) {
	for other, want := range map[string]string{
		"/mod/bolt@v1.4.0/db.go":  "/shop/db.go",
		"/shop/vendor/bolt/db.go": "/shop/db.go",
		"/shop/cache/db.go":       "",
	} {
		if got := onlyUsersFile([]runtime.Frame{{File: other}, {File: "/shop/db.go"}}); got != want {
			t.Errorf("beside %s the file is %q, want %q", other, got, want)
		}
	}
}

func TestCompleteKeepsAKnownFile(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only the steps of ordinary programs have source lines")
	}
	_, _, number, _ := runtime.Caller(0)
	known := finding.Line{Place: fmt.Sprint("source_test.go:", number), File: "/mod/lib@v1.0.0/source_test.go", Number: number}
	if got := Complete(finding.Location{At: known}).At; got.File != known.File {
		t.Errorf("the line is in %s, want %s", got.File, known.File)
	}
}
