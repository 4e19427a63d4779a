package state

import (
	"cmp"
	"slices"
	"strings"
)

var (
	// blockTags are the elements whose lines belong together.
	blockTags = []string{"tr", "li", "article", "item", "entry"}
	// lineTags are the other elements that begin and end a line.
	lineTags = []string{"p", "div", "option"}
	// parentTags end the blocks in them that lack an end tag.
	parentTags = []string{"table", "thead", "tbody", "tfoot", "ul", "ol", "menu"}
)

// deepest limits how many elements are open, so that broken markup takes linear time.
const deepest = 32

// parsePage returns the lines of an HTML or XML page, with their markup. A row or an item that has several lines
// becomes one block, and so does each row under headings.
func parsePage(page string) any {
	root := &block{{}}
	p := pageParser{open: []element{{block: root, headings: new([]string)}}}
	for t := range tokensOf(page) {
		if t.isEnd {
			p.addEndTag(t)
		} else {
			p.add(t)
		}
	}
	p.closeFrom(1)
	p.endLine()
	return (*root)[0].lines
}

type pageParser struct {
	open []element // the page, and then the open blocks and their parents
	line strings.Builder
}

type element struct {
	name     string
	block    *block    // takes its lines; an element of parentTags shares the block around it
	headings *[]string // of the innermost table
}

func (p *pageParser) innermost() element { return p.open[len(p.open)-1] }

// add takes a start tag or text.
func (p *pageParser) add(t token) {
	if (t.name == "tr" || t.name == "li") && p.innermost().name == t.name {
		p.closeFrom(len(p.open) - 1)
	}
	canOpen := len(p.open) < deepest && !t.isEmptyElement()
	switch around := p.innermost(); {
	case slices.Contains(blockTags, t.name):
		p.endLine()
		if canOpen {
			p.open = append(p.open, element{name: t.name, block: &block{{}}, headings: around.headings})
		}
	case slices.Contains(lineTags, t.name):
		p.endLine()
	case slices.Contains(parentTags, t.name) && canOpen:
		if t.name == "table" {
			around.headings = new([]string)
		}
		p.open = append(p.open, element{t.name, around.block, around.headings})
	case (t.name == "td" || t.name == "th") && around.name == "tr":
		if len(*around.block) <= len(*around.headings) {
			p.endLine()
		}
		*around.block = append(*around.block, cell{})
	}
	if nonce := t.attributes["nonce"]; nonce != "" && slices.Contains([]string{"script", "style", "link"}, t.name) {
		t.source = strings.Replace(t.source, nonce, "", 1) // it is random by definition
	}
	p.write(t.source)
}

func (p *pageParser) addEndTag(t token) {
	for i, e := range slices.Backward(p.open) {
		if e.name == t.name {
			p.closeFrom(i + 1)
			p.write(t.source)
			p.closeFrom(i)
			return
		}
	}
	p.write(t.source)
	if slices.Contains(lineTags, t.name) || slices.Contains(blockTags, t.name) {
		p.endLine()
	}
}

// closeFrom closes the open elements from an index on.
func (p *pageParser) closeFrom(index int) {
	for len(p.open) > index {
		e := p.innermost()
		if slices.Contains(parentTags, e.name) {
			p.open = p.open[:len(p.open)-1]
			continue
		}
		p.endLine()
		p.open = p.open[:len(p.open)-1]
		if e.name == "tr" {
			e.endRow()
		}
		if lines := e.block.lines(); len(lines) == 1 {
			p.innermost().block.add(lines[0])
		} else {
			p.innermost().block.add(*e.block)
		}
	}
}

// endRow takes the headings of a table from a row, or gives them to its cells.
func (e element) endRow() {
	switch cells := (*e.block)[1:]; len(*e.headings) {
	case 0:
		*e.headings = headingsOf(*e.block)
	case len(cells):
		for i, heading := range *e.headings {
			cells[i].heading = heading
		}
	}
}

func (p *pageParser) write(source string) {
	// html/template escapes the plus sign, which would split a time or a token.
	for part := range strings.Lines(strings.ReplaceAll(source, "&#43;", "+")) {
		p.line.WriteString(part)
		if strings.HasSuffix(part, "\n") {
			p.endLine()
		}
	}
}

func (p *pageParser) endLine() {
	if line := strings.TrimSpace(p.line.String()); line != "" {
		p.innermost().block.add(parseText(line))
	}
	p.line.Reset()
}

// add appends a line or a block to the last cell.
func (b block) add(line any) { b[len(b)-1].lines = append(b[len(b)-1].lines, line) }

func (b block) lines() (lines []any) {
	for _, c := range b {
		lines = append(lines, c.lines...)
	}
	return lines
}

// flattened replaces each block by its lines.
func flattened(items []any) (lines []any) {
	for _, item := range items {
		if b, isBlock := item.(block); isBlock {
			lines = append(lines, flattened(b.lines())...)
		} else {
			lines = append(lines, item)
		}
	}
	return lines
}

// text returns what a reader sees of a block, or else its markup.
func (b block) text() string {
	markup := markupOf(b.lines())
	return cmp.Or(withoutTags(markup), markup)
}

func markupOf(items []any) string {
	var lines []string
	for _, line := range flattened(items) {
		lines = append(lines, textOf(line))
	}
	return strings.Join(lines, " ")
}

func withoutTags(markup string) string {
	var words []string
	for t := range tokensOf(markup) {
		if t.name == "" {
			words = append(words, strings.Fields(t.source)...)
		}
	}
	return strings.Join(words, " ")
}
