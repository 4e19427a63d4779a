package artifact_test

import (
	"testing"

	"github.com/hmdsefi/faultline/artifact"
)

func TestParseRun(t *testing.T) {
	const text = "0x0000000000000001@1.5s+0x0000000000000002@2.000000001s+0x0000000000000003"
	r, err := artifact.ParseRun(text)
	if err != nil || r.String() != text || r.Guided() != text || r.Last() != 3 {
		t.Errorf("%s is read as %v (%v)", text, r, err)
	}
	if r, err := artifact.ParseRun("7"); err != nil || r.String() != "0x0000000000000007" || r.Guided() != "" || r.Last() != 7 {
		t.Errorf("7 is read as %v (%v)", r, err)
	}
	if r, err := artifact.ParseRun("7:any.search_1:x-y"); err != nil || r.String() != "0x0000000000000007:any.search_1:x-y" {
		t.Errorf("a run of a search is read as %v (%v)", r, err)
	}
	for _, wrong := range []string{"", "7:", "7:a b", "7:$(id)", "7:a/b", "7:a\n", "0x1@", "0x1@1s", "0x1@0s+0x2", "0x1@2s+0x2@1s+0x3", "@1s+0x2", "0x1@1s+0x2\n#"} {
		if r, err := artifact.ParseRun(wrong); err == nil {
			t.Errorf("%q is read as %v", wrong, r)
		}
	}
}
