package strictjson

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"iter"
)

// LineFormat is a format of JSON Lines files whose first line is a header with only the fields
// "format" and "version". All fields must be set.
type LineFormat struct {
	Name     string // value of the field "format"
	Version  int    // newest version that the caller reads
	MaxLine  int    // longest line, in bytes
	MaxBytes int64  // largest file, in bytes
	What     string // such as "a trace", for messages
	Writer   string // what writes such files, for messages
}

// Scan checks the header of a file, and yields each further line without its newline. A line is
// valid until the next iteration. An error names the file and the line, and ends the sequence. The
// text goes through [NewReader]. Blank lines are skipped, and the last line needs no newline.
func (f LineFormat) Scan(r io.Reader, file string) iter.Seq2[Document, error] {
	return func(yield func(Document, error) bool) {
		l := lines{LineFormat: f, r: bufio.NewReaderSize(NewReader(r), 64<<10), file: file}
		if err := l.header(); err != nil {
			yield(Document{}, err)
			return
		}
		for {
			line, err := l.next()
			if err == nil && len(bytes.TrimSpace(line)) == 0 {
				continue
			}
			if errors.Is(err, errEnd) || !yield(Document{file, l.n, line}, err) || err != nil {
				return
			}
		}
	}
}

var errEnd = errors.New("there are no more lines")

// lines reads the lines of a file.
type lines struct {
	LineFormat
	r    *bufio.Reader
	file string
	n    int   // number of the last line
	read int64 // bytes so far
	buf  []byte
}

// next returns the next line without its newline, or errEnd.
func (l *lines) next() ([]byte, error) {
	l.n++
	l.buf = l.buf[:0]
	for {
		part, err := l.r.ReadSlice('\n')
		l.read += int64(len(part))
		if l.read > l.MaxBytes {
			return nil, l.errorf("the file is larger than %d bytes; read it with other tools, in parts", l.MaxBytes)
		}
		if err == nil && len(l.buf) == 0 && len(part) <= l.MaxLine+1 {
			return part[:len(part)-1], nil
		}
		l.buf = append(l.buf, part...)
		switch {
		case len(l.buf) > l.MaxLine+1:
			return nil, l.errorf("the line is longer than %d bytes; it was not written by %s", l.MaxLine, l.Writer)
		case err == nil:
			return l.buf[:len(l.buf)-1], nil
		case errors.Is(err, bufio.ErrBufferFull):
		case errors.Is(err, io.EOF) && len(l.buf) == 0:
			return nil, errEnd
		case errors.Is(err, io.EOF):
			return l.buf, nil
		default:
			return nil, l.errorf("%w", err)
		}
	}
}

func (l *lines) errorf(msg string, args ...any) error {
	return fmt.Errorf("%s:%d: %w", l.file, l.n, fmt.Errorf(msg, args...))
}

func (l *lines) header() error {
	line, err := l.next()
	if errors.Is(err, errEnd) {
		return l.errorf("the file is empty; %s starts with a line with format and version", l.What)
	}
	if err != nil {
		return err
	}
	d := Document{File: l.file, Line: l.n, Data: line}
	if err := d.Header(l.Name, l.Version); err != nil {
		return err
	}
	var head struct {
		Format  string `json:"format"`
		Version int    `json:"version"`
	}
	return d.Decode(&head)
}
