package mcp

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/query"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/shelf"
	"github.com/hmdsefi/faultline/human"
)

const schemaURI = "faultline://schemas/findings"

// addFindings serves findings.json and its schema. The whole file would not fit into a response, so
// one tool lists the findings and another reads one of them.
func (b *bridge) addFindings(s *sdk.Server) {
	addReader[listFindings](b, s, "list_findings",
		"The findings of each test's last search, newest first: their harm, title and source lines, "+
			"and what was tried. The resource "+schemaURI+" describes the fields.")
	addReader[readFinding](b, s, "read_finding",
		"One finding: its source code, story and replay command, and the requests of a scenario's client. "+
			"Its field artifact is the dir for the other tools.")

	const mediaType = "application/schema+json"
	schema := &sdk.Resource{URI: schemaURI, Name: "The schema of " + artifact.FindingsFile, MIMEType: mediaType}
	s.AddResource(schema, func(context.Context, *sdk.ReadResourceRequest) (*sdk.ReadResourceResult, error) {
		content := &sdk.ResourceContents{URI: schemaURI, MIMEType: mediaType, Text: artifact.FindingsSchema()}
		return &sdk.ReadResourceResult{Contents: []*sdk.ResourceContents{content}}, nil
	})
}

// reader is a request that needs no command.
type reader interface {
	// read returns a value that has JSON. Paths go through z.
	read(z zone) (any, error)
}

// addReader adds a tool whose requests have the fields of T.
func addReader[T reader](b *bridge, s *sdk.Server, name, description string) {
	hints := &sdk.ToolAnnotations{
		ReadOnlyHint:    true,
		IdempotentHint:  true,
		OpenWorldHint:   new(false),
		DestructiveHint: new(false),
	}
	t := &sdk.Tool{Name: name, Description: description, Annotations: hints}
	sdk.AddTool(s, t, func(_ context.Context, _ *sdk.CallToolRequest, in T) (*sdk.CallToolResult, any, error) {
		value, err := in.read(b.zone)
		if err != nil {
			return nil, nil, err
		}
		out := &bounded{limit: b.cfg.MaxBytes, advice: "ask for one test or one request, or read " + artifact.FindingsFile}
		enc := json.NewEncoder(out)
		enc.SetEscapeHTML(false)
		enc.SetIndent("", " ") // a long response is cut between lines
		err = enc.Encode(value)
		return &sdk.CallToolResult{Content: []sdk.Content{&sdk.TextContent{Text: out.text()}}}, nil, err
	})
}

type listFindings struct {
	Test string `json:"test,omitempty" jsonschema:"only the findings of this test; * is any text"`
}

// listedTest is an item of the response to list_findings.
type listedTest struct {
	Dir   string `json:"dir"`
	Error string `json:"error,omitempty"` // why its findings cannot be read
	*artifact.Findings
}

func (t listFindings) read(z zone) (any, error) {
	root, err := os.OpenRoot(z.artifacts)
	if err != nil {
		return nil, err
	}
	defer func() { _ = root.Close() }()
	dirs, err := shelf.TestDirs(root)
	tests := []listedTest{}
	for _, dir := range dirs {
		path := filepath.Join(z.artifacts, dir)
		switch all, err := shelf.ReadFindings(root, dir); {
		case err != nil:
			tests = append(tests, listedTest{Dir: path, Error: err.Error()})
		case t.Test == "" || query.Wild(t.Test, all.Test):
			dropDetails(all)
			tests = append(tests, listedTest{Dir: path, Findings: all})
		}
	}
	return tests, err
}

// dropDetails keeps what the last screen of a test says.
func dropDetails(all *artifact.Findings) {
	all.CallSites, all.Notes = nil, nil
	for i, f := range all.Findings {
		for k, l := range f.Locations {
			f.Locations[k].Source = artifact.Source{Place: l.Source.Place, File: l.Source.File}
		}
		all.Findings[i] = artifact.Finding{
			Number:    f.Number,
			Harm:      f.Harm,
			Title:     f.Title,
			Trigger:   f.Trigger,
			Locations: f.Locations,
			Runs:      f.Runs,
		}
	}
}

type readFinding struct {
	Dir     string `json:"dir" jsonschema:"the directory of the test, as list_findings gives it"`
	Number  int    `json:"number" jsonschema:"the number of the finding"`
	Request int    `json:"request,omitempty" jsonschema:"return only this request, counted from 1, with its headers, bodies and curl command"`
}

func (t readFinding) read(z zone) (any, error) {
	dir, err := z.existing("dir", t.Dir)
	if err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	defer func() { _ = root.Close() }()
	all, err := shelf.ReadFindings(root, ".")
	if err != nil {
		return nil, fmt.Errorf("dir %q: %w; list_findings gives the directories of tests", t.Dir, err)
	}
	if t.Number < 1 || t.Number > len(all.Findings) {
		return nil, fmt.Errorf("there is no finding %d; %s has %s", t.Number, dir, human.Plural(len(all.Findings), "finding"))
	}
	f := all.Findings[t.Number-1]
	switch {
	case t.Request < 0 || t.Request > len(f.Exchanges):
		return nil, fmt.Errorf("there is no request %d; the finding has %s", t.Request, human.Plural(len(f.Exchanges), "request"))
	case t.Request > 0:
		return f.Exchanges[t.Request-1], nil
	}
	f.Steps = nil // the story says the same
	for i := range f.Exchanges {
		e := &f.Exchanges[i]
		e.Request, e.Response, e.Curl = artifact.Payload{}, artifact.Payload{}, ""
	}
	if f.Artifact != "" {
		f.Artifact = filepath.Join(dir, f.Artifact)
	}
	return f, nil
}
