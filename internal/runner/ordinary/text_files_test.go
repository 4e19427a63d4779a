package ordinary

import (
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

func TestFileStepsShowALostUpdate(t *testing.T) {
	record := func(goroutine int, kind, file string) kernel.Record {
		by := fact.By.Attr(fact.Goroutine{Number: goroutine})
		return kernel.Record{Kind: "disk/" + kind, Attrs: []kernel.Attr{kernel.Str("file", file), kernel.Str("by", "a.go:7"), by}}
	}
	var b strings.Builder
	writeFileSteps(&b, slices.Values([]kernel.Record{
		record(1, "write", "config"), record(2, "read", "config"), record(1, "read", "config"),
		record(1, "write", "sum"),
		record(1, "read", "sum"), record(2, "read", "sum"), record(1, "write", "sum"), record(2, "write", "sum"),
	}))
	const want = `
goroutines took turns on a file:
  goroutine 1 reads sum at a.go:7
  goroutine 2 reads sum at a.go:7
  goroutine 1 writes sum at a.go:7
  goroutine 2 writes sum at a.go:7
`
	if b.String() != want {
		t.Error(b.String())
	}
}
