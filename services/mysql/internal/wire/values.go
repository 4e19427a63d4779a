package wire

import (
	"bytes"
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hmdsefi/faultline/internal/sqltext"
)

// These are the types whose values are not plain strings.
const (
	typeTiny      = 1
	typeShort     = 2
	typeLong      = 3
	typeFloat     = 4
	typeDouble    = 5
	typeTimestamp = 7
	typeLongLong  = 8
	typeInt24     = 9
	typeDate      = 10
	typeTime      = 11
	typeDateTime  = 12
	typeYear      = 13
	typeDecimal   = 246
)

// valueType is the type of a column or a parameter.
type valueType struct {
	code       byte
	isUnsigned bool
}

// integerSize returns the size of an integer in the binary protocol, or 0 for another type.
func (t valueType) integerSize() uint64 {
	switch t.code {
	case typeTiny:
		return 1
	case typeShort, typeYear:
		return 2
	case typeLong, typeInt24:
		return 4
	case typeLongLong:
		return 8
	}
	return 0
}

// describe returns a value of the text protocol as a short literal.
func (t valueType) describe(value []byte) string {
	switch {
	case !utf8.Valid(value) || bytes.ContainsFunc(value, isUnprintable):
		return sqltext.Shorten(fmt.Sprintf("0x%x", value[:min(len(value), maxValue)]), maxValue)
	case t.integerSize() > 0, t.code == typeFloat, t.code == typeDouble, t.code == typeDecimal:
		return sqltext.Shorten(string(value), maxValue)
	}
	return "'" + whiteSpace.Replace(sqltext.Shorten(string(value), maxValue)) + "'"
}

// whiteSpace escapes the control characters that ordinary text has.
var whiteSpace = strings.NewReplacer("\n", `\n`, "\r", `\r`, "\t", `\t`)

func isUnprintable(r rune) bool { return unicode.IsControl(r) && !strings.ContainsRune("\n\r\t", r) }

// readBinary reads a value of the binary protocol as a short literal.
func (t valueType) readBinary(r *reader) string {
	switch size := t.integerSize(); {
	case size > 0 && t.isUnsigned:
		return strconv.FormatUint(r.uint(size), 10)
	case size > 0:
		unused := 64 - 8*size
		return strconv.FormatInt(int64(r.uint(size)<<unused)>>unused, 10)
	}
	switch t.code {
	case typeFloat:
		return fmt.Sprint(math.Float32frombits(uint32(r.uint(4))))
	case typeDouble:
		return fmt.Sprint(math.Float64frombits(r.uint(8)))
	case typeDate, typeDateTime, typeTimestamp:
		r = &reader{r.text()}
		date := fmt.Sprintf("%04d-%02d-%02d", r.uint(2), r.uint(1), r.uint(1))
		if t.code != typeDate {
			date += " " + readClock(r, 0)
		}
		return "'" + date + "'"
	case typeTime:
		r = &reader{r.text()}
		sign := strings.Repeat("-", int(r.uint(1)))
		return "'" + sign + readClock(r, r.uint(4)) + "'"
	}
	return t.describe(r.text())
}

func readClock(r *reader, days uint64) string {
	clock := fmt.Sprintf("%02d:%02d:%02d.%06d", 24*days+r.uint(1), r.uint(1), r.uint(1), r.uint(4))
	return strings.TrimSuffix(clock, ".000000")
}

// skipNull reads the next value of a text row if that value is NULL.
func (r *reader) skipNull() (isNull bool) {
	r.rest, isNull = bytes.CutPrefix(r.rest, []byte{0xfb})
	return isNull
}

// bitmap says which values of the binary protocol are NULL.
type bitmap []byte

func (r *reader) bitmap(bits int) bitmap { return r.bytes(uint64(bits+7) / 8) }

func (b bitmap) has(i int) bool { return i/8 < len(b) && b[i/8]>>(i%8)&1 != 0 }

// column is a column of a result.
type column struct {
	valueType
	name string
}

func readColumn(p Packet) column {
	const flagUnsigned = 1 << 5
	r := reader{p.Payload}
	for range 4 { // the catalog, the database, and two names of the table
		r.text()
	}
	name := string(r.text())
	r.text()   // the name without an alias
	r.bytes(7) // two lengths and the collation
	return column{valueType{byte(r.uint(1)), r.uint(2)&flagUnsigned != 0}, name}
}

// prepared is a prepared statement.
type prepared struct {
	sql        string
	parameters []parameter
}

type parameter struct {
	valueType
	longData string // describes a value that the client has sent ahead; may be empty
}

// addLongData reads the rest of COM_STMT_SEND_LONG_DATA.
func (p *prepared) addLongData(r *reader) {
	if i := int(r.uint(2)); i < len(p.parameters) && p.parameters[i].longData == "" {
		p.parameters[i].longData = valueType{}.describe(r.rest)
	}
}

// bind reads the rest of COM_STMT_EXECUTE, and describes the parameters.
func (p *prepared) bind(r *reader) (values []string) {
	r.bytes(5) // the flags and the number of iterations
	nulls := r.bitmap(len(p.parameters))
	if hasTypes := r.uint(1) != 0; hasTypes {
		for i := range p.parameters {
			p.parameters[i].valueType = valueType{byte(r.uint(1)), r.uint(1) != 0}
		}
	}
	for i, parameter := range p.parameters {
		switch {
		case parameter.longData != "":
			values = append(values, parameter.longData)
			p.parameters[i].longData = ""
		case nulls.has(i):
			values = append(values, "NULL")
		default:
			values = append(values, parameter.readBinary(r))
		}
	}
	return values
}
