// Package curl turns the recorded requests of a scenario into commands for a POSIX shell.
package curl

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
)

// Call is an exchange, with what only its command needs.
type Call struct {
	artifact.Exchange
	IsStream     bool    // its response does not end
	IsPassedOver bool    // a replica has turned it away, and the next call sends the same request
	Saves        []Value // that its response has supplied

	// Template is its request with a [Value.Marker] for each of Uses. It is nil if the request uses no value.
	Template *artifact.Exchange
	Uses     []Value
	IsLink   bool // the target of the template begins with a marker, which stands for a link
}

// Exchanges returns the exchanges of some calls, with a command for each HTTP request. A request whose body was cut
// gets none, because its command would send another request. Neither does a request that was passed over.
//
// $BASE_URL stands for the scheme and the host of the first request. Further hosts become
// $BASE_URL_2 and so on, which default to $BASE_URL. A saved value or a cookie becomes a variable, which
// the command of its response sets.
func Exchanges(calls []Call) (list []artifact.Exchange) {
	var hosts []string
	var known variables
	for i, c := range calls {
		list = append(list, c.Exchange)
		address, err := url.Parse(c.URL)
		if err != nil || c.Method == "" || c.Request.Cut > 0 || c.IsPassedOver {
			continue
		}
		if !slices.Contains(hosts, address.Host) {
			hosts = append(hosts, address.Host)
		}
		base := "$BASE_URL"
		if n := slices.Index(hosts, address.Host); n > 0 {
			base = fmt.Sprintf("${BASE_URL_%d:-$BASE_URL}", n+1)
		}
		list[i].Curl = known.command(&c, base)
		known.add(&c, i)
	}
	for i := range list {
		list[i].Curl = known.setBy(i, list[i].Curl)
	}
	return list
}

func (v variables) command(c *Call, base string) string {
	template := cmp.Or(c.Template, &c.Exchange)
	target := v.split(targetOf(&c.Exchange), targetOf(template), c.Uses)
	if c.IsLink {
		target = v.splitLink(targetOf(&c.Exchange), targetOf(template), c.Uses)
	}
	lines := []string{"curl " + flags(c, targetOf(&c.Exchange)) + " " + target.address(base)}
	for _, line := range c.Request.Header {
		lines = append(lines, "-H "+v.header(line, template.Request.Header, c.Uses).word())
	}
	body := bodyOf(&c.Exchange)
	if body != "" && !hasHeader(&c.Exchange, "Content-Type") {
		lines = append(lines, "-H Content-Type:") // otherwise curl calls the body a form
	}
	switch data := v.split(body, bodyOf(template), c.Uses); {
	case body == "":
	case isPlain(body):
		lines = append(lines, "--data-raw "+data.word())
	default: // an argument can hold no NUL, and a page would not keep the other bytes
		lines[0] = data.printf() + " |\n" + lines[0]
		lines = append(lines, "--data-binary @-")
	}
	if c.IsStream { // the next commands must not wait for it
		return strings.Join(lines, " \\\n  ") + " &"
	}
	return strings.Join(lines, " \\\n  ")
}

func targetOf(e *artifact.Exchange) string {
	address, err := url.Parse(e.URL)
	if err != nil {
		return ""
	}
	return address.RequestURI()
}

func bodyOf(e *artifact.Exchange) string {
	if !e.Request.IsBase64 {
		return e.Request.Body
	}
	decoded, _ := base64.StdEncoding.DecodeString(e.Request.Body) // Payload.SetBody has encoded it
	return string(decoded)
}

func flags(c *Call, target string) string {
	e, text := &c.Exchange, "-i"
	switch {
	case e.Method == http.MethodHead:
		text = "-I"
	case e.Method != http.MethodGet || e.Request.Body != "":
		text += " -X " + literal(e.Method).word()
	}
	if c.IsStream {
		text += " --no-buffer --no-progress-meter --max-time 60"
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
