package shrinker

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/gotest"
	"github.com/hmdsefi/faultline/internal/textfile"
	"github.com/hmdsefi/faultline/shrink"
)

// Cache holds the verdicts of a search. While the search runs they are appended to a file in
// the artifact directory, so that an interrupted search can be resumed. A cache is valid for
// one test binary and one failure.
type Cache struct {
	verdicts shrink.Memory
	Lines    bytes.Buffer // Lines is the content of the file.
	file     io.Writer    // to append to; nil if there is none
}

// cacheHeader is the first line of the file.
type cacheHeader struct {
	Format    string `json:"format"`
	Version   int    `json:"version"`
	Binary    string `json:"binary"`    // SHA-256 of the test's executable
	Signature string `json:"signature"` // of the failure that is to be kept
}

// cacheLine is a verdict, or a message about the progress.
type cacheLine struct {
	List    string `json:"list,omitempty"` // key of a list that was tested
	Verdict string `json:"verdict,omitempty"`
	Say     string `json:"say,omitempty"`
}

const cacheFormat = "faultline/shrink"

var verdictNames = [...]string{shrink.Gone: "gone", shrink.Same: "same", shrink.Other: "other"}

// NewCache returns an empty cache for the failure with that signature.
func NewCache(signature string) *Cache {
	m := &Cache{verdicts: shrink.Memory{}}
	m.write(cacheHeader{cacheFormat, 1, gotest.BinaryHash(), signature})
	return m
}

// ReadCache returns the cache that an earlier search left in a directory. It ignores files for
// another binary or failure, and truncated lines.
func ReadCache(dir, signature string) *Cache {
	m := NewCache(signature)
	data, err := textfile.ReadBytes(filepath.Join(dir, artifact.ShrinkFile), textfile.MaxData)
	if err != nil {
		return m
	}
	scan := bufio.NewScanner(bytes.NewReader(data))
	var head cacheHeader
	if !scan.Scan() || json.Unmarshal(scan.Bytes(), &head) != nil ||
		head != (cacheHeader{cacheFormat, 1, gotest.BinaryHash(), signature}) {
		return m
	}
	for scan.Scan() {
		var l cacheLine
		if json.Unmarshal(scan.Bytes(), &l) != nil {
			continue
		}
		if v := slices.Index(verdictNames[:], l.Verdict); l.List != "" && v >= 0 {
			m.learn(l.List, shrink.Verdict(v))
			m.verdicts[l.List] = shrink.Verdict(v)
		}
	}
	return m
}

func (m *Cache) learn(key string, v shrink.Verdict) {
	m.write(cacheLine{List: key, Verdict: verdictNames[v]})
}

// Log appends a message about the progress.
func (m *Cache) Log(text string) { m.write(cacheLine{Say: text}) }

func (m *Cache) write(line any) {
	data, _ := json.Marshal(line) // it has only strings and numbers
	data = append(data, '\n')
	m.Lines.Write(data)
	if m.file != nil {
		_, _ = m.file.Write(data) // the search does not need the file
	}
}

// KeepIn writes the cache to a file in a directory and appends new verdicts until done is
// called. Errors are ignored: the search does not need the file.
func (m *Cache) KeepIn(dir string) (done func()) {
	if dir == "" {
		return func() {}
	}
	f, err := os.CreateTemp(dir, ".shrink*")
	if err != nil {
		return func() {}
	}
	if _, err = f.Write(m.Lines.Bytes()); err == nil {
		err = os.Rename(f.Name(), filepath.Join(dir, artifact.ShrinkFile))
	}
	if err != nil {
		_ = f.Close()
		_ = os.Remove(f.Name())
		return func() {}
	}
	m.file = f
	return func() { m.file = nil; _ = f.Close() }
}
