package draw

import (
	"fmt"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
)

// narrowWide is the width of a diagram for a small window.
const narrowWide = 660

// Diagram returns the sequence diagram of a page, as HTML. Each step is a button, and the names of the lifelines stay in view.
// A wide diagram comes with a narrow one, which [PageStyle] shows where the text of the wide one would be too small.
func Diagram(steps []artifact.Step, passed bool) string {
	wide := drawSequence(steps, sequence{passed: passed, inPage: true})
	class, narrow := "fits", ""
	switch {
	case wide.Width > 1250:
		class = "wider"
	case wide.Width > 1000:
		class = "upto1250"
	case wide.Width > 800:
		class = "upto1000"
	}
	if class != "fits" {
		narrow = drawSequence(steps, sequence{passed: passed, inPage: true, isNarrow: true}).inline("narrow")
	}
	return `<div class="diagram">` + wide.inline(class) + narrow + "</div>\n"
}

func (d *sequence) inline(class string) string {
	const svg = `<svg %s viewBox="0 0 %d %d" width="%[2]d" height="%[3]d">` + "\n%s</svg>\n"
	whole := d.picture()
	return fmt.Sprintf(`<div class="%s">`, class) +
		fmt.Sprintf(svg, `role="group" aria-label="The story as a sequence diagram"`, whole.Width, whole.Height, whole.String()) +
		fmt.Sprintf(svg, `class="heads" aria-hidden="true"`, d.Width, d.names.Height, `<g class="sequence">`+d.names.String()+"</g>") + "</div>"
}

// squeeze places the lifelines evenly in a narrow diagram. Labels may then cross lifelines, which their backings hide.
func (d *sequence) squeeze() {
	d.Width, d.gap = narrowWide, (narrowWide-d.left)/float64(max(len(d.lines), 1))
	for i := range d.lines {
		d.x = append(d.x, d.left+d.gap*(float64(i)+0.5))
	}
}

// squeezed breaks the title of a lifeline into lines that fit between its neighbors, after a hyphen if possible.
func (d *sequence) squeezed(title []string) (lines []string) {
	const mostLines = 4
	room := max(int((d.gap-8)/charWide), 2)
	for _, text := range title {
		for rest := []rune(text); len(rest) > 0 && len(lines) < mostLines; {
			n := min(len(rest), room)
			for n > 1 && n < len(rest) && textWide(string(rest[:n])) > charWide*float64(room) {
				n--
			}
			if i := strings.IndexAny(string(rest[:n]), "- "); n < len(rest) && i > 0 {
				n = len([]rune(string(rest[:n])[:i])) + 1
			}
			lines, rest = append(lines, string(rest[:n])), rest[n:]
		}
	}
	return lines
}

// startOf returns where a label begins that belongs at x of a narrow diagram. It moves to the left until it fits.
func (d *sequence) startOf(text string, x float64) float64 {
	return max(d.left, min(x, float64(d.Width)-margin-textWide(artifact.Visible(text))-1))
}
