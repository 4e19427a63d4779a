package curl

import (
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/human"
)

// Value is a part of a response that later requests send.
type Value struct {
	Name, Text string

	// At most one of these fields is set. Without any of them, the value is the whole body.
	Keys   []string // lead to it in a JSON body
	Header string
	Input  string // the name of a form's field
	cookie string
}

// Marker returns a text that stands for the value in a template. The marker of a number is a
// number, so that JSON gets no quotes. The slash shows whether the request escapes the value for a URL.
func (v Value) Marker() string {
	digits := "7051"
	for _, c := range []byte(v.Name) {
		digits += fmt.Sprintf("%03d", c)
	}
	if digits += "9990"; json.Valid([]byte(v.Text)) && !strings.ContainsAny(v.Text, `"[{n`) {
		return digits
	}
	return "v" + digits + "/"
}

// variable holds a value in the shell.
type variable struct {
	Value
	name   string
	filter string // is a pipeline that takes the value from a response
	setBy  int    // the index of that call
	isUsed bool
}

type variables []*variable

// add declares the variables for the response of a call.
func (v *variables) add(c *Call, index int) {
	values := slices.Clone(c.Saves)
	for _, line := range c.Response.Header {
		if cookie, ok := strings.CutPrefix(line, "Set-Cookie: "); ok {
			pair, _, _ := strings.Cut(cookie, ";")
			name, text, _ := strings.Cut(pair, "=")
			values = append(values, Value{Name: cookieName(name), Text: text, cookie: name})
		}
	}
	for _, value := range values {
		filter := value.filter(c.Response.Body)
		if filter == "" || value.Text == "" || c.IsStream {
			continue
		}
		stem := "SAVED_" + strings.ToUpper(notInName.ReplaceAllString(value.Name, "_"))
		name := stem
		for n := 2; slices.ContainsFunc(*v, func(other *variable) bool { return other.name == name }); n++ {
			name = fmt.Sprint(stem, "_", n) // both sides of a race can save a value
		}
		*v = append(*v, &variable{Value: value, name: name, filter: filter, setBy: index})
	}
}

var notInName = regexp.MustCompile(`\W`)

func cookieName(name string) string { return "cookie " + name }

// find returns the latest variable that has a value, or nil.
func (v variables) find(value Value) *variable {
	for _, known := range slices.Backward(v) {
		if known.Name == value.Name && known.Text == value.Text {
			return known
		}
	}
	return nil
}

// setBy returns the command of a call, so that it also sets the variables which later commands use.
func (v variables) setBy(index int, command string) string {
	const response = `printf '%s\n' "$RESPONSE"`
	lines := []string{"RESPONSE=$(" + command + ` | tr -d '\r')`, response}
	for _, known := range v {
		if known.setBy == index && known.isUsed {
			lines = append(lines, fmt.Sprintf("%s=$(%s | %s)", known.name, response, known.filter))
		}
	}
	if len(lines) == 2 {
		return command
	}
	return strings.Join(lines, "\n")
}

// filter returns a pipeline that takes the value from the output of curl -i, or "". body is the recorded body.
func (v Value) filter(body string) string {
	const onlyBody, onlyHeader = `sed '1,/^$/d'`, `sed '/^$/q'`
	grep := func(flags, pattern string) string { return " | grep " + flags + " " + human.ShellQuote(pattern) }
	switch {
	case v.Header != "":
		return onlyHeader + grep("-iE -m 1", "^"+regexp.QuoteMeta(v.Header)+":") + ` | sed 's/^[^:]*: *//'`
	case v.cookie != "":
		return onlyHeader + grep("-iE", "^Set-Cookie: *"+regexp.QuoteMeta(v.cookie)+"=") + ` | sed -n '$s/^[^=]*=\([^;]*\).*/\1/p'`
	case v.Input != "":
		tag := `<[^>]*name=["']?` + regexp.QuoteMeta(v.Input) + `["' ][^>]*`
		return onlyBody + ` | tr '\n' ' '` + grep("-oE", tag) + ` | sed -nE "1s/.*(value|content)=[\"']([^\"']*).*/\\2/p"`
	}
	var document any
	if json.Unmarshal([]byte(body), &document) == nil {
		return onlyBody + " | jq -r " + human.ShellQuote(jqPath(document, v.Keys))
	}
	if len(v.Keys) == 0 {
		return onlyBody
	}
	return ""
}

