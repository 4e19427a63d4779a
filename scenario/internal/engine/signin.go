package engine

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// reply is what tells the refusal of a lost session from the other answers to a request.
type reply struct {
	request  string
	status   int
	location string // the path of a redirect
	page     string // the text of a success, because some services show their sign-in form in place
}

func replyOf(got *answer) reply {
	r := reply{request: got.Request, status: got.status}
	if link, err := url.Parse(got.header.Get("Location")); err == nil {
		r.location = link.Path
	}
	if got.status < http.StatusMultipleChoices {
		r.page = withoutTags(string(got.Body))
	}
	return r
}

// withoutTags returns the text of a page. The tags of a sign-in form have a token that differs in each answer.
func withoutTags(page string) string {
	var text strings.Builder
	for part := range strings.SplitSeq(page, ">") {
		before, _, _ := strings.Cut(part, "<")
		text.WriteString(before)
	}
	return text.String()
}

// isSignedOut reports whether an answer says that the session is gone, as it may be after a restart.
func (m *model) isSignedOut(got *answer) bool {
	return got.Outcome == judge.SignedOut || len(m.signedOut) > 0 && slices.Contains(m.signedOut, replyOf(got))
}

// preparation is a step of [Step.Prepare] that has succeeded.
type preparation struct {
	step     int
	supplied session
}

// preparedCredentials returns the credentials of a request that a preparation has supplied.
func (c *client) preparedCredentials(got *answer) []string {
	return slices.DeleteFunc(slices.Clone(got.credentials), func(name string) bool {
		return !slices.ContainsFunc(c.preparations, func(p preparation) bool { return p.supplied.has(name) })
	})
}

// signsInAgain repeats the preparations that have supplied the credentials of a request, if the session is gone. It also
// fetches the tokens of forms again, because they belong to the session. It reports whether a preparation has succeeded.
func (c *client) signsInAgain(got *answer) (hasSignedIn bool) {
	if !c.model.isSignedOut(got) || len(c.preparedCredentials(got)) == 0 {
		return false
	}
	for _, p := range c.preparations {
		saves := c.steps[p.step].saves
		isFormToken := func(s judge.Save) bool { return p.supplied.values[s.Name].isFormToken }
		if slices.ContainsFunc(got.credentials, p.supplied.has) || slices.ContainsFunc(saves, isFormToken) {
			hasSignedIn = c.renew(p.step).OK() || hasSignedIn
		}
	}
	return hasSignedIn
}

// renew repeats a preparation.
func (c *client) renew(step int) *answer {
	got := c.sendFrom(c.session, step, 0)
	c.session = c.session.with(got).unsureOf(c.steps[step].saves)
	if got.OK() && c.onRenewal != nil {
		c.onRenewal(step, got)
	}
	return got
}

// learnSignedOut finds out how the service refuses a lost session. It sends each request with spoiled credentials.
func (r *runner) learnSignedOut(plain *stepwiseRun) {
	m := r.model
	var usual, refusals []reply
	// Between two preparations, the customer may not have signed in yet.
	isSignedIn := func(steps int) bool { return steps == len(m.steps) || !m.scenario.steps[steps].prepares }
	answers := slices.Clone(plain.answers)
	for steps, reads := range plain.reads {
		if isSignedIn(steps) {
			answers = append(answers, reads...)
		}
	}
	for _, got := range answers {
		if len(got.credentials) > 0 {
			usual = append(usual, replyOf(got))
		}
	}
	if len(usual) == 0 || !slices.ContainsFunc(m.scenario.steps, func(s *Step) bool { return s.prepares }) {
		return
	}
	// A service may lock out a client after a few wrong credentials, so a failure of this run means nothing.
	r.observe(variation{}, func(c *client) {
		isTried := make([]bool, len(c.reads))
		for i, step := range c.steps {
			refusals = append(refusals, c.tryWithoutSession(&step.action, plain.answers[i])...)
			if got := c.send(i); got.OK() {
				usual = append(usual, replyOf(got))
			}
			c.pauseAfter(i)
			for n, got := range plain.reads[i+1] {
				if got.OK() && isSignedIn(i+1) && !isTried[n] && len(c.preparedCredentials(got)) > 0 {
					isTried[n] = true
					refusals = append(refusals, c.tryWithoutSession(c.reads[n], got)...)
					usual = append(usual, replyOf(c.call(c.reads[n], c.session, 0)))
				}
			}
		}
	})
	m.signedOut = slices.DeleteFunc(refusals, func(r reply) bool { return slices.Contains(usual, r) })
}

// tryWithoutSession returns how the service refuses a request whose credentials are missing, or unknown to it.
func (c *client) tryWithoutSession(a *action, usual *answer) (refusals []reply) {
	credentials := c.preparedCredentials(usual)
	if len(credentials) == 0 || a.stream != nil {
		return nil
	}
	try := func(names []string, rewrite func(string) string) reply {
		return replyOf(c.call(a, c.session.rewriting(names, rewrite), 0))
	}
	missing := try(credentials, func(string) string { return "" })
	unknown := try(credentials, garbled)
	if missing != unknown && missing.status/100 == usual.status/100 { // the request needs no session, and has succeeded
		return nil
	}
	refusals = []reply{missing, unknown}
	tokens := slices.DeleteFunc(credentials, func(name string) bool { return !c.session.values[name].isFormToken })
	if len(tokens) > 0 {
		if stale := try(tokens, garbled); stale.status/100 != usual.status/100 {
			refusals = append(refusals, stale)
		}
	}
	return slices.DeleteFunc(refusals, func(r reply) bool {
		return r.status == 0 || r.status == http.StatusTooManyRequests || r.status >= http.StatusInternalServerError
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
