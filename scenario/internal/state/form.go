package state

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
)

// form says how the values of a field are taken apart. A mask changes the form of a field that cannot be compared as
// it was parsed.
type form uint8

const (
	asParsed   form = iota
	asEntries       // an object whose keys are IDs is a list of entries
	asLines         // the lines of a page do not stay with their blocks, as when rows in any order are numbered
	asBase64        // a string is a document in base64
	asProtobuf      // a string is a message in the wire format of Protocol Buffers
)

// open returns a value in the form in which it is compared.
func (m *Mask) open(f Field, value any) any {
	if opened, ok := m.forms[f].open(value); ok {
		value = opened
	} else if f.path == (path{}) && isBinary(textOf(value)) {
		value = parseText(textOf(value))
	}
	return m.withoutIgnoredLines(f, value)
}

// open reports false if the value does not have the form.
func (f form) open(value any) (opened any, ok bool) {
	switch f {
	case asEntries:
		var entries []any
		members, isObject := value.(map[string]any)
		for _, key := range keysOf(value) {
			entries = append(entries, entry{key, members[key]})
		}
		return entries, isObject
	case asLines:
		return flattened(itemsOf(value)), kindOf(value) == list
	case asBase64:
		return parseBase64(textOf(value))
	case asProtobuf:
		return parseProtobuf(textOf(value))
	}
	return nil, false
}

// encodingOf returns the encoding that all texts have, or asParsed.
func encodingOf(texts []string) form {
	const shortest = 8 // fewer random bytes can have an encoding by chance
	for _, encoding := range []form{asBase64, asProtobuf} {
		lacks := func(text string) bool {
			_, ok := encoding.open(text)
			return !ok || len(text) < shortest || encoding == asProtobuf && !isBinary(text)
		}
		if !slices.ContainsFunc(texts, lacks) {
			return encoding
		}
	}
	return asParsed
}

// parseBase64 reports false for random bytes and for a single word, which are tokens and no documents.
func parseBase64(text string) (value any, ok bool) {
	encoding := base64.RawStdEncoding
	if strings.ContainsAny(text, "-_") {
		encoding = base64.RawURLEncoding
	}
	data, err := encoding.DecodeString(strings.TrimRight(text, "="))
	if err != nil {
		return nil, false
	}
	value = Parse(data)
	if isBinary(textOf(value)) {
		return parseProtobuf(textOf(value))
	}
	return value, kindOf(value) > scalar || strings.ContainsAny(textOf(value), separators)
}

// parseProtobuf returns an object that has a list of values for each field number. An inner message stays a string.
func parseProtobuf(text string) (value any, ok bool) {
	const highestField = 2047 // with a tag of two bytes; random bytes tend to have higher numbers
	message := map[string]any{}
	for data := []byte(text); len(data) > 0; {
		tag, n := binary.Uvarint(data)
		field, wireType := tag>>3, tag&7
		if n <= 0 || field == 0 || field > highestField {
			return nil, false
		}
		if value, data = cutWireValue(wireType, data[n:]); value == nil {
			return nil, false
		}
		key := strconv.FormatUint(field, 10)
		message[key] = append(itemsOf(message[key]), value)
	}
	return message, text != ""
}

// cutWireValue returns nil if the data does not begin with a value of the type.
func cutWireValue(wireType uint64, data []byte) (value any, rest []byte) {
	const varint, fixed64, delimited, fixed32 = 0, 1, 2, 5
	number := func(v uint64) json.Number { return json.Number(strconv.FormatInt(int64(v), 10)) }
	switch v, n := binary.Uvarint(data); {
	case wireType == varint && n > 0:
		return number(v), data[n:]
	case wireType == delimited && n > 0 && v <= uint64(len(data)-n):
		return string(data[n:][:v]), data[n:][v:]
	case wireType == fixed64 && len(data) >= 8:
		return number(binary.LittleEndian.Uint64(data)), data[8:]
	case wireType == fixed32 && len(data) >= 4:
		return number(uint64(binary.LittleEndian.Uint32(data))), data[4:]
	}
	return nil, nil
}

// withoutIgnoredLines returns a text without the lines in which a word fits a name such as "go_*".
func (m *Mask) withoutIgnoredLines(f Field, value any) any {
	for _, name := range m.ignoredNames {
		if prefix, isPrefix := strings.CutSuffix(name, "*"); isPrefix && kindOf(value) == list && f.isLine() {
			fits := func(line any) bool { return hasWordWithPrefix(line, prefix) }
			value = slices.DeleteFunc(slices.Clone(itemsOf(value)), fits)
		}
	}
	return value
}

func hasWordWithPrefix(line any, prefix string) bool {
	text, _ := line.(string)
	begins := func(word string) bool { return strings.HasPrefix(word, prefix) }
	return strings.Contains(text, prefix) && slices.ContainsFunc(strings.FieldsFunc(text, endsWord), begins)
}
