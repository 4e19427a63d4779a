package index

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
)

// exchanges lists the requests of the client. Each row opens to the whole request and response.
func (p *page) exchanges(list []artifact.Exchange) {
	for i := range list {
		e := &list[i]
		if e.Gap > 0 {
			p.printf(`<p class="quiet">Left out here: %s. A run keeps %d.</p>`,
				human.Plural(e.Gap, "request"), artifact.MaxExchanges)
		}
		kind, class := "step", "passed"
		if e.IsRead {
			kind = "read"
		}
		if e.Status >= 400 || e.Error != "" || e.Ended == 0 {
			class = "failed"
		}
		p.printf(`<details class="exchange %s"><summary><span class="quiet">%d</span><span class="quiet">%s</span>`,
			kind, i+1, fmt.Sprintf("%.3fs", time.Duration(e.Sent).Seconds()))
		p.printf(`<span class="name">%s</span><span class="quiet">%s</span><span class="%s">%s</span></summary>`,
			e.Name, circumstances(e, list[:i]), class, outcome(e))
		p.exchange(e)
		p.printf("</details>\n")
	}
	p.printf(`<p class="quiet">Bodies are whole up to %d KiB. To send a request, set <code>BASE_URL</code>
to the scheme and the host of your service. Run the commands in order and in one shell, because a command
saves IDs and cookies in variables for the later commands. That needs jq. curl repeats neither the faults nor the timing of a race.</p>`, artifact.MaxBody>>10)
}

func (p *page) exchange(e *artifact.Exchange) {
	p.printf(`<div class="payloads">`)
	p.payload("Request", cmp.Or(strings.TrimSpace(e.Method+" "+e.URL), "a Go function"), e.Request)
	p.payload("Response", cmp.Or(e.Error, outcome(e)), e.Response)
	p.printf("</div>")
	p.command("Send it", e.Curl)
	if e.Request.Cut > 0 {
		p.printf(`<p class="quiet">This request has no curl command, because its body is incomplete.</p>`)
	}
}

func outcome(e *artifact.Exchange) string {
	switch {
	case e.Status != 0:
		return strconv.Itoa(e.Status)
	case e.Ended == 0:
		return "still waiting"
	case e.Method != "":
		return "no response"
	case e.Error != "":
		return "error"
	}
	return "ok"
}

// circumstances says which earlier request was still in progress, and how often a request was sent.
func circumstances(e *artifact.Exchange, earlier []artifact.Exchange) string {
	var parts []string
	isOpen := func(other artifact.Exchange) bool { return other.Ended == 0 || other.Ended > e.Sent }
	if i := slices.IndexFunc(earlier, isOpen); i >= 0 {
		parts = append(parts, fmt.Sprint("during request ", i+1))
	}
	if e.Repeats > 0 {
		parts = append(parts, human.Plural(e.Repeats+1, "time"))
	}
	return strings.Join(parts, ", ")
}

func (p *page) payload(label, firstLine string, content artifact.Payload) {
	p.printf(`<figure><figcaption><b>%s</b><code>%s</code></figcaption>`, label, firstLine)
	p.text("quiet", strings.Join(content.Header, "\n"))
	if content.IsBase64 {
		p.printf(`<p class="quiet">The body is binary, and is shown in base64.</p>`)
	}
	p.text("body", readable(content.Body))
	if content.Cut > 0 {
		p.printf(`<p class="failed">Left out: %s.</p>`, human.Plural(content.Cut, "more byte"))
	}
	p.printf("</figure>")
}

// readable indents a body if it is JSON, unless deep nesting makes that too large.
func readable(body string) string {
	var b bytes.Buffer
	if json.Indent(&b, []byte(body), "", "  ") == nil && b.Len() <= 4*artifact.MaxBody {
		body = b.String()
	}
	return strings.ReplaceAll(body, "\r\n", "\n")
}
