package cli

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
)

// replace writes a file of a directory aside and renames it. A link in its
// place is replaced, not followed.
func replace(dir, name string, data []byte) (err error) {
	f, err := os.CreateTemp(dir, "."+name+".*")
	if where, ok := errors.AsType[*fs.PathError](err); ok { // it names the temporary file
		return fmt.Errorf("%s cannot be written (%w); name a file in a directory that is there and can be written to", filepath.Join(dir, name), where.Err)
	}
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			_ = os.Remove(f.Name())
		}
	}()
	_, err = f.Write(data)
	if err := errors.Join(err, f.Close(), os.Chmod(f.Name(), 0o644)); err != nil {
		return err
	}
	return os.Rename(f.Name(), filepath.Join(dir, name))
}

// printJSON writes a value for programs, indented for people.
func printJSON(w io.Writer, v any) error {
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	return enc.Encode(v)
}

// rawRecord returns a record as trace.jsonl has it; nil for none.
func rawRecord(r *kernel.Record) json.RawMessage {
	if r == nil {
		return nil
	}
	return artifact.AppendRecord(nil, r)
}

func rawRecords(list []kernel.Record) []json.RawMessage {
	out := make([]json.RawMessage, len(list))
	for i := range list {
		out[i] = rawRecord(&list[i])
	}
	return out
}

// lines writes lines. Flush returns the first error.
type lines struct{ *bufio.Writer }

func (s *session) lines() *lines { return &lines{bufio.NewWriterSize(s.Out, 64<<10)} }

func (l *lines) print(parts ...string) { _, _ = l.WriteString(strings.Join(parts, "") + "\n") }

// compactJSON returns a value as one line.
func compactJSON(v any) string {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(v); err != nil {
		return fmt.Sprintf("{\"error\":%q}", err.Error())
	}
	return string(bytes.TrimSuffix(b.Bytes(), []byte("\n")))
}
