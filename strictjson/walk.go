package strictjson

import (
	"encoding"
	"encoding/json"
	"errors"
	"io"
	"reflect"
	"strconv"
	"strings"
)

// errFound ends the walk of a walker that seeks a field.
var errFound = errors.New("found")

// walker checks tokens against a type. A nil type takes any JSON.
type walker struct {
	Document
	dec   *json.Decoder
	path  []byte // of the value that is looked at, such as "faults[3].at"
	depth int    // how many lists and objects it is in
	seek  string // path at whose first token to stop with errFound
	found int64  // offset of that token
}

// maxDepth is how deep lists and objects may be in each other: as deep as
// encoding/json decodes them.
const maxDepth = 10_000

// maxPath is how many bytes of a path an error shows.
const maxPath = 80

func (w *walker) at(msg string, args ...any) error {
	return w.errorf(w.dec.InputOffset(), w.shownPath(), msg, args...)
}

func (w *walker) shownPath() string {
	if len(w.path) > maxPath {
		return strings.ToValidUTF8(string(w.path[:maxPath]), "") + "…"
	}
	return string(w.path)
}

func (w *walker) token() (json.Token, error) {
	tok, err := w.dec.Token()
	if err == nil {
		return tok, nil
	}
	// After a call of More, the decoder reports the end of the text as a syntax error.
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || err.Error() == "unexpected end of JSON input" {
		return nil, w.errorf(int64(len(w.Data)), w.shownPath(), "the text ends too early; the file was truncated, get it again in whole")
	}
	return nil, w.at("%s; correct the JSON", strings.TrimPrefix(err.Error(), "json: "))
}

func (w *walker) value(t reflect.Type) error {
	tok, err := w.token()
	if err != nil {
		return err
	}
	if w.seek != "" && string(w.path) == w.seek {
		w.found = w.dec.InputOffset()
		return errFound
	}
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t == reflect.TypeFor[json.RawMessage]() {
		t = nil
	}
	if d, ok := tok.(json.Delim); ok {
		if w.depth == maxDepth {
			return w.at("lists and objects are more than %d deep in each other; make the value flatter", maxDepth)
		}
		w.depth++
		defer func() { w.depth-- }()
		switch {
		case d == '{' && (t == nil || t.Kind() == reflect.Struct):
			return w.object(t)
		case d == '[' && (t == nil || t.Kind() == reflect.Slice):
			return w.array(t)
		}
	}
	if t == nil {
		return nil
	}
	return w.scalar(t, tok)
}

func (w *walker) scalar(t reflect.Type, tok json.Token) error {
	text, isText := tok.(string)
	if u, ok := reflect.New(t).Interface().(encoding.TextUnmarshaler); ok {
		if !isText {
			return w.at("want %s, found %s", wanted(t), found(tok))
		}
		if err := u.UnmarshalText([]byte(text)); err != nil {
			return w.at("%v", err)
		}
		return nil
	}
	num, isNum := tok.(json.Number)
	_, isBool := tok.(bool)
	var err error
	switch k := t.Kind(); {
	case k == reflect.String && isText, k == reflect.Bool && isBool:
		return nil
	case k >= reflect.Int && k <= reflect.Int64 && isNum:
		_, err = strconv.ParseInt(string(num), 10, t.Bits())
	case k >= reflect.Uint && k <= reflect.Uint64 && isNum:
		_, err = strconv.ParseUint(string(num), 10, t.Bits())
	default:
		return w.at("want %s, found %s", wanted(t), found(tok))
	}
	if err != nil {
		return w.at("%s is not %s that fits", num, wanted(t))
	}
	return nil
}

func (w *walker) array(t reflect.Type) error {
	var elem reflect.Type
	if t != nil {
		elem = t.Elem()
	}
	outer := len(w.path)
	for i := 0; w.dec.More(); i++ {
		w.path = append(strconv.AppendInt(append(w.path, '['), int64(i), 10), ']')
		if err := w.value(elem); err != nil {
			return err
		}
		w.path = w.path[:outer]
	}
	_, err := w.token()
	return err
}

// enter goes to a field of the object at a path.
func (w *walker) enter(outer int, name string) {
	if w.path = w.path[:outer]; outer > 0 {
		w.path = append(w.path, '.')
	}
	w.path = append(w.path, name...)
}

func (w *walker) object(t reflect.Type) error {
	outer := len(w.path)
	seen := map[string]bool{}
	for w.dec.More() {
		tok, err := w.token()
		if err != nil {
			return err
		}
		key := tok.(string)
		w.enter(outer, key)
		if seen[key] {
			return w.at("it is there twice; keep one")
		}
		seen[key] = true
		typ, known := fieldType(t, key)
		if !known {
			return w.at("it is not part of the format; correct or remove it")
		}
		if err := w.value(typ); err != nil {
			return err
		}
		w.path = w.path[:outer]
	}
	if _, err := w.token(); err != nil {
		return err
	}
	if name := missing(t, seen); name != "" {
		w.enter(outer, name)
		return w.at("it is missing; add it")
	}
	return nil
}

// fieldType returns the type of a struct's field with that JSON name.
func fieldType(t reflect.Type, key string) (reflect.Type, bool) {
	if t == nil {
		return nil, true
	}
	for i := range t.NumField() {
		if name, _, _ := strings.Cut(t.Field(i).Tag.Get("json"), ","); name == key {
			return t.Field(i).Type, true
		}
	}
	return nil, false
}

func missing(t reflect.Type, seen map[string]bool) string {
	if t == nil {
		return ""
	}
	for i := range t.NumField() {
		name, opts, _ := strings.Cut(t.Field(i).Tag.Get("json"), ",")
		if !seen[name] && !strings.HasPrefix(opts, "omit") {
			return name
		}
	}
	return ""
}

func wanted(t reflect.Type) string {
	if reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()) {
		return "a string"
	}
	switch k := t.Kind(); {
	case k == reflect.Struct:
		return "an object"
	case k == reflect.Slice:
		return "a list"
	case k == reflect.String:
		return "a string"
	case k == reflect.Bool:
		return "true or false"
	case k >= reflect.Uint && k <= reflect.Uint64:
		return "an integer from 0 on"
	}
	return "an integer"
}

func found(tok json.Token) string {
	switch tok := tok.(type) {
	case nil:
		return "null"
	case string:
		return "a string"
	case json.Number:
		return "a number"
	case bool:
		return "true or false"
	case json.Delim:
		if tok == '[' {
			return "a list"
		}
	}
	return "an object"
}
