package mutate

import (
	"bytes"
	"encoding/json"
	"go/token"
	"unicode/utf16"

	"github.com/hmdsefi/faultline/internal/release"
)

// These types are version 2 of mutation-testing-report-schema, which Stryker and other tools share.
type (
	jsonReport struct {
		SchemaVersion string              `json:"schemaVersion"`
		Thresholds    jsonThresholds      `json:"thresholds"`
		Framework     jsonFramework       `json:"framework"`
		Files         map[string]jsonText `json:"files"`
	}
	jsonThresholds struct {
		High int `json:"high"`
		Low  int `json:"low"`
	}
	jsonFramework struct {
		Name    string `json:"name"`
		Version string `json:"version"`
	}
	jsonText struct {
		Language string       `json:"language"`
		Source   string       `json:"source"`
		Mutants  []jsonMutant `json:"mutants"`
	}
	jsonMutant struct {
		ID           string       `json:"id"`
		MutatorName  Operator     `json:"mutatorName"`
		Description  string       `json:"description"`
		Location     jsonLocation `json:"location"`
		Replacement  string       `json:"replacement"`
		Status       string       `json:"status"`
		StatusReason string       `json:"statusReason,omitempty"`
		Duration     int64        `json:"duration"` // milliseconds
	}
	jsonLocation struct {
		Start jsonPosition `json:"start"`
		End   jsonPosition `json:"end"`
	}
	jsonPosition struct {
		Line   int `json:"line"`
		Column int `json:"column"`
	}
)

// statuses has the status of each result. Viewers leave ignored mutants out of the score, so they show our score.
var statuses = map[Result]string{
	Caught:       "Killed",
	Unnoticed:    "Survived",
	NotReached:   "NoCoverage",
	NoEffect:     "Ignored",
	CaughtAtOnce: "Ignored",
	"":           "Pending",
}

func (r *Report) json() []byte {
	report := jsonReport{
		SchemaVersion: "2",
		Thresholds:    jsonThresholds{High: 80, Low: 60}, // they only choose a viewer's colors
		Framework:     jsonFramework{Name: "faultline", Version: release.Version},
		Files:         map[string]jsonText{},
	}
	for _, mutants := range r.files() {
		f := mutants[0].File
		text := jsonText{Language: "go", Source: string(f.Source)}
		for _, m := range mutants {
			text.Mutants = append(text.Mutants, r.jsonOf(m))
		}
		report.Files[f.Name] = text
	}
	text, _ := json.MarshalIndent(report, "", "\t") // it has only plain values
	return append(text, '\n')
}

func (r *Report) jsonOf(m *Mutant) jsonMutant {
	j := jsonMutant{
		ID:           m.ID,
		MutatorName:  m.Operator,
		Description:  m.Description(),
		Location:     jsonLocation{m.File.jsonPosition(m.Start), m.File.jsonPosition(m.End)},
		Replacement:  m.Replacement,
		Status:       statuses[m.Result],
		StatusReason: m.Evidence(),
		Duration:     m.CPU.Milliseconds(),
	}
	if m.Result == Caught && m.IsOverrun {
		j.Status = "Timeout"
	}
	if m.Failure != "" {
		j.StatusReason += "\n" + r.command(m)
	}
	return j
}

// jsonPosition counts a column as viewers do, in the code units of JavaScript.
func (f *File) jsonPosition(p token.Position) jsonPosition {
	before := f.Source[p.Offset-(p.Column-1) : p.Offset]
	return jsonPosition{Line: p.Line, Column: len(utf16.Encode(bytes.Runes(before))) + 1}
}
