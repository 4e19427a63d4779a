// Package layout learns where the values of a workload stand in a response, and then reads other responses there.
//
// A search for known values would overlook a value of another key, or garbage around a value. So only the samples are
// searched. Each value in a sample suggests some places, and a [Reader] keeps the first place that explains all samples.
// A place is a path through JSON, and a frame of text around the value. Either can be empty.
package layout

import (
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/hmdsefi/faultline/human"
)

// Shape says what a response has.
type Shape int

// The shapes.
const (
	Value  Shape = iota // one unique value at most
	List                // any number of unique values
	Number              // one integer at most
)

// Reader reads the responses to one request. Only [Reader.Learn] changes it.
type Reader struct {
	shape   Shape
	token   *regexp.Regexp // finds a value
	whole   *regexp.Regexp // matches exactly a value
	samples []sample

	place      *place   // nil until a sample has had a value
	empties    []string // the masks of the bodies that mean "no value"
	mayBeBlank bool     // so does a body that has nothing in the place
	fields     []string // the names at the top of the samples, unless their keys are names
}

// sample is a response whose meaning is known.
type sample struct {
	body, key string
	fits      func(values []string) bool
}

// place says where values stand.
type place struct {
	path  path  // nil if the body is not JSON
	frame frame // nil if a value fills its string

	hasGaps bool // an empty entry of a list is no value
}

// NewReader returns a reader that has seen no sample. pattern is a regular expression for a value.
func NewReader(shape Shape, pattern string) *Reader {
	return &Reader{shape: shape, token: regexp.MustCompile(pattern), whole: regexp.MustCompile("^(?:" + pattern + ")$")}
}

// Learn takes the response to a read of a key, which may be "". fits says which values the response should have. Learn
// reports whether some place explains this sample and all earlier samples. If none does, the reader stays as it was.
func (r *Reader) Learn(body, key string, fits func(values []string) bool) bool {
	samples := append(slices.Clip(r.samples), sample{body, key, fits})
	for _, s := range slices.Backward(samples) { // a later sample has more values, and shows what separates them
		for _, p := range r.suggest(s) {
			if r.adopt(p, samples) {
				return true
			}
		}
	}
	if r.place != nil || !fits(nil) {
		return false
	}
	r.samples, r.empties = samples, append(r.empties, Mask(body))
	return true
}

// suggest returns the places of the values in a sample. The places that assume least come first.
func (r *Reader) suggest(s sample) (places []place) {
	add := func(at path, text string) {
		for _, f := range r.framesIn(text, s.key) {
			places = append(places, place{at, f, r.shape != List})
		}
	}
	if documents, ok := decode(s.body); ok && len(documents) > 0 {
		walk(documents, s.key, r.token.MatchString, add)
	} else {
		add(nil, s.body)
	}
	for _, p := range places {
		if !p.hasGaps {
			places = append(places, place{p.path, p.frame, true})
		}
	}
	return places
}

// adopt takes a place if it explains all samples.
func (r *Reader) adopt(p place, samples []sample) bool {
	var empties []string
	hasValue, mayBeBlank := false, false
	for _, s := range samples {
		values, ok := r.valuesAt(p, s.body, s.key)
		switch isEmpty := !slices.ContainsFunc(values, r.whole.MatchString); {
		case isEmpty && s.fits(nil):
			// Text that is always the same is the only way to say "no value". JSON may gain and lose fields.
			isNew := !slices.Contains(empties, Mask(s.body))
			isBlank := ok && len(values) == 0 && s.body != ""
			mayBeBlank = mayBeBlank || isBlank && (p.path != nil || isNew && len(empties) > 0)
			empties = append(empties, Mask(s.body))
		case ok && !isEmpty && s.fits(values):
			hasValue = true
		default:
			return false
		}
	}
	if hasValue {
		r.samples, r.place, r.empties, r.mayBeBlank, r.fields = samples, &p, empties, mayBeBlank, r.fieldsOf(p, samples)
	}
	return hasValue
}

// fieldsOf returns the names at the top of the samples. It returns nil if the place depends on the key, because a body with
// the whole store may have any name.
func (r *Reader) fieldsOf(p place, samples []sample) (names []string) {
	for _, s := range samples {
		own, _ := r.valuesAt(p, s.body, s.key)
		if foreign, _ := r.valuesAt(p, s.body, "?"); len(own) != len(foreign) {
			return nil
		}
		names = append(names, topNames(s.body)...)
	}
	return names
}

// isAlien reports whether a JSON object has nothing in common with the samples, as an error message does.
func (r *Reader) isAlien(body string) bool {
	isFamiliar := func(name string) bool { return hasDigit(name) || slices.Contains(r.fields, name) }
	names := topNames(body)
	return len(r.fields) > 0 && len(names) > 0 && !slices.ContainsFunc(names, isFamiliar)
}

// valuesAt returns what a body has in a place. ok is false if the body has no such place, or too many values in it.
func (r *Reader) valuesAt(p place, body, key string) (values []string, ok bool) {
	values, ok = []string{body}, true
	if p.path != nil {
		values, ok = p.path.find(body, key)
	}
	if p.frame != nil && ok {
		texts := values
		values = nil
		for _, text := range texts {
			framed, isFramed := p.frame.cut(text, key)
			values, ok = append(values, framed...), ok && isFramed
		}
	}
	if p.hasGaps {
		values = slices.DeleteFunc(values, func(value string) bool { return value == "" })
	}
	return values, ok && (r.shape == List || len(values) <= 1)
}

// Read returns whatever a response has in the place of the values. The error says that the response has no such place.
func (r *Reader) Read(body, key string) ([]string, error) {
	if r.place == nil {
		if slices.Contains(r.empties, Mask(body)) {
			return nil, nil
		}
		return nil, errors.New("the first run has not seen a value in such a response")
	}
	values, ok := r.valuesAt(*r.place, body, key)
	switch {
	case ok && len(values) > 0 && r.whole.MatchString(values[0]):
		return values, nil
	case slices.Contains(r.empties, Mask(body)):
		return nil, nil
	case ok && (len(values) > 0 || r.mayBeBlank && !r.isAlien(body)):
		return values, nil
	}
	return nil, fmt.Errorf("the first run has seen responses like %q", human.Shorten(r.example(), longestExample))
}

const longestExample = 200

// example returns the first sample that has a value.
func (r *Reader) example() string {
	i := slices.IndexFunc(r.samples, func(s sample) bool { return !s.fits(nil) })
	return r.samples[max(i, 0)].body
}

// IsAmbiguous reports whether each sample has its number twice, so that no sample shows which of them to read. A version
// can equal a count for a long time. Two copies of a unique value mean the same.
func (r *Reader) IsAmbiguous() bool {
	if r.shape != Number || r.place == nil {
		return false
	}
	return !slices.ContainsFunc(r.samples, func(s sample) bool {
		isRight := func(number string) bool { return s.fits([]string{number}) }
		return !s.fits(nil) && count(r.token.FindAllString(s.body, -1), isRight) < 2
	})
}

func count(texts []string, matches func(string) bool) (n int) {
	for _, text := range texts {
		if matches(text) {
			n++
		}
	}
	return n
}
