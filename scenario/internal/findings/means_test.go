package findings

import (
	"testing"

	"github.com/hmdsefi/faultline/scenario/internal/script"
)

func TestExemptFields(t *testing.T) {
	s := new(script.Scenario)
	s.Ignore("id")
	s.Allow("status", "pending")
	s.AtLeastOnce("GET /mails")
	for field, want := range map[string]bool{
		"items.id in GET /a":       true,
		"status in GET /a":         true,
		"the answer to GET /mails": true,
		"paid in GET /a":           false,
	} {
		if got := isExempt(field, s); got != want {
			t.Errorf("%s is exempt: %v, want %v", field, got, want)
		}
	}
}
