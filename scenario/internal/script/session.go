package script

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

// Session is what the customer remembers. It is immutable, so the two sides of a race can start from the same session.
type Session struct {
	Values  map[string]Value
	Cookies []Cookie // in the order in which they were set
}

// Value is a saved part of an answer.
type Value struct {
	text        string
	base        *url.URL // resolves a relative link from a header; may be nil
	IsFormToken bool
	// isUnsure says that the step may have run more than once, so the service can also know another value.
	isUnsure bool
}

// Cookie is a Set-Cookie header. A jar cannot be copied, so a session keeps these, and fills a jar for each request.
type Cookie struct {
	http.Cookie
	api     int
	from    string // the path of the request
	deletes bool
}

// cookieOf keeps a cookie from an answer. A service does not have its public name in the simulation, so all cookies
// belong to the API that has received them.
func cookieOf(api int, request *url.URL, set *http.Cookie) Cookie {
	c := Cookie{Cookie: *set, api: api, from: request.Path}
	c.Domain = ""
	if c.MaxAge > 0 {
		c.Expires, c.MaxAge = time.Unix(time.Now().Unix()+int64(c.MaxAge), 0), 0
	}
	c.deletes = c.MaxAge < 0 || !c.Expires.IsZero() && c.Expires.Before(time.Now())
	return c
}

// key names the cookie among the things that a request needs. It is never the name of a value.
func (c Cookie) key() string { return fmt.Sprintf("cookie %d %s", c.api, c.Name) }

func (c Cookie) replaces(older Cookie) bool {
	return c.key() == older.key() && c.Path == older.Path && (c.Path != "" || path.Dir(c.from) == path.Dir(older.from))
}

// cookiesFor returns the cookies of a request. keys also has those that have expired, because signing in renews them.
func (s Session) cookiesFor(api int, request *url.URL) (cookies []*http.Cookie, keys []string) {
	// Secure cookies also go over HTTP, because most services leave TLS to a proxy.
	at := func(path string) *url.URL { return &url.URL{Scheme: "https", Host: "service", Path: path} }
	jar, _ := cookiejar.New(nil) // it cannot fail
	for _, c := range s.Cookies {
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

// Has reports whether the session has a value or a cookie.
func (s Session) Has(name string) bool {
	_, isValue := s.Values[name]
	return isValue || slices.ContainsFunc(s.Cookies, func(c Cookie) bool { return c.key() == name && !c.deletes })
}

// Clone returns a copy that the caller may change.
func (s Session) Clone() Session {
	values := map[string]Value{}
	maps.Copy(values, s.Values)
	return Session{values, slices.Clone(s.Cookies)}
}

// With returns the session after an answer.
func (s Session) With(got *Answer) Session {
	s = s.Clone()
	maps.Copy(s.Values, got.Supplies.Values)
	for _, c := range got.Supplies.Cookies {
		s.Cookies = append(slices.DeleteFunc(s.Cookies, c.replaces), c)
	}
	return s
}

// Without returns the session without the values that a step saves.
func (s Session) Without(saves []judge.Save) Session {
	s = s.Clone()
	for _, save := range saves {
		delete(s.Values, save.Name)
	}
	return s
}

// UnsureOf returns the session after a step that may have run more than once.
func (s Session) UnsureOf(saves []judge.Save) Session {
	s = s.Clone()
	for _, save := range saves {
		if v, ok := s.Values[save.Name]; ok {
			v.isUnsure = true
			s.Values[save.Name] = v
		}
	}
	return s
}

// Rewriting returns the session with other texts in some values and cookies. A cookie that becomes empty is not sent.
func (s Session) Rewriting(names []string, rewrite func(string) string) Session {
	s = s.Clone()
	for name, v := range s.Values {
		if slices.Contains(names, name) {
			v.text = rewrite(v.text)
			s.Values[name] = v
		}
	}
	for i := range s.Cookies {
		if c := &s.Cookies[i]; slices.Contains(names, c.key()) {
			if c.Value = rewrite(c.Value); c.Value == "" {
				c.MaxAge = -1
			}
		}
	}
	return s
}

// Followed returns the values that a comparison follows by their names.
func (s Session) Followed() map[string]string {
	texts := map[string]string{}
	for name, v := range s.Values {
		if !v.isUnsure && !v.IsFormToken {
			texts[name] = v.text
		}
	}
	return texts
}
