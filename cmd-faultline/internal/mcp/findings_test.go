package mcp

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/hmdsefi/faultline/artifact"
)

func TestFindings(t *testing.T) {
	f := serve(t, 1<<20)
	all := artifact.Findings{Test: "TestShop", Findings: []artifact.Finding{{
		Number:    1,
		Harm:      "deadlock",
		Artifact:  "1",
		Story:     []string{"waits for a row lock"},
		Exchanges: []artifact.Exchange{{Name: "POST /orders", Request: artifact.Payload{Body: "green tea"}}},
	}}}
	for _, dir := range []string{filepath.Join(f.root, "a"), f.outside} {
		if err := os.WriteFile(filepath.Join(dir, artifact.FindingsFile), all.Encode(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	type in = map[string]any
	for _, c := range []struct {
		tool       string
		in         in
		has, lacks string
		fails      bool
	}{
		{"list_findings", nil, `"harm": "deadlock"`, "row lock", false},
		{"list_findings", in{"test": "TestBank*"}, "[]", "deadlock", false},
		{"read_finding", in{"dir": "a", "number": 1}, "row lock", "green tea", false},
		{"read_finding", in{"dir": "a", "number": 1, "request": 1}, "green tea", "row lock", false},
		{"read_finding", in{"dir": "a", "number": 2}, "has 1 finding", "deadlock", true},
		{"read_finding", in{"dir": "a", "number": 1, "request": 2}, "has 1 request", "deadlock", true},
		{"read_finding", in{"dir": "a/1", "number": 1}, "list_findings gives", "deadlock", true},
		{"read_finding", in{"dir": "link", "number": 1}, "neither below", "deadlock", true},
	} {
		text, failed := f.call(t, c.tool, c.in)
		if failed != c.fails || !strings.Contains(text, c.has) || strings.Contains(text, c.lacks) {
			t.Errorf("%s %v (failed: %v) must have %q and lack %q:\n%s", c.tool, c.in, failed, c.has, c.lacks, text)
		}
	}
	schema, err := f.client.ReadResource(t.Context(), &sdk.ReadResourceParams{URI: schemaURI})
	if err != nil || schema.Contents[0].Text != artifact.FindingsSchema() {
		t.Errorf("the schema is not served: %v", err)
	}
}
