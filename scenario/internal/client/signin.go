package client

import (
	"slices"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/script"
)

// preparation is a step of [script.Step.Prepare] that has succeeded.
type preparation struct {
	step     int
	supplied script.Session
}

// NotePreparation remembers a step that has prepared something, so that the client can repeat it.
func (c *Client) NotePreparation(step int, got *script.Answer) {
	if c.Steps[step].Prepares && got.OK() {
		c.preparations = append(c.preparations, preparation{step, got.Supplies})
	}
}

// PreparedCredentials returns the credentials of a request that a preparation has supplied.
func (c *Client) PreparedCredentials(got *script.Answer) []string {
	return slices.DeleteFunc(slices.Clone(got.Credentials), func(name string) bool {
		return !slices.ContainsFunc(c.preparations, func(p preparation) bool { return p.supplied.Has(name) })
	})
}

// signsInAgain repeats the preparations that have supplied the credentials of a request, if the session is gone. It also
// fetches the tokens of forms again, because they belong to the session. It reports whether a preparation has succeeded.
func (c *Client) signsInAgain(got *script.Answer) (hasSignedIn bool) {
	if !c.Model.IsSignedOut(got) || len(c.PreparedCredentials(got)) == 0 {
		return false
	}
	for _, p := range c.preparations {
		saves := c.Steps[p.step].Saves
		isFormToken := func(s judge.Save) bool { return p.supplied.Values[s.Name].IsFormToken }
		if slices.ContainsFunc(got.Credentials, p.supplied.Has) || slices.ContainsFunc(saves, isFormToken) {
			hasSignedIn = c.Renew(p.step).OK() || hasSignedIn
		}
	}
	return hasSignedIn
}

// Renew repeats a preparation.
func (c *Client) Renew(step int) *script.Answer {
	got := c.SendFrom(c.Session, step, 0)
	c.Session = c.Session.With(got).UnsureOf(c.Steps[step].Saves)
	if got.OK() && c.OnRenewal != nil {
		c.OnRenewal(step, got)
	}
	return got
}
