package history

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"

	"github.com/hmdsefi/faultline/strictjson"
)

// Value is an input, an output or an accessed value, as [Read] returns it.
type Value struct {
	JSON json.RawMessage // compact JSON, as written; nil if the value has no JSON form
	Text string          // the value's text, see [Text]; empty if the JSON is sufficient
}

// String returns the value in human-readable form. It returns Text if that is
// set. Otherwise it returns a JSON string unquoted, and other JSON unchanged.
func (v Value) String() string {
	if v.Text != "" {
		return v.Text
	}
	var s string
	if len(v.JSON) > 0 && v.JSON[0] == '"' && json.Unmarshal(v.JSON, &s) == nil {
		return s
	}
	return string(v.JSON)
}

// MarshalJSON returns the JSON that was read, or the text as a JSON string.
func (v Value) MarshalJSON() ([]byte, error) {
	if v.JSON == nil {
		return strictjson.AppendString(nil, v.Text), nil
	}
	return v.JSON, nil
}

// Text formats a value in human-readable form, using its String or Error method
// if it has one. Strings are unchanged, nil is empty, and all other values
// become JSON. If JSON would omit parts of a value, such as unexported fields,
// Text includes them, as in {name:"a" list:[1 2]}.
func Text(v any) string {
	if text, ok := ownText(v); ok {
		return text
	}
	if !hides(reflect.ValueOf(v), 0) {
		if data, err := marshal(v); err == nil {
			return string(data)
		}
	}
	return show(reflect.ValueOf(v), 0)
}

// ownText returns the text of values that bring one of their own.
func ownText(v any) (string, bool) {
	switch v := v.(type) {
	case nil:
		return "", true
	case string:
		return v, true
	case json.RawMessage:
		return string(v), true
	case error:
		return v.Error(), true
	case fmt.Stringer:
		return v.String(), true
	}
	return "", false
}

// marshal is json.Marshal without the escapes that are meant for HTML pages.
func marshal(v any) ([]byte, error) {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(v); err != nil {
		return nil, err
	}
	return bytes.TrimSuffix(b.Bytes(), []byte("\n")), nil
}
