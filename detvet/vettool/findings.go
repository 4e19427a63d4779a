package vettool

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Finding is one hazard.
type Finding struct {
	Rule    string `json:"rule"` // one of detvet.Rules, or "marker" for a comment that is wrong
	File    string `json:"file"` // with slashes, relative to the working directory if it is below
	Line    int    `json:"line"`
	Column  int    `json:"column"`
	Message string `json:"message"`
}

func (f Finding) String() string {
	return fmt.Sprintf("%s:%d:%d: %s: %s", filepath.FromSlash(f.File), f.Line, f.Column, f.Rule, f.Message)
}

// read returns the findings that go vet -json has printed: an object for each package,
// in which each analyzer has a list, or an error.
func read(out string) ([]Finding, error) {
	found := []Finding{}
	for d := json.NewDecoder(strings.NewReader(out)); ; {
		var packages map[string]map[string]json.RawMessage
		if err := d.Decode(&packages); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, fmt.Errorf("go vet printed something unexpected: %w", err)
		}
		for name, analyzers := range packages {
			for _, data := range analyzers {
				var list []struct{ Posn, Message string }
				if err := json.Unmarshal(data, &list); err != nil {
					return nil, fmt.Errorf("%s could not be checked: %s", name, data)
				}
				for _, f := range list {
					finding, err := parse(f.Posn, f.Message)
					if err != nil {
						return nil, err
					}
					found = append(found, finding)
				}
			}
		}
	}
	slices.SortFunc(found, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(a.File, b.File), a.Line-b.Line, a.Column-b.Column)
	})
	return slices.Compact(found), nil // a file can be in several packages
}

var position = regexp.MustCompile(`^(.*):(\d+):(\d+)$`)

func parse(posn, text string) (Finding, error) {
	at := position.FindStringSubmatch(posn)
	rule, message, ok := strings.Cut(text, ": ")
	if at == nil || !ok {
		return Finding{}, fmt.Errorf("go vet printed the finding %q at %q, which is not of detvet", text, posn)
	}
	line, _ := strconv.Atoi(at[2])
	column, _ := strconv.Atoi(at[3])
	return Finding{Rule: rule, File: short(at[1]), Line: line, Column: column, Message: message}, nil
}

// short returns the path of a file as people see it from the working directory.
func short(path string) string {
	if dir, err := os.Getwd(); err == nil {
		if rel, err := filepath.Rel(dir, path); err == nil && filepath.IsLocal(rel) {
			path = rel
		}
	}
	return filepath.ToSlash(path)
}

func (c Config) print(found []Finding) error {
	var document any = found
	switch c.Format {
	case SARIF:
		document = sarif(found)
	case JSON:
	default:
		for _, f := range found {
			if _, err := fmt.Fprintln(c.Out, f); err != nil {
				return err
			}
		}
		return nil
	}
	e := json.NewEncoder(c.Out)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	return e.Encode(document)
}
