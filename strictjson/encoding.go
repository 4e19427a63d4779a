package strictjson

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"unicode/utf16"
	"unicode/utf8"
)

// byteOrderMark is U+FEFF in UTF-8, which some editors put before a text.
const byteOrderMark = "\xef\xbb\xbf"

// UTF8 returns the text that [NewReader] reads from some bytes. [Document] does that by itself.
func UTF8(text []byte) []byte {
	if order, mark := markOf(text); order == nil {
		return text[mark:]
	}
	out, err := io.ReadAll(NewReader(bytes.NewReader(text)))
	if err != nil { // the text ends within a character: leave it to the JSON decoder
		return append(out, text[len(text)-1])
	}
	return out
}

// NewReader returns a reader of a text in UTF-8, without its byte-order mark. Only that mark says that the text is in
// UTF-16, in which some shells save the output of programs. Any other text is passed on as it is.
func NewReader(r io.Reader) io.Reader {
	b := bufio.NewReader(r)
	start, _ := b.Peek(len(byteOrderMark)) // an error comes again with the next read
	order, mark := markOf(start)
	_, _ = b.Discard(mark) // they are in the buffer
	if order == nil {
		return b
	}
	return &utf16Reader{r: b, order: order}
}

// markOf returns the order of bytes of a text in UTF-16, or nil, and the length of its mark.
func markOf(text []byte) (order binary.ByteOrder, length int) {
	switch {
	case bytes.HasPrefix(text, []byte(byteOrderMark)):
		return nil, len(byteOrderMark)
	case bytes.HasPrefix(text, []byte{0xff, 0xfe}):
		return binary.LittleEndian, 2
	case bytes.HasPrefix(text, []byte{0xfe, 0xff}):
		return binary.BigEndian, 2
	}
	return nil, 0
}

// utf16Reader turns UTF-16 into UTF-8.
type utf16Reader struct {
	r     *bufio.Reader
	order binary.ByteOrder
	out   []byte // converted, and not read yet
}

func (u *utf16Reader) Read(p []byte) (int, error) {
	for len(u.out) < len(p) && len(u.out) < 4096 {
		c, err := u.unit()
		if err != nil {
			if len(u.out) > 0 && errors.Is(err, io.EOF) {
				break
			}
			n := copy(p, u.out)
			u.out = u.out[n:]
			return n, err
		}
		if utf16.IsSurrogate(c) {
			c = u.pair(c)
		}
		u.out = utf8.AppendRune(u.out, c)
	}
	n := copy(p, u.out)
	u.out = u.out[n:]
	return n, nil
}

// unit reads two bytes.
func (u *utf16Reader) unit() (rune, error) {
	var b [2]byte
	if _, err := io.ReadFull(u.r, b[:]); err != nil {
		return 0, err
	}
	return rune(u.order.Uint16(b[:])), nil
}

// pair returns the character that a surrogate begins.
func (u *utf16Reader) pair(first rune) rune {
	next, err := u.r.Peek(2)
	if err != nil {
		return utf8.RuneError
	}
	c := utf16.DecodeRune(first, rune(u.order.Uint16(next)))
	if c != utf8.RuneError {
		_, _ = u.r.Discard(2) // they are in the buffer
	}
	return c
}
