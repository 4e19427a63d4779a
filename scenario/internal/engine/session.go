package engine

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"path"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// session is what the customer remembers. It is immutable, so the two sides of a race can start from the same session.
type session struct {
	values  map[string]value
	cookies []cookie // in the order in which they were set
}

// value is a saved part of an answer.
type value struct {
	text        string
	base        *url.URL // resolves a relative link from a header; may be nil
	isFormToken bool
	// isUnsure says that the step may have run more than once, so the service can also know another value.
	isUnsure bool
}

// cookie is a Set-Cookie header. A jar cannot be copied, so a session keeps these, and fills a jar for each request.
type cookie struct {
	http.Cookie
	api     int
	from    string // the path of the request
	deletes bool
}

// cookieOf keeps a cookie from an answer. A service does not have its public name in the simulation, so all cookies
// belong to the API that has received them.
func cookieOf(api int, request *url.URL, set *http.Cookie) cookie {
	c := cookie{Cookie: *set, api: api, from: request.Path}
	c.Domain = ""
	if c.MaxAge > 0 {
		c.Expires, c.MaxAge = time.Unix(time.Now().Unix()+int64(c.MaxAge), 0), 0
	}
	c.deletes = c.MaxAge < 0 || !c.Expires.IsZero() && c.Expires.Before(time.Now())
	return c
}

// key names the cookie among the things that a request needs. It is never the name of a value.
func (c cookie) key() string { return fmt.Sprintf("cookie %d %s", c.api, c.Name) }

func (c cookie) replaces(older cookie) bool {
	return c.key() == older.key() && c.Path == older.Path && (c.Path != "" || path.Dir(c.from) == path.Dir(older.from))
}

// cookiesFor returns the cookies of a request. keys also has those that have expired, because signing in renews them.
func (s session) cookiesFor(api int, request *url.URL) (cookies []*http.Cookie, keys []string) {
	// Secure cookies also go over HTTP, because most services leave TLS to a proxy.
	at := func(path string) *url.URL { return &url.URL{Scheme: "https", Host: "service", Path: path} }
	jar, _ := cookiejar.New(nil) // it cannot fail
	for _, c := range s.cookies {
		if c.api != api {
			continue
		}
		jar.SetCookies(at(c.from), []*http.Cookie{&c.Cookie})
		if !c.deletes {
			keys = append(keys, c.key())
		}
	}
	return jar.Cookies(at(request.Path)), keys
}

// has reports whether the session has a value or a cookie.
func (s session) has(name string) bool {
	_, isValue := s.values[name]
	return isValue || slices.ContainsFunc(s.cookies, func(c cookie) bool { return c.key() == name && !c.deletes })
}

func (s session) clone() session {
	values := map[string]value{}
	maps.Copy(values, s.values)
	return session{values, slices.Clone(s.cookies)}
}

// with returns the session after an answer.
func (s session) with(got *answer) session {
	s = s.clone()
	maps.Copy(s.values, got.supplies.values)
	for _, c := range got.supplies.cookies {
		s.cookies = append(slices.DeleteFunc(s.cookies, c.replaces), c)
	}
	return s
}

// without returns the session without the values that a step saves.
func (s session) without(saves []judge.Save) session {
	s = s.clone()
	for _, save := range saves {
		delete(s.values, save.Name)
	}
	return s
}

// unsureOf returns the session after a step that may have run more than once.
func (s session) unsureOf(saves []judge.Save) session {
	s = s.clone()
	for _, save := range saves {
		if v, ok := s.values[save.Name]; ok {
			v.isUnsure = true
			s.values[save.Name] = v
		}
	}
	return s
}

// rewriting returns the session with other texts in some values and cookies. A cookie that becomes empty is not sent.
func (s session) rewriting(names []string, rewrite func(string) string) session {
	s = s.clone()
	for name, v := range s.values {
		if slices.Contains(names, name) {
			v.text = rewrite(v.text)
			s.values[name] = v
		}
	}
	for i := range s.cookies {
		if c := &s.cookies[i]; slices.Contains(names, c.key()) {
			if c.Value = rewrite(c.Value); c.Value == "" {
				c.MaxAge = -1
			}
		}
	}
	return s
}

// followed returns the values that a comparison follows by their names.
func (s session) followed() map[string]string {
	texts := map[string]string{}
	for name, v := range s.values {
		if !v.isUnsure && !v.isFormToken {
			texts[name] = v.text
		}
	}
	return texts
}
