package state

import (
	"slices"
	"strings"
)

// IsPart reports whether a field has only a part of its data: some items of a list, the beginning of a text, or a smaller
// amount.
func (d Difference) IsPart() bool {
	if got, want, areNumbers := d.Numbers(); areNumbers {
		return got > 0 && got < want
	}
	if len(d.missing) > 0 { // The data may end within an item.
		return len(d.unlike) == 0 || len(d.unlike) == 1 && slices.ContainsFunc(d.lacking, func(whole any) bool {
			return isBeginningOf(whole, d.unlike[0])
		})
	}
	if names := keysOf(d.got); names != nil { // A single line of JSON does not parse as a list of lines.
		return slices.ContainsFunc(itemsOf(d.want), func(item any) bool { return slices.Equal(keysOf(item), names) })
	}
	return isBeginningOf(d.want, d.got)
}

// isBeginningOf reports whether a value is a text that is cut off. Such a text does not parse if the whole value is JSON.
func isBeginningOf(whole, value any) bool {
	text, _ := value.(string)
	if kindOf(whole) == scalar {
		return text != "" && strings.HasPrefix(textOf(whole), text)
	}
	return kindOf(whole) != empty && (strings.HasPrefix(text, "{") || strings.HasPrefix(text, "["))
}
