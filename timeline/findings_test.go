package timeline_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/timeline"
)

// fillWith puts a text into every string below a value.
func fillWith(v reflect.Value, text string) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			fillWith(v.Field(i), text)
		}
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		fillWith(v.Index(0), text)
	case reflect.String:
		v.SetString(text)
	case reflect.Int:
		v.SetInt(1)
	}
}

func TestFindingsPageKeepsTextAsText(t *testing.T) {
	var all artifact.Findings
	fillWith(reflect.ValueOf(&all).Elem(), "<evil>\"evil\u202e%d")
	page := string(timeline.FindingsPage(&all))
	for _, unwanted := range []string{"<evil", `"evil`, "\u202e", "%!"} {
		if i := strings.Index(page, unwanted); i >= 0 {
			t.Errorf("the page has %q after %q", unwanted, page[max(i-80, 0):i])
		}
	}
	if !strings.Contains(page, "&lt;evil&gt;") {
		t.Error("the page lacks the text")
	}
}
