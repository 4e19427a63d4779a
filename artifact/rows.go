package artifact

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// rowsHeader is the first line of a file that has one JSON object per line.
type rowsHeader struct {
	Format  string `json:"format"`
	Version int    `json:"version"`
	Rows    int    `json:"rows"`
}

// encodeRows returns a header and one line for each row.
func encodeRows[T LogLine | DiskFile | Exchange](format string, rows []T) []byte {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	_ = enc.Encode(rowsHeader{format, Version, len(rows)}) // these types always encode
	for i := range rows {
		_ = enc.Encode(&rows[i])
	}
	return b.Bytes()
}

// parseRows reads what encodeRows wrote. Errors name the path.
func parseRows[T LogLine | DiskFile | Exchange](data []byte, format, path string) ([]T, error) {
	const fix = "get the file again in whole"
	first, rest, _ := bytes.Cut(data, []byte("\n"))
	var header rowsHeader
	if err := json.Unmarshal(first, &header); err != nil || header.Format != format {
		return nil, fmt.Errorf("%s:1: the line is no header of the format %q; %s", path, format, fix)
	}
	if header.Version != Version {
		return nil, fmt.Errorf("%s:1: version %d is unknown; use a newer faultline", path, header.Version)
	}
	var rows []T
	for line := range bytes.Lines(rest) {
		var row T
		if err := json.Unmarshal(line, &row); err != nil {
			return nil, fmt.Errorf("%s:%d: %w; %s", path, len(rows)+2, err, fix)
		}
		rows = append(rows, row)
	}
	if len(rows) != header.Rows {
		return nil, fmt.Errorf("%s: it has %d lines after the header, but the header says %d; %s", path, len(rows), header.Rows, fix)
	}
	return rows, nil
}
