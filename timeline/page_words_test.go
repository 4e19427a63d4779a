package timeline

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// tellRecords reads records as JSON and writes how the page tells them.
const tellRecords = `
const { describe } = await import(process.argv[1]);
let input = "";
for await (const part of process.stdin) input += part;
const told = JSON.parse(input).map((r) => {
  const shape = { kind: r.kind, phrase: r.phrase, keys: r.attrs.map((a) => [a[0], "text"]), slot: (key) => r.attrs.findIndex((a) => a[0] === key), value: (i) => r.attrs[i][1] };
  const trace = { shapes: [shape], shape: [0], place: [0], boot: [r.boot], head: {}, kind: () => r.kind, attributes: () => r.attrs.map((a) => [a[0], "text", a[1]]) };
  return describe(trace, 0);
});
console.log(JSON.stringify(told));
`

// Records with the same attributes keep their own phrases on the page.
func TestPagePhraseFollowsValues(t *testing.T) {
	p := payload{byShape: map[string]int{}, text: newTexts()}
	for input, want := range map[string]string{"<nil>": "op 4: get()", "x": "op 4: get(x)"} {
		r := &kernel.Record{Kind: "op/invoke", Attrs: []kernel.Attr{kernel.Int("op", 4), kernel.Str("function", "get"), kernel.Str("input", input)}}
		p.attributes(r)
		s := p.shapes[len(p.shapes)-1]
		if got := phrase.Fill(s.Phrase, r, phrase.Attr); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// The page tells each kind of record as timeline.txt does, in JavaScript.
func TestPageTellsRecordsAsTheText(t *testing.T) {
	node, err := exec.LookPath("node")
	if err != nil {
		t.Skip("no node to run the page's script")
	}
	type row struct {
		Kind   string      `json:"kind"`
		Phrase string      `json:"phrase"`
		Boot   int         `json:"boot"`
		Attrs  [][2]string `json:"attrs"`
	}
	var rows []row
	var want []string
	seen := map[string]bool{}
	for _, dir := range []string{"kv", "raft", "accounts"} {
		a, err := artifact.Read(filepath.Join("testdata", "artifacts", dir))
		if err != nil {
			t.Fatal(err)
		}
		for r, err := range a.Records() {
			if err != nil {
				t.Fatal(err)
			}
			if strings.HasPrefix(r.Kind, "clock/") || r.Kind == "fail" && seen[r.Kind] {
				continue
			}
			seen[r.Kind] = true
			r = inWords(&r)
			terse, _ := phrase.Phrases(&r)
			this := row{Kind: r.Kind, Phrase: terse, Boot: r.Boot, Attrs: [][2]string{}}
			for i := range r.Attrs {
				this.Attrs = append(this.Attrs, [2]string{r.Attrs[i].Key, phrase.Attr(&r, r.Attrs[i].Key)})
				r.Attrs[i] = kernel.Str(r.Attrs[i].Key, phrase.Attr(&r, r.Attrs[i].Key))
			}
			rows, want = append(rows, this), append(want, phrase.Describe(&r))
		}
	}
	input, err := json.Marshal(rows)
	if err != nil {
		t.Fatal(err)
	}
	script, err := filepath.Abs("page/src/describe.js")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.ReadFile(script); err != nil { // so that a change of it runs the test again
		t.Fatal(err)
	}
	cmd := exec.Command(node, "--input-type=module", "-e", tellRecords, script)
	cmd.Stdin = strings.NewReader(string(input))
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, stderr.String())
	}
	var got []string
	if err := json.Unmarshal(out, &got); err != nil {
		t.Fatal(err)
	}
	wrong := 0
	for i := range want {
		if got[i] != want[i] && wrong < 10 {
			wrong++
			t.Errorf("%s: the page tells %q, the text %q", rows[i].Kind, got[i], want[i])
		}
	}
	if len(seen) < 15 {
		t.Errorf("only %d kinds of records are compared", len(seen))
	}
}
