package bugs

import (
	"fmt"
	"strings"

	"github.com/hmdsefi/faultline/simdisk"
)

// Records returns the whole records at the beginning of a file in which each is
// a line. What a crash has left out in the middle reads as zeros, and ends them.
func Records(data []byte) []string {
	var out []string
	for line := range strings.Lines(string(data)) {
		record, whole := strings.CutSuffix(line, "\n")
		if !whole || strings.Contains(record, "\x00") {
			break
		}
		out = append(out, record)
	}
	return out
}

// ReadSeries returns the [Records] of the files that are called after a prefix (log-000001,
// log-000002, …), and the number of the last file.
func ReadSeries(disk *simdisk.Volume, prefix string) (records []string, last int, err error) {
	files, err := disk.ReadDir(".")
	if err != nil {
		return nil, 0, err
	}
	for _, f := range files { // in the order of their names
		if _, err := fmt.Sscanf(f.Name(), prefix+"-%d", &last); err != nil {
			continue
		}
		data, err := disk.ReadFile(f.Name())
		if err != nil {
			return nil, 0, err
		}
		records = append(records, Records(data)...)
	}
	return records, last, nil
}
