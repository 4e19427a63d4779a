package state

import (
	"slices"
	"strings"
)

// IsNewValue reports whether a field has a value of its own while it goes from an old value to the
// wanted value. Another amount is no such value, and neither is a fragment of a torn write.
// sinceBefore has the differences from the old state.
func (d Difference) IsNewValue(sinceBefore []Difference) bool {
	got, isScalar := d.Got()
	_, isText := d.got.(string)
	isPlainField := isText && d.Field.label == "" && d.Field.path != path{} && !isPage(got)
	if !isScalar || !isPlainField && d.Field.heading() == "" {
		return false
	}
	before, after := "", d.wantedText()
	if i := slices.IndexFunc(sinceBefore, func(old Difference) bool { return old.Field == d.Field }); i >= 0 {
		before = sinceBefore[i].wantedText()
	}
	isAmount := func(other string) bool {
		return outlineOf(strings.TrimPrefix(got, "-")) == outlineOf(strings.TrimPrefix(other, "-"))
	}
	return !isAmount(before) && !isAmount(after) && !isTorn(got, before, after)
}

func (d Difference) wantedText() string {
	if d.Field.heading() != "" {
		return visibleText(d.want)
	}
	return textOf(d.want)
}

// isTorn reports whether a text is the beginning of a new text, followed by nothing or by the rest
// of the old text that it overwrites.
func isTorn(got, before, after string) bool {
	written := 0
	for written < min(len(got), len(after)) && got[written] == after[written] {
		written++
	}
	return written == len(got) || len(got) == len(before) && got[written:] == before[written:]
}

// WantsNothing reports whether the field should be null, empty or absent.
func (d Difference) WantsNothing() bool { return kindOf(d.want) == empty }

// IsAllowedBy reports whether the wrong value is among some allowed values.
func (d Difference) IsAllowedBy(allowed []AllowedValue) bool {
	got, _ := d.Got()
	return slices.ContainsFunc(allowed, func(v AllowedValue) bool { return got != "" && v.Value == got && d.Field.isNamed(v.Field) })
}
