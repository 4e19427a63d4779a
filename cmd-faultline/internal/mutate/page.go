package mutate

import (
	"bytes"
	_ "embed"
	"html/template"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/human"
)

//go:embed page.html
var pageSource string

// pageData is what the page shows.
type pageData struct {
	*Report
	Results []pageResult
	Files   []pageText
	Bugs    []string
}

type pageResult struct {
	Result  Result
	Meaning string
	Count   int
}

// pageText is a file with its marks.
type pageText struct {
	Name   string
	Counts []int // in the order of the results
	Lines  []pageLine
}

type pageLine struct {
	Number  int
	Text    string
	Worst   Result // of its mutants
	Mutants []*Mutant
}

// byUrgency orders the results by how much they need the reader.
var byUrgency = []Result{Unnoticed, NotReached, Caught, CaughtAtOnce, NoEffect, ""}

// page returns a page that has the source with its marks. It needs no other file, and has no script.
func (r *Report) page() ([]byte, error) {
	functions := template.FuncMap{
		"class":   func(r Result) string { return strings.ReplaceAll(string(r), " ", "-") },
		"command": r.command,
		"visible": human.Visible,
	}
	page, err := template.New(pageFile).Funcs(functions).Parse(pageSource)
	if err != nil {
		return nil, err
	}
	data := pageData{Report: r, Bugs: r.bugs()}
	for _, m := range meanings {
		data.Results = append(data.Results, pageResult{m.Result, m.Meaning, r.Count(m.Result)})
	}
	for _, mutants := range r.files() {
		data.Files = append(data.Files, marked(mutants))
	}
	var out bytes.Buffer
	err = page.Execute(&out, data)
	return out.Bytes(), err
}

// marked returns the file of some mutants.
func marked(mutants []*Mutant) pageText {
	text := pageText{Name: mutants[0].File.Name}
	for _, m := range meanings {
		text.Counts = append(text.Counts, (&Report{Mutants: mutants}).Count(m.Result))
	}
	for line := range strings.Lines(string(mutants[0].File.Source)) {
		shown := strings.ReplaceAll(strings.TrimRight(line, "\r\n"), "\t", "    ")
		text.Lines = append(text.Lines, pageLine{Number: len(text.Lines) + 1, Text: human.Visible(shown)})
	}
	for _, m := range mutants {
		line := &text.Lines[m.Start.Line-1]
		line.Mutants = append(line.Mutants, m)
		if slices.Index(byUrgency, m.Result) < slices.Index(byUrgency, line.Worst) {
			line.Worst = m.Result
		}
	}
	return text
}
