package learn

import (
	"net/http"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/scenario/internal/client"
	"github.com/hmdsefi/faultline/scenario/internal/model"
	"github.com/hmdsefi/faultline/scenario/internal/reference"
	"github.com/hmdsefi/faultline/scenario/internal/script"
)

// learnSignedOut finds out how the service refuses a lost session. It sends each request with spoiled credentials.
func (l *learner) learnSignedOut(plain *stepwiseRun) {
	m := l.Model
	var usual, refusals []model.Reply
	// Between two preparations, the customer may not have signed in yet.
	isSignedIn := func(steps int) bool { return steps == len(m.Steps) || !m.Scenario.Steps[steps].Prepares }
	answers := slices.Clone(plain.answers)
	for steps, reads := range plain.reads {
		if isSignedIn(steps) {
			answers = append(answers, reads...)
		}
	}
	for _, got := range answers {
		if len(got.Credentials) > 0 {
			usual = append(usual, model.ReplyOf(got))
		}
	}
	if len(usual) == 0 || !slices.ContainsFunc(m.Scenario.Steps, func(s *script.Step) bool { return s.Prepares }) {
		return
	}
	// A service may lock out a client after a few wrong credentials, so a failure of this run means nothing.
	l.references.Observe(reference.Variation{}, func(c *client.Client) {
		isTried := make([]bool, len(c.Reads))
		for i, step := range c.Steps {
			refusals = append(refusals, tryWithoutSession(c, &step.Action, plain.answers[i])...)
			if got := c.Send(i); got.OK() {
				usual = append(usual, model.ReplyOf(got))
			}
			c.PauseAfter(i)
			for n, got := range plain.reads[i+1] {
				if got.OK() && isSignedIn(i+1) && !isTried[n] && len(c.PreparedCredentials(got)) > 0 {
					isTried[n] = true
					refusals = append(refusals, tryWithoutSession(c, c.Reads[n], got)...)
					usual = append(usual, model.ReplyOf(c.Call(c.Reads[n], c.Session, 0)))
				}
			}
		}
	})
	m.SignedOut = slices.DeleteFunc(refusals, func(r model.Reply) bool { return slices.Contains(usual, r) })
}

// tryWithoutSession returns how the service refuses a request whose credentials are missing, or unknown to it.
func tryWithoutSession(c *client.Client, a *script.Action, usual *script.Answer) (refusals []model.Reply) {
	credentials := c.PreparedCredentials(usual)
	if len(credentials) == 0 || a.Stream != nil {
		return nil
	}
	try := func(names []string, rewrite func(string) string) model.Reply {
		return model.ReplyOf(c.Call(a, c.Session.Rewriting(names, rewrite), 0))
	}
	missing := try(credentials, func(string) string { return "" })
	unknown := try(credentials, garbled)
	if missing != unknown && missing.Status/100 == usual.Status/100 { // the request needs no session, and has succeeded
		return nil
	}
	refusals = []model.Reply{missing, unknown}
	tokens := slices.DeleteFunc(credentials, func(name string) bool { return !c.Session.Values[name].IsFormToken })
	if len(tokens) > 0 {
		if stale := try(tokens, garbled); stale.Status/100 != usual.Status/100 {
			refusals = append(refusals, stale)
		}
	}
	return slices.DeleteFunc(refusals, func(r model.Reply) bool {
		return r.Status == 0 || r.Status == http.StatusTooManyRequests || r.Status >= http.StatusInternalServerError
	})
}

// garbled returns another text of the same form. It changes the last letters and digits, where a token has its signature.
func garbled(text string) string {
	const from, to = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ",
		"1234567890bcdefahijklmnopqrstuvwxyzgBCDEFAHIJKLMNOPQRSTUVWXYZG"
	const changed = 8
	b := []byte(text)
	for i := max(len(b)-changed, 0); i < len(b); i++ {
		if at := strings.IndexByte(from, b[i]); at >= 0 {
			b[i] = to[at]
		}
	}
	return string(b)
}
