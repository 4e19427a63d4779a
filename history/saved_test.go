package history_test

import (
	"encoding/binary"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/hmdsefi/faultline/history"
)

// TestReadSaved: a history is read as editors and shells save it.
func TestReadSaved(t *testing.T) {
	text := head + strings.Replace(good, `"c1"`, `"cé"`, 1)
	wide := []byte{0xff, 0xfe}
	for _, c := range utf16.Encode([]rune(text)) {
		wide = binary.LittleEndian.AppendUint16(wide, c)
	}
	for name, saved := range map[string]string{
		"byte-order mark":  "\xef\xbb\xbf" + text,
		"CRLF":             strings.ReplaceAll(text, "\n", "\r\n"),
		"UTF-16":           string(wide),
		"no final newline": strings.TrimSuffix(text, "\n"),
		"blank last line":  text + "\r\n",
	} {
		ops, err := history.Read(strings.NewReader(saved), "h.jsonl")
		if err != nil || len(ops) != 1 || ops[0].Process != "cé" {
			t.Errorf("%s: %v, %v", name, ops, err)
		}
	}
	if _, err := history.Read(strings.NewReader(string(wide[:len(wide)-8])), "h.jsonl"); err == nil || !strings.Contains(err.Error(), "the file was truncated") {
		t.Errorf("truncated: %v", err)
	}
}
