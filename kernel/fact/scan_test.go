package fact

import (
	"encoding/json"
	"math/rand"
	"reflect"
	"testing"
	"testing/quick"

	"github.com/hmdsefi/faultline/kernel"
)

// The packets are random, so a new field that the scanner lacks fails this test.
func TestScannerAgreesWithPackageJSON(t *testing.T) {
	agrees := func(p Packet) bool {
		p.Writer.Number, p.For.Number = max(p.Writer.Number, 0), max(p.For.Number, 0)
		for i := range p.Messages {
			p.Messages[i].Body += `{"a": "<\\"}`
		}
		text := Sent.Attr(p).Text
		var got, want Packet
		return got.scan(text) && json.Unmarshal([]byte(text), &want) == nil && reflect.DeepEqual(got, want)
	}
	if !agrees(Packet{}) {
		t.Error("they differ on the zero packet")
	}
	if err := quick.Check(agrees, &quick.Config{MaxCount: 20, Rand: rand.New(rand.NewSource(1))}); err != nil {
		t.Error(err)
	}
}

func TestPacketsOfAnotherForm(t *testing.T) {
	want := Packet{Connection: Connection{Dialer: "n1", Number: 2}}
	for text, isValid := range map[string]bool{
		`{"number":2,"dialer":"n1"}`:           true,
		`{"dialer": "n1", "number": 2}`:        true,
		`{"dialer":"n1","number":2,"newer":1}`: true,
		`{"dialer":"n1","number":2`:            false,
		`{"dialer":"n1\`:                       false,
		``:                                     false,
	} {
		got, ok := Sent.Of(&kernel.Record{Attrs: []kernel.Attr{kernel.Str(string(Sent), text)}})
		if ok != isValid || ok && !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, %v", text, got, ok)
		}
	}
}
