package browsertest

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
)

// The page of servers in ordinary Go opens on the two requests that conflict, although the check
// fails much later, and has the requests, connections, files and goroutines of the run.
func TestServersInOrdinaryGo(t *testing.T) {
	slow(t)
	a, err := artifact.Read(filepath.Join("..", "testdata", "artifacts", "accounts"))
	if err != nil {
		t.Fatal(err)
	}
	b := open(t, pageOf(t, a), options{})
	b.expect("faultline.view.from > 0.17e9 && faultline.view.to < 0.23e9", "true")
	b.picture("programs")
	for query, want := range map[string]string{
		"node:n1 stalls":                         "stalls for 8.192ms at store.go:170 (goroutine started at server.go:42)",
		"node:n1 kind:deliver POST id=c1-4a":     "← n2 data #3 after 3.632ms: POST /accounts/n1.watched?amount=1&id=c1-4a",
		"node:n1 kind:send 200 id=c1-4a":         "→ n2 data #3: 200 OK to POST /accounts/n1.watched?amount=1&id=c1-4a",
		"node:n1 kind:accept from:n2":            "connection n2→n1:80 #1 accepted",
		"node:n1 kind:disk/write off:0":          "writes 59 bytes to data/accounts/log.new at 0 (store.go:137)",
		"node:n1 turns:2 \"main, server.go:42\"": "goroutines run: main, server.go:42",
	} {
		b.query(query)
		b.key("n")
		b.expect("faultline.hits.rows.length", "1")
		b.expect(selected, want)
	}
	b.query("stalls")
	b.key("n")
	const attribute, value = "interleaving", "stalls for 8.192ms at store.go:170 (goroutine started at server.go:42)"
	if panel := b.text("document.getElementById('panel-record').textContent"); !strings.Contains(panel, attribute+value) {
		t.Errorf("the panel of the stall says %s", panel)
	}
	b.picture("programs-stall")
	b.key("f")
	b.expect("faultline.selected === faultline.wrongRow && faultline.trace.kind(faultline.selected)", "op/return")
	b.clean()
}