// jqPath returns the expression for some keys. Only the document shows whether a number is an index.
func jqPath(document any, keys []string) (path string) {
	for _, key := range keys {
		items, isList := document.([]any)
		members, _ := document.(map[string]any)
		quoted, _ := json.Marshal(key) // a string has JSON
		switch i, err := strconv.Atoi(key); {
		case isList && err == nil && 0 <= i && i < len(items):
			path, document = path+"["+strconv.Itoa(i)+"]", items[i]
		case identifier.MatchString(key):
			path, document = path+"."+key, members[key]
		default:
			path, document = path+"["+string(quoted)+"]", members[key]
		}
	}
	return "." + strings.TrimPrefix(path, ".")
}

var identifier = regexp.MustCompile(`^[A-Za-z_]\w*$`)

// split returns a part of a request with a variable for each marker of its template. If the request has encoded a value
// in a way that the shell does not repeat, the rest of that part stays as it was recorded.
func (v variables) split(recorded, template string, uses []Value) (t text) {
	for {
		before, value, marker := firstMarker(template, uses)
		rest, hasPrefix := strings.CutPrefix(recorded, before)
		if marker == "" || !hasPrefix {
			return t.with(recorded)
		}
		forms := []string{value.Text}
		isEscaped := marker != value.Marker()
		if isEscaped {
			forms = []string{url.QueryEscape(value.Text), url.PathEscape(value.Text)}
		}
		i := slices.IndexFunc(forms, func(form string) bool { return strings.HasPrefix(rest, form) })
		if i < 0 {
			return t.with(recorded)
		}
		if known := v.find(value); known == nil { // a Go function has saved it
			t = t.with(before + forms[i])
		} else {
			t = append(t.with(before), known.use(isEscaped))
		}
		recorded, template = rest[len(forms[i]):], template[len(before)+len(marker):]
	}
}

// with appends a literal text.
func (t text) with(s string) text {
	switch {
	case s == "" && len(t) > 0:
		return t
	case len(t) > 0 && t[len(t)-1].expansion == "":
		return append(slices.Clone(t[:len(t)-1]), piece{literal: t[len(t)-1].literal + s})
	}
	return append(t, piece{literal: s})
}

// firstMarker returns the text before the first marker of a template, with its value and its form. marker is empty if there is none.
func firstMarker(template string, uses []Value) (before string, value Value, marker string) {
	before = template
	for _, use := range uses {
		for _, form := range []string{use.Marker(), url.QueryEscape(use.Marker())} {
			if i := strings.Index(template, form); i >= 0 && i < len(before) {
				before, value, marker = template[:i], use, form
			}
		}
	}
	return before, value, marker
}

// use returns the expansion of a variable. A token needs escaping only now and then, whereas an ID never does.
func (v *variable) use(isEscaped bool) piece {
	v.isUsed = true
	if isEscaped && (v.Input != "" || url.QueryEscape(v.Text) != v.Text) {
		return piece{expansion: fmt.Sprintf(`$(printf %%s "$%s" | jq -sRr @uri)`, v.name)}
	}
	return piece{expansion: "${" + v.name + "}"}
}

// splitLink is split for a target that begins with a link. The link goes to the host of the request, whichever host it names.
func (v variables) splitLink(recorded, template string, uses []Value) text {
	before, value, marker := firstMarker(template, uses)
	known := v.find(value)
	link, err := url.Parse(value.Text)
	if known == nil || err != nil || !strings.HasPrefix(recorded, link.RequestURI()) {
		return literal(recorded)
	}
	pattern := "/"
	if link.Host != "" {
		pattern = "*//*/"
	}
	known.isUsed = true
	start := text{{literal: "/"}, {expansion: "${" + known.name + "#" + pattern + "}"}}
	return append(start, v.split(recorded[len(link.RequestURI()):], template[len(before)+len(marker):], uses)...)
}

// header returns a line of a request's header with its variables.
func (v variables) header(line string, templates []string, uses []Value) text {
	name, value, _ := strings.Cut(line, ": ")
	switch {
	case value == "":
		return literal(name + ";") // curl drops a header that ends in a colon
	case name == "Cookie":
		return v.cookies(value, uses)
	}
	for _, template := range templates {
		if t := v.split(line, template, uses); len(t) > 1 {
			return t
		}
	}
	return literal(line)
}

// cookies returns the header Cookie. The test can have written a saved value into it.
func (v variables) cookies(header string, uses []Value) text {
	t, separator := text{}, "Cookie: "
	for pair := range strings.SplitSeq(header, "; ") {
		name, content, _ := strings.Cut(pair, "=")
		known := v.find(Value{Name: cookieName(name), Text: content})
		if i := slices.IndexFunc(uses, func(use Value) bool { return use.Text == content }); known == nil && i >= 0 {
			known = v.find(uses[i])
		}
		if known == nil {
			t = t.with(separator + pair)
		} else {
			t = append(t.with(separator+name+"="), known.use(false))
		}
		separator = "; "
	}
	return t
}
