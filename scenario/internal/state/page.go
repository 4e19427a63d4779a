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
// becomes one block.
func parsePage(page string) any {
	root := &block{nil}
	p := pageParser{open: []element{{block: root}}}
	for t := range tokensOf(page) {
		if t.isEnd {
			p.addEndTag(t)
		} else {
			p.add(t)
		}
	}
	p.closeFrom(1)
	p.endLine()
	return (*root)[0]
}

type pageParser struct {
	open []element // the page, and then the open blocks and their parents
	line strings.Builder
}

type element struct {
	name  string
	block *block // takes its lines; an element of parentTags shares the block around it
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
			p.open = append(p.open, element{t.name, &block{nil}})
		}
	case slices.Contains(lineTags, t.name):
		p.endLine()
	case slices.Contains(parentTags, t.name) && canOpen:
		p.open = append(p.open, element{t.name, around.block})
	case (t.name == "td" || t.name == "th") && around.name == "tr":
		*around.block = append(*around.block, nil)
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
		if lines := slices.Concat(*e.block...); len(lines) == 1 {
			p.innermost().block.add(lines[0])
		} else {
			p.innermost().block.add(*e.block)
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
func (b block) add(line any) { b[len(b)-1] = append(b[len(b)-1], line) }

// flattened replaces each block by its lines.
func flattened(items []any) (lines []any) {
	for _, item := range items {
		if b, isBlock := item.(block); isBlock {
			lines = append(lines, flattened(slices.Concat(b...))...)
		} else {
			lines = append(lines, item)
		}
	}
	return lines
}

// text returns what a reader sees of a block, or else its markup.
func (b block) text() string {
	var lines []string
	for _, line := range flattened([]any{b}) {
		lines = append(lines, textOf(line))
	}
	markup := strings.Join(lines, " ")
	return cmp.Or(withoutTags(markup), markup)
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
