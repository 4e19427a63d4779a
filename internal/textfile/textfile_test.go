package textfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func write(t *testing.T, content string) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "list.txt")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestOnlyAMarkChangesTheEncoding(t *testing.T) {
	for content, want := range map[string]string{
		"":                      "",
		"aé":                    "aé",
		"\ufeffaé":              "aé",
		"\xff\xfea\x00\xe9\x00": "aé",
		"\xfe\xff\x00a\x00\xe9": "aé",
		"a\x00b\x00":            "a\x00b\x00",
		"a\xe9":                 "a\xe9",
	} {
		if got, err := Read(write(t, content), MaxList); got != want || err != nil {
			t.Errorf("%q is read as %q, %v; want %q", content, got, err, want)
		}
	}
	if _, err := Read(write(t, "\xff\xfea\x00b"), MaxList); err == nil || !strings.Contains(err.Error(), "list.txt ends within a character") {
		t.Errorf("half a character gives the error %v", err)
	}
}

func TestLimit(t *testing.T) {
	const limit = 1 << 20
	path := write(t, strings.Repeat("x", limit))
	if text, err := Read(path, limit); len(text) != limit || err != nil {
		t.Errorf("a file at the limit gives %d bytes, %v", len(text), err)
	}
	if err := os.Truncate(path, limit+1); err != nil {
		t.Fatal(err)
	}
	const want = " is larger than 1 MiB, the most that is read; make it smaller"
	if _, err := Read(path, limit); err == nil || err.Error() != path+want {
		t.Errorf("a larger file gives the error %v", err)
	}
	if _, err := Read(path+".gone", limit); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing file gives the error %v", err)
	}
}

func TestPipeIsReadUpToTheLimit(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = r.Close() }()
	go func() {
		defer func() { _ = w.Close() }()
		_, _ = w.Write(make([]byte, 2<<20)) // the reader gives up before the end
	}()
	if _, err := ReadOpen(r, "the pipe", 1<<20); err == nil || !strings.Contains(err.Error(), "the pipe is larger than 1 MiB") {
		t.Errorf("the error is %v", err)
	}
}
