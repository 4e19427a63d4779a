package wire

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// OIDs of the types of numbers with a fraction.
const (
	oidFloat4  = 700
	oidFloat8  = 701
	oidNumeric = 1700
)

// showValue is describeValue with numbers as numbers. The text of describeValue is in the hash of a trace, so it
// cannot change.
func showValue(value []byte, binary bool, oid int64) string {
	r := &Reader{value}
	switch {
	case binary && oid == oidFloat4 && len(value) == 4:
		return strconv.FormatFloat(float64(math.Float32frombits(uint32(r.Int(4)))), 'f', -1, 32)
	case binary && oid == oidFloat8 && len(value) == 8:
		return strconv.FormatFloat(math.Float64frombits(uint64(r.Int(8))), 'f', -1, 64)
	case binary && oid == oidNumeric && len(value) >= 8:
		return readNumeric(r)
	}
	switch text := describeValue(value, binary, oid); oid {
	case oidInt2, oidInt4, oidInt8, oidFloat4, oidFloat8, oidNumeric:
		return strings.Trim(text, "'")
	default:
		return text
	}
}

// readNumeric reads the binary form of the type numeric, whose digits have the base 10,000.
func readNumeric(r *Reader) string {
	count, weight, sign, scale := r.Int(2), r.Int(2), uint16(r.Int(2)), int(max(r.Int(2), 0))
	if special := map[uint16]string{0xc000: "NaN", 0xd000: "Infinity", 0xf000: "-Infinity"}[sign]; special != "" {
		return special
	}
	digit := func(power int64) int64 {
		if power > weight || power <= weight-count {
			return 0
		}
		return r.Int(2)
	}
	whole, fraction := strconv.FormatInt(digit(max(weight, 0)), 10), ""
	for power := weight - 1; power >= 0 && len(whole) <= maxValue; power-- {
		whole += fmt.Sprintf("%04d", digit(power))
	}
	scale = min(scale, maxValue)
	for power := int64(-1); len(fraction) < scale; power-- {
		fraction += fmt.Sprintf("%04d", digit(power))
	}
	if sign != 0 {
		whole = "-" + whole
	}
	return strings.TrimSuffix(whole+"."+fraction[:scale], ".")
}
