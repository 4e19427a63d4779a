package strictjson

import (
	"fmt"
	"strings"
	"testing"
)

func TestLineFormat(t *testing.T) {
	const header = `{"format":"log","version":1}` + "\n"
	format := LineFormat{Name: "log", Version: 1, MaxLine: 40, MaxBytes: 100, What: "a log", Writer: "the logger"}
	long := strings.Repeat("x", 40) + "\n"
	for text, want := range map[string]string{
		header + "a\nb\n":                     "f:2 a;f:3 b;",
		"":                                    "f:1: the file is empty; a log starts",
		`{"format":"log","version":2}` + "\n": "f:1: field version: 2 is newer",
		header + "a\nb":                       "f:2 a;f:3 b;",
		header + "a\n\r\nb\n \n\n":            "f:2 a;f:4 b;",
		header + "x" + long:                   "f:2: the line is longer than 40 bytes; it was not written by the logger",
		header + long + long:                  "f:3: the file is larger than 100 bytes",
	} {
		got := ""
		for line, err := range format.Scan(strings.NewReader(text), "f") {
			if err != nil {
				got += err.Error()
			} else {
				got += fmt.Sprintf("%s:%d %s;", line.File, line.Line, line.Data)
			}
		}
		if !strings.Contains(got, want) || strings.HasSuffix(want, ";") && got != want {
			t.Errorf("%q gives %q, want %q", text, got, want)
		}
	}
}
