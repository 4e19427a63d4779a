package state

import "slices"

// Tolerance is the differences that a comparison lets pass, beyond what varies by itself.
type Tolerance struct {
	// Repeats are the reads in which an item of the reference may appear more often, but never less often. The
	// copies may differ in fields that vary.
	Repeats []string
	// Values are right whatever the reference has.
	Values []AllowedValue
	// Fields are left out. Each is a [Field.String]. The fields within such a field still count: a list may have
	// another length, and the items that both sides have are compared.
	Fields []string
}

// AllowedValue is a value that a field may have.
type AllowedValue struct {
	Field string // a name, as for [NewMask]
	Value string // without quotes; "" stands for null, empty and absent
}

// Tolerating returns a view of the mask that also tolerates t. The view is cheap, and is only for comparing.
func (m *Mask) Tolerating(t Tolerance) *Mask {
	view := *m
	view.tolerance = Tolerance{
		Repeats: slices.Concat(m.tolerance.Repeats, t.Repeats),
		Values:  slices.Concat(m.tolerance.Values, t.Values),
		Fields:  slices.Concat(m.tolerance.Fields, t.Fields),
	}
	return &view
}

// treatment is all that a mask says about one field.
type treatment struct {
	rule      rule
	isLeftOut bool     // see Tolerance.Fields
	allowed   []string // see Tolerance.Values
	isCell    bool     // under a heading, so its markup is no part of an allowed value
}

// treatmentOf looks each field up only once, because matching its names is slow.
func (c comparison) treatmentOf(f Field) treatment {
	if !c.mask.hasNames() {
		return treatment{rule: c.mask.rules[f]}
	}
	t, isKnown := c.treatments[f]
	if !isKnown {
		isListed := func(f Field) bool { return slices.Contains(c.mask.tolerance.Fields, f.String()) }
		t = treatment{rule: c.mask.ruleFor(f), isLeftOut: isListed(f) || isListed(f.ByPosition())}
		t.isCell = f.heading() != ""
		for _, v := range c.mask.tolerance.Values {
			if f.isNamed(v.Field) {
				t.allowed = append(t.allowed, v.Value)
			}
		}
		c.treatments[f] = t
	}
	return t
}

// hasNames reports whether the user has named any field.
func (m *Mask) hasNames() bool {
	return len(m.ignoredNames)+len(m.tolerance.Fields)+len(m.tolerance.Values) > 0
}

func (t treatment) isTolerant() bool { return t.isLeftOut || len(t.allowed) > 0 }

func (t treatment) allows(value any) bool {
	if t.isCell && len(t.allowed) > 0 {
		return slices.Contains(t.allowed, visibleText(value))
	}
	_, isProblem := value.(problem)
	return !isProblem && kindOf(value) <= scalar && slices.Contains(t.allowed, textOf(value))
}

func (c comparison) mayRepeat(f Field) bool {
	return slices.ContainsFunc(c.mask.tolerance.Repeats, func(name string) bool { return name == f.Read || name == f.List() })
}

// report returns a difference, unless it is tolerated.
func (c comparison) report(d Difference) []Difference {
	if t := c.treatmentOf(d.Field); t.isLeftOut || t.allows(d.got) {
		return nil
	}
	return []Difference{d}
}
