package artifact

import (
	"fmt"
	"io"
	"iter"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/strictjson"
)

// scanTrace reads a trace.jsonl one record at a time; name is the file name for errors. A record is
// valid until the next iteration. An error names the file, the line, the field and what to do, and
// ends the sequence. Files that an editor or a shell has saved in its own way are read as well, see
// [strictjson.NewReader].
func scanTrace(r io.Reader, name string) iter.Seq2[kernel.Record, error] {
	format := strictjson.LineFormat{Name: traceFormat, Version: Version, MaxLine: MaxLine, MaxBytes: MaxTrace, What: "a trace", Writer: "faultline"}
	return func(yield func(kernel.Record, error) bool) {
		var rec kernel.Record
		want := uint64(0)
		for line, err := range format.Scan(r, name) {
			if err == nil {
				if err = parseRecord(line.Data, &rec); err == nil && rec.Index != want {
					err = fmt.Errorf("field index: %d is out of order; the next one is %d", rec.Index, want)
				}
				if err != nil {
					err = fmt.Errorf("%s:%d: %w", name, line.Line, err)
				}
			}
			if !yield(rec, err) || err != nil {
				return
			}
			want++
		}
	}
}
