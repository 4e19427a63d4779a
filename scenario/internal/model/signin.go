package model

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
	"github.com/hmdsefi/faultline/scenario/internal/script"
)

// Reply is what tells the refusal of a lost session from the other answers to a request.
type Reply struct {
	request  string
	Status   int
	location string // the path of a redirect
	page     string // the text of a success, because some services show their sign-in form in place
}

// ReplyOf returns the parts of an answer that can show a lost session.
func ReplyOf(got *script.Answer) Reply {
	r := Reply{request: got.Request, Status: got.Status}
	if link, err := url.Parse(got.Header.Get("Location")); err == nil {
		r.location = link.Path
	}
	if got.Status < http.StatusMultipleChoices {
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

// IsSignedOut reports whether an answer says that the session is gone, as it may be after a restart.
func (m *Model) IsSignedOut(got *script.Answer) bool {
	return got.Outcome == judge.SignedOut || len(m.SignedOut) > 0 && slices.Contains(m.SignedOut, ReplyOf(got))
}
