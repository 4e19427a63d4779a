package driver

import (
	"bytes"
	"math"
	"reflect"
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/kernel"
)

// TestTraceForAnotherProcess demands that a trace arrives as it was: any difference would be
// reported as one between processes.
func TestTraceForAnotherProcess(t *testing.T) {
	trace := []kernel.Record{
		{Index: 0, Time: math.MaxInt64, Event: math.MaxUint64, Kind: "start"},
		{Index: 1, Node: "n1", Boot: 2, Kind: "net/send", Attrs: []kernel.Attr{
			{Key: "hash", Type: kernel.AttrHash, Num: math.MinInt64},
			{Key: "text", Type: kernel.AttrString, Text: "\xff\x00 \"quoted\"\u2028"},
		}},
	}
	var b bytes.Buffer
	if err := encodeTrace(&b, slices.Values(trace)); err != nil {
		t.Fatal(err)
	}
	whole := b.Bytes()
	if got, err := decodeTrace(bytes.NewReader(whole)); err != nil || !reflect.DeepEqual(got, trace) {
		t.Errorf("%v, %v", got, err)
	}
	if _, err := decodeTrace(bytes.NewReader(whole[:len(whole)/2])); err == nil {
		t.Error("half of a trace is taken for a whole one")
	}
}
