package state

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/human"
)

// Difference is a field that is not as it should be.
type Difference struct {
	Field     Field
	got, want any
	replica   string // see [Answer.Replica]
	isOutage  bool
	varies    bool // some words of the text vary, so no run has the same text again

	// Each of these groups is for one kind of difference, and is empty otherwise.

	extra, missing  []any // the items without a partner, if a list has another length
	unlike, lacking []any // the same, before similar items have become partners
	isRepeat        bool

	gotSaved, wantSaved string // the names of saved values that only one side holds

	sharedID string // two items have it
}

// problem is the value of a read that has failed.
type problem string

// IsOutage reports whether the read has failed, see [Answer.IsOutage].
func (d Difference) IsOutage() bool { return d.isOutage }

// IsRepeat reports whether a list has all expected items, and its extra items are copies of them.
func (d Difference) IsRepeat() bool { return d.isRepeat }

// HasExtraItems reports whether a list is longer than it should be.
func (d Difference) HasExtraItems() bool { return len(d.extra) > len(d.missing) }

// Unmatched counts the items of a list that should not be there, and the items that it lacks.
func (d Difference) Unmatched() (extra, missing int) { return len(d.extra), len(d.missing) }

// OnlyLacksItems reports whether a list is too short, and all its items are right.
func (d Difference) OnlyLacksItems() bool { return len(d.missing) > 0 && len(d.extra) == 0 }

func (d Difference) isOfSavedValue() bool { return d.gotSaved != "" || d.wantSaved != "" }

// Got returns the wrong value as an [AllowedValue] takes it, if that is a string, a number or a boolean. Of a cell
// under a heading it returns the text without markup. A text in which some words vary is no such value.
func (d Difference) Got() (text string, isScalar bool) {
	text = textOf(d.got)
	if d.Field.heading() != "" {
		text = visibleText(d.got)
	}
	return text, text != "" && !d.varies && !d.isOfSavedValue()
}

// Numbers returns the wrong value and the right value, if both are numbers or strings that hold a number.
func (d Difference) Numbers() (got, want float64, ok bool) {
	got, gotErr := strconv.ParseFloat(textOf(d.got), 64)
	want, wantErr := strconv.ParseFloat(textOf(d.want), 64)
	if gotErr != nil || wantErr != nil || math.IsNaN(got-want) || math.IsInf(got-want, 0) {
		return 0, 0, false
	}
	return got, want, true
}

// MayBeGap reports whether an item of a list has a slightly higher number than it should.
func (d Difference) MayBeGap() bool {
	const widest = 3
	got, _ := strconv.Atoi(textOf(d.got))
	want, err := strconv.Atoi(textOf(d.want))
	return err == nil && got > want && got <= want+widest && d.Field.InList() && !d.isOfSavedValue()
}

// String is like `credit in GET /account is 120, not 110`.
func (d Difference) String() string { return d.sentence(d.predicate()) }

// Lines is like [Difference.String], but it puts two long values below each other.
func (d Difference) Lines() []string {
	const longestInSentence = 60
	got, want := d.values()
	if d.predicate() != isNot(got, want) || len(got)+len(want) <= longestInSentence {
		return []string{d.String()}
	}
	return []string{d.sentence("differs"), "  got  " + got, "  want " + want}
}

func (d Difference) sentence(predicate string) string {
	text := d.Field.String() + " " + predicate
	if d.replica != "" {
		text = "on " + d.replica + ", " + text
	}
	if column := d.Field.tableColumn(); column != "" && d.Field.item == "" && d.Field.heading() == "" {
		return text + ", in column " + column
	}
	return text
}

func (d Difference) predicate() string {
	length := fmt.Sprintf("has %s, want %d", human.Plural(len(itemsOf(d.got)), "item"), len(itemsOf(d.want)))
	switch {
	case d.sharedID != "":
		return fmt.Sprintf("is %s in two items", d.sharedID)
	case d.isVisible() && !d.isOfSavedValue():
		return isNot(d.values())
	case len(d.extra) > 0:
		return length + "; it has an extra " + Show(d.extra[0])
	case len(d.missing) > 0:
		return length + "; it lacks " + Show(d.missing[0])
	case d.gotSaved != "" && d.wantSaved != "":
		return fmt.Sprintf("has {{%s}}, want {{%s}}", d.gotSaved, d.wantSaved)
	case d.wantSaved != "":
		return fmt.Sprintf("has %s, want {{%s}}", Show(d.got), d.wantSaved)
	case d.gotSaved != "":
		return fmt.Sprintf("has {{%s}}, want another value", d.gotSaved)
	}
	return isNot(d.values())
}

func isNot(got, want string) string { return "is " + got + ", not " + want }

// values returns both values as a message shows them.
func (d Difference) values() (got, want string) {
	switch {
	case d.isVisible():
		d.got, d.want = visibleText(d.got), visibleText(d.want)
	case d.Field.path.has(toColumn):
		d.got, d.want = unquoted(d.got), unquoted(d.want)
	}
	d.got, d.want = fromDifference(d.got, d.want)
	return Show(d.got), Show(d.want)
}

// fromDifference drops the common beginning of two long texts, because [Show] would cut them before they differ.
func fromDifference(got, want any) (_, _ any) {
	const context = 30 // characters
	gotText, _ := got.(string)
	wantText, _ := want.(string)
	a, b, common := []rune(gotText), []rune(wantText), 0
	for common < min(len(a), len(b)) && a[common] == b[common] {
		common++
	}
	if common <= longestShown-context {
		return got, want
	}
	return "…" + string(a[common-context:]), "…" + string(b[common-context:])
}

// isVisible reports whether a reader of a page sees the difference, so that it can be told without markup.
func (d Difference) isVisible() bool {
	isMarkup := d.Field.heading() != "" || strings.HasPrefix(textOf(d.got), "<tr") && kindOf(d.want) == scalar
	return isMarkup && visibleText(d.got) != visibleText(d.want)
}
