package artifact_test

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
)

// fillIn sets every field, so that a field without a schema cannot hide.
func fillIn(v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			fillIn(v.Field(i))
		}
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fillIn(v.Elem())
	case reflect.Uint64:
		v.SetUint(1)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fillIn(v.Index(0))
	case reflect.String:
		v.SetString("faultline/findings")
	case reflect.Bool:
		v.SetBool(true)
	default:
		v.SetInt(1)
	}
}

func TestFindingsFitTheirSchema(t *testing.T) {
	var s schema
	if err := json.Unmarshal([]byte(artifact.FindingsSchema()), &s); err != nil {
		t.Fatal(err)
	}
	full := &artifact.Findings{}
	fillIn(reflect.ValueOf(full).Elem())
	for _, f := range []*artifact.Findings{{}, full} {
		if err := s.validate(f.Encode()); err != nil {
			t.Error(err)
		}
	}
	if got, err := artifact.ParseFindings(full.Encode(), "findings.json"); err != nil || !reflect.DeepEqual(got, full) {
		t.Errorf("read %+v (%v), want %+v", got, err, full)
	}
	unknown := bytes.Replace(full.Encode(), []byte(`"curl"`), []byte(`"wget"`), 1)
	if _, err := artifact.ParseFindings(unknown, "findings.json"); err == nil || s.validate(unknown) == nil {
		t.Error("an unknown field is accepted")
	}
}

func TestSetBody(t *testing.T) {
	long := strings.Repeat("x", artifact.MaxBody-1)
	for body, want := range map[string]artifact.Payload{
		"\xff":     {Body: "/w==", IsBase64: true},
		long + "x": {Body: long + "x"},
		long + "€": {Body: long, Cut: len("€")},
	} {
		var got artifact.Payload
		if got.SetBody([]byte(body)); !reflect.DeepEqual(got, want) {
			t.Errorf("of %d bytes, %d are kept and %d cut (base64: %v)", len(body), len(got.Body), got.Cut, got.IsBase64)
		}
	}
}
