// Package curl turns the recorded requests of a scenario into commands for a POSIX shell.
package curl

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
)

// AddCommands sets the command of each HTTP request. A request whose body was cut gets none,
// because its command would send another request.
//
// $BASE_URL stands for the scheme and the host of the first request. Further hosts become
// $BASE_URL_2 and so on, which default to $BASE_URL.
func AddCommands(list []artifact.Exchange) {
	var hosts []string
	for i := range list {
		e := &list[i]
		address, err := url.Parse(e.URL)
		if err != nil || e.Method == "" || e.Request.Cut > 0 {
			continue
		}
		if !slices.Contains(hosts, address.Host) {
			hosts = append(hosts, address.Host)
		}
		base := "$BASE_URL"
		if n := slices.Index(hosts, address.Host); n > 0 {
			base = fmt.Sprintf("${BASE_URL_%d:-$BASE_URL}", n+1)
		}
		e.Curl = command(e, base, address.RequestURI())
	}
}

func command(e *artifact.Exchange, base, target string) string {
	body := e.Request.Body
	if e.Request.IsBase64 {
		decoded, _ := base64.StdEncoding.DecodeString(body) // Payload.SetBody has encoded it
		body = string(decoded)
	}
	lines := []string{"curl " + flags(e, target) + " " + address(base, target)}
	for _, line := range e.Request.Header {
		if name, value, _ := strings.Cut(line, ": "); value == "" {
			line = name + ";" // curl drops a header that ends in a colon
		}
		lines = append(lines, "-H "+word(line))
	}
	if body != "" && !hasHeader(e, "Content-Type") {
		lines = append(lines, "-H Content-Type:") // otherwise curl calls the body a form
	}
	switch {
	case body == "":
	case isPlain(body):
		lines = append(lines, "--data-raw "+word(body))
	default: // an argument can hold no NUL, and a page would not keep the other bytes
		lines[0] = printf(body) + " |\n" + lines[0]
		lines = append(lines, "--data-binary @-")
	}
	return strings.Join(lines, " \\\n  ")
}

func flags(e *artifact.Exchange, target string) string {
	text := "-i"
	switch {
	case e.Method == http.MethodHead:
		text = "-I"
	case e.Method != http.MethodGet || e.Request.Body != "":
		text += " -X " + word(e.Method)
	}
	if strings.ContainsAny(target, "[]{}") {
		text += " --globoff"
	}
	if strings.Contains(target, "/.") {
		text += " --path-as-is"
	}
	if hasHeader(e, "Accept-Encoding") {
		text += " --compressed"
	}
	return text
}

func hasHeader(e *artifact.Exchange, name string) bool {
	isIt := func(line string) bool { return strings.HasPrefix(line, name+":") }
	return slices.ContainsFunc(e.Request.Header, isIt)
}

// address returns a word in which the shell expands only the base.
func address(base, target string) string {
	if isPlain(target) && !strings.ContainsAny(target, "\"$`\\!") {
		return `"` + base + target + `"`
	}
	return `"` + base + `"` + word(target)
}

// isPlain reports whether a text can be shown and pasted as it is.
func isPlain(text string) bool {
	text = strings.ReplaceAll(text, "\n", "")
	return artifact.Visible(text) == text && strings.ToValidUTF8(text, "") == text
}

func word(text string) string {
	if isPlain(text) {
		return human.ShellQuote(text)
	}
	return `"$(` + printf(text) + `)"`
}

// printf returns a command in printable ASCII that writes any bytes.
func printf(text string) string {
	var format strings.Builder
	for _, c := range []byte(text) {
		switch i := strings.IndexByte("\r\n\t\\", c); {
		case i >= 0:
			format.WriteString(`\` + `rnt\`[i:i+1])
		case c == '%':
			format.WriteString("%%")
		case c < ' ' || c > '~':
			fmt.Fprintf(&format, `\%03o`, c)
		default:
			format.WriteByte(c)
		}
	}
	return "printf -- " + human.ShellQuote(format.String())
}
