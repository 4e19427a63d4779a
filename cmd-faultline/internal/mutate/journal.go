package mutate

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/protocol"
)

// journal keeps each verdict as soon as it is known, so that the next command goes on where this one has stopped.
type journal struct {
	file     string
	key      string // see [judge.key]
	verdicts map[string]Verdict
}

type entry struct {
	Key, ID string
	Verdict
}

// openJournal reads the verdicts that have a key. It drops all others, and a line that a crash has cut.
func openJournal(dir, key string) (*journal, error) {
	j := &journal{file: filepath.Join(dir, "verdicts.jsonl"), key: key, verdicts: map[string]Verdict{}}
	text, err := os.ReadFile(j.file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var kept []byte
	for line := range strings.SplitSeq(string(text), "\n") {
		var e entry
		if json.Unmarshal([]byte(line), &e) == nil && e.Key == key {
			j.verdicts[e.ID], kept = e.Verdict, append(kept, line+"\n"...)
		}
	}
	return j, os.WriteFile(j.file, kept, 0o644)
}

func (j *journal) add(m *Mutant) error {
	return protocol.AppendLine(j.file, entry{j.key, m.ID, m.Verdict})
}

// key returns a hash of all that a verdict depends on: the code, the settings, the failures that catch nothing, the pins,
// and the first seed of each test. That seed stands for the other files that a test reads. The later runs are left
// out, because a slow machine may not make them all.
func (j *judge) key(moduleDir string) (string, error) {
	sum := sha256.New()
	code, err := os.Open(j.binary.path)
	if err != nil {
		return "", err
	}
	defer func() { _ = code.Close() }()
	if _, err := io.Copy(sum, code); err != nil {
		return "", err
	}
	entries, err := accepted.Read(moduleDir)
	settings := slices.DeleteFunc(os.Environ(), func(s string) bool { return !strings.HasPrefix(s, "FAULTLINE_") })
	slices.Sort(settings)
	parts := []any{settings, entries.Entries, j.known}
	for _, test := range j.tests {
		for i, run := range test.runs {
			if i == 0 || run.IsGiven || test.runs[i-1].IsGiven || test.runs[i-1].Test != run.Test {
				parts = append(parts, run.Test, run.Hash)
			}
		}
	}
	_ = json.NewEncoder(sum).Encode(parts) // it has only plain values
	return fmt.Sprintf("%.8x", sum.Sum(nil)), err
}
