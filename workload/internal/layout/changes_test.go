package layout_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/workload/internal/layout"
)

func TestChangesAreFound(t *testing.T) {
	for name, body := range map[string]string{
		"lines":          `{"rev": 1, "value": "v-a"}` + "\n" + `{"rev": 9}` + "\n" + `{"rev": "2", "value": "v-b"}`,
		"a batch":        `{"rev": 9, "last": "v-b", "events": [{"rev": 1, "value": "v-a"}, {"rev": 2, "value": "v-b"}]}`,
		"a header":       `[{"a": {"rev": 9}, "b": {"rev": 1, "value": "v-a"}}, {"a": {"rev": 9}, "b": {"rev": 2, "value": "v-b"}}]`,
		"metadata":       `{"rev": 9, "all": [{"meta": {"rev": 1}, "kv": {"value": "v-a"}}, {"meta": {"rev": 2}, "kv": {"value": "v-b"}}]}`,
		"an old value":   `{"rev": 1, "value": "v-a"}` + "\n" + `{"rev": 2, "old": "v-a", "value": "v-b"}`,
		"an old change":  `{"rev": 1, "value": "v-a"}` + "\n" + `{"rev": 2, "prev": {"rev": 1, "value": "v-a"}, "value": "v-b"}`,
		"two shapes":     `[{"rev": 1, "created": "v-a"}, {"rev": 2, "updated": "v-b"}]`,
		"indented":       "{\n  \"kv\": {\n    \"value\": \"v-a\"\n  },\n  \"rev\": 1\n}\n{\n  \"rev\": 2,\n  \"kv\": {\"value\": \"v-b\"}\n}",
		"an open array":  "[\n  {\n    \"rev\": 1,\n    \"value\": \"v-a\"\n  },\n  {\"rev\": 2, \"value\": \"v-b\"},\n",
		"text":           "rev=1 v-a\nrev=9\nrev=2 v-b\n",
		"a half of more": "rev=1 v-a\nrev=2 v-b\n{\n  \"rev\": 3,\n  \"value\": \"v-c\",\n",
	} {
		changes, place, got := layout.NewChanges("rev", "v-"), "", ""
		err := layout.Records(strings.NewReader(body), false, func(record string) {
			for _, found := range changes.Read(record, place) {
				place, got = cmp.Or(place, found.Place), got+fmt.Sprintf("%d:%s ", found.Position, found.Value)
			}
		})
		if err != nil || got != "1:v-a 2:v-b " {
			t.Errorf("%s: the changes are %q, %v", name, got, err)
		}
	}
}

func TestOutermostPositionCounts(t *testing.T) {
	for _, body := range []string{`{"prev": {"rev": 1}, "rev": 2}`, `{"header": {"rev": "2"}}`, `{"kv": {"rev": 2, "value": "v-a"}}`, "rev: 2"} {
		if got := layout.NewChanges("rev", "v-").Position(body); got != 2 {
			t.Errorf("%s has the position %d", body, got)
		}
	}
}
