package draw

import (
	"fmt"
	"html"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
)

// SVG writes a picture. Its colors are classes, so that the same picture
// fits the page, whose style sheet names them, and a file of its own.
type SVG struct {
	strings.Builder
	Width, Height int
}

// File returns the picture as a file.
func (s *SVG) File(title, style string) []byte {
	return []byte(fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" viewBox="0 0 %d %d" role="img">`+"\n<title>%s</title>\n<style>%s</style>\n%s</svg>\n",
		s.Width, s.Height, s.Width, s.Height, Safe(title), style, s.String()))
}

// Inline returns the picture as a part of the page.
func (s *SVG) Inline(id, role, title string) string {
	return fmt.Sprintf(`<svg id="%s" viewBox="0 0 %d %d" width="%d" height="%d" role="%s" aria-label="%s">`+"\n%s</svg>\n",
		id, s.Width, s.Height, s.Width, s.Height, role, Safe(title), s.String())
}

// Printf adds a line of markup.
func (s *SVG) Printf(format string, args ...any) {
	fmt.Fprintf(&s.Builder, format, args...)
	s.WriteByte('\n')
}

// Text places a text; class may hold several.
func (s *SVG) Text(x, y float64, class, anchor, text string) {
	s.Printf(`<text x="%s" y="%s" class="%s" text-anchor="%s">%s</text>`, Coord(x), Coord(y), class, anchor, Safe(text))
}

// Rect draws a rectangle. Its tooltip may be empty.
func (s *SVG) Rect(x, y, w, h float64, class, tip string) {
	s.Printf(`<rect x="%s" y="%s" width="%s" height="%s" class="%s">%s</rect>`, Coord(x), Coord(y), Coord(w), Coord(h), class, Hint(tip))
}

// Line draws a line.
func (s *SVG) Line(x1, y1, x2, y2 float64, class string) {
	s.Printf(`<line x1="%s" y1="%s" x2="%s" y2="%s" class="%s"/>`, Coord(x1), Coord(y1), Coord(x2), Coord(y2), class)
}

// Hint returns the markup of a tooltip, or "" for an empty text.
func Hint(tip string) string {
	if tip == "" {
		return ""
	}
	return "<title>" + Safe(tip) + "</title>"
}

// Coord writes a coordinate with one decimal at most.
func Coord(v float64) string { return strings.TrimSuffix(fmt.Sprintf("%.1f", v), ".0") }

// Safe makes text fit for HTML and SVG, in elements and in quoted attributes.
func Safe(s string) string { return html.EscapeString(artifact.Visible(s)) }
