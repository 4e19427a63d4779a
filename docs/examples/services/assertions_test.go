package services

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"
	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/faultline"
)

// Assertions of the Antithesis SDK fail a run, although this version of the SDK does nothing by default.
func TestAntithesisAssertions(t *testing.T) {
	faultline.ContinueSimulated(t)
	details := map[string]any{"term": 7}
	for name, c := range map[string]struct {
		main func()
		kind string // of the failure; empty if the run passes
	}{
		"Always":              {func() { assert.Always(true, "x", nil); assert.Always(false, "x", details) }, faultline.KindAlways},
		"AlwaysOrUnreachable": {func() { assert.AlwaysOrUnreachable(false, "x", details) }, faultline.KindAlways},
		"AlwaysLessThan":      {func() { assert.AlwaysLessThan(2, 1, "x", details) }, faultline.KindAlways},
		"Unreachable":         {func() { assert.Unreachable("x", details) }, faultline.KindUnreachable},
		"all hold":            {func() { assert.Always(true, "x", nil); assert.Sometimes(false, "y", nil); assert.Reachable("z", nil) }, ""},
	} {
		out, err := faultline.Once(faultline.Options{}, 1, func(w *faultline.World) {
			w.GoClient("n1", func(*faultline.Client) {
				time.Sleep(time.Second)
				c.main()
			})
		})
		switch f := out.Failure; {
		case err != nil || (f == nil) != (c.kind == ""):
			t.Errorf("%s: the failure is %v (%v)", name, f, err)
		case f != nil && (f.Kind != c.kind || f.Check != "x" || f.Node != "n1" || !strings.Contains(f.Message, "assertions_test.go:") || !strings.Contains(f.Message, `"term":7`)):
			t.Errorf("%s: the failure is %+v", name, f)
		}
	}
}

// Sometimes and Reachable count over all seeds, like the properties of a World.
func TestAntithesisCoverage(t *testing.T) {
	faultline.ContinueSimulated(t)
	file := filepath.Join(t.TempDir(), "coverage.jsonl")
	t.Setenv("FAULTLINE_COVERAGE", file)
	faultline.Run(t, faultline.Options{Seeds: 2}, func(w *faultline.World) {
		w.GoClient("n1", func(*faultline.Client) {
			assert.Always(true, "holds", nil)
			assert.Sometimes(false, "met", nil)
			assert.Sometimes(true, "met", nil)
			assert.Sometimes(false, "never met", nil)
			assert.Reachable("reached", nil)
		})
	})
	seen := map[string]bool{}
	for _, p := range must(artifact.ReadCoverage(bytes.NewReader(must(os.ReadFile(file))), file))[0].Properties {
		seen[p.Kind+" "+p.Name] = p.Seen > 0
	}
	if want := map[string]bool{"always holds": true, "sometimes met": true, "sometimes never met": false, "reachable reached": true}; !maps.Equal(seen, want) {
		t.Errorf("the properties are %v, want %v", seen, want)
	}
}
