package strictjson

import (
	"encoding/binary"
	"io"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"
)

// inUTF16 encodes a text.
func inUTF16(order binary.AppendByteOrder, text string) string {
	var out []byte
	for _, c := range utf16.Encode([]rune(text)) {
		out = order.AppendUint16(out, c)
	}
	return string(out)
}

// TestSavedByEditors: files are read as editors and shells save them, and errors
// name the right line.
func TestSavedByEditors(t *testing.T) {
	const text = "{\"name\": \"a𝄞é\",\r\n \"count\": 3}\r\n"
	for name, encode := range map[string]func(string) string{
		"plain":                 func(s string) string { return s },
		"byte-order mark":       func(s string) string { return byteOrderMark + s },
		"UTF-16":                func(s string) string { return inUTF16(binary.LittleEndian, "\ufeff"+s) },
		"UTF-16, big end first": func(s string) string { return inUTF16(binary.BigEndian, "\ufeff"+s) },
	} {
		d := Document{File: "f", Line: 1, Data: []byte(encode(text))}
		var v outer
		if err := d.Decode(&v); err != nil || v.Name != "a𝄞é" || v.Count != 3 {
			t.Errorf("%s: %+v, %v", name, v, err)
		}
		if err := d.Errorf("count", "wrong"); err.Error() != "f:2: field count: wrong" {
			t.Errorf("%s: %v", name, err)
		}
		d.Data = []byte(encode("{\"format\": \"x\"}"))
		if err := d.Header("y", 1); err == nil {
			t.Errorf("%s: the header was not read", name)
		}
		got, err := io.ReadAll(iotest.OneByteReader(NewReader(iotest.OneByteReader(strings.NewReader(encode(text))))))
		if string(got) != text || err != nil {
			t.Errorf("%s: read %q, %v", name, got, err)
		}
	}
	for _, cut := range []string{"", "{", inUTF16(binary.LittleEndian, text), "\xff\xfe", "\xff\xfe{", "\xff\xfe{\x00\x22", "\xff\xfe\x34\xd8", "\xef\xbb\xbf"} {
		if err := (Document{File: "f", Line: 1, Data: []byte(cut)}).Decode(&outer{}); err == nil {
			t.Errorf("%q is no error", cut)
		}
	}
}

// TestDeep: the effort for lists in lists grows with their number, and there is an
// end to it.
func TestDeep(t *testing.T) {
	nested := func(n int) Document {
		text := `{"name": "a", "count": 1, "any": ` + strings.Repeat("[", n) + strings.Repeat("]", n) + "}"
		return Document{File: "f", Line: 1, Data: []byte(text)}
	}
	if err := nested(maxDepth - 1).Decode(&outer{}); err != nil {
		t.Error(err)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	err := nested(400_000).Decode(&outer{})
	runtime.ReadMemStats(&after)
	tooDeep := regexp.MustCompile("more than 10000 deep|exceeded max depth") // the decoder may notice it first
	if err == nil || !tooDeep.MatchString(err.Error()) || len(err.Error()) > maxPath+120 {
		t.Errorf("got %v", err)
	}
	if mb := (after.TotalAlloc - before.TotalAlloc) >> 20; mb > 20 {
		t.Errorf("it took %d MB", mb)
	}
}
