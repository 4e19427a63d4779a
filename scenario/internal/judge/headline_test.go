package judge

import (
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/scenario/internal/state"
)

func TestHeadlineSaysHowAFieldIsWrong(t *testing.T) {
	field := state.Field{Read: "GET /mails?page=1"}
	for want, hows := range map[string][]string{
		"POST / leaves a duplicate in GET /mails":       {finding.Repeated},
		"POST / leaves an item missing from GET /mails": {finding.Missing},
		"POST / leaves data wrong in GET /mails":        {finding.Extra, finding.Missing},
	} {
		f := &Failure{Subject: "POST /", Fields: []state.Field{field}}
		for _, how := range hows {
			f.Deviations = append(f.Deviations, kernel.Deviation{Field: field.String(), How: how})
		}
		if got := f.leaving("leaves").Headline; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
