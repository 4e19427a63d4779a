package edit

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/query"
	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/human"
)

// Entries names entries of a schedule.
type Entries struct {
	Faults  []string // ids, kinds or places; '*' is any text
	Choices []string // points; '*' is any text
}

// maxNamed is how many faults an error lists.
const maxNamed = 10

// pickFaults marks the faults that the names mean. A name that means none is
// an error.
func pickFaults(s *fault.Schedule, names []string) ([]bool, error) {
	picked := make([]bool, len(s.Faults))
	for _, name := range names {
		found := false
		place, err := strconv.Atoi(name)
		for i := range s.Faults {
			f := &s.Faults[i]
			if err == nil && place == i+1 || f.ID != "" && query.Wild(name, f.ID) || query.Wild(name, string(f.Kind)) {
				picked[i], found = true, true
			}
		}
		if !found {
			return nil, fmt.Errorf("no fault is %q; %s", name, known(s))
		}
	}
	return picked, nil
}

func known(s *fault.Schedule) string {
	if len(s.Faults) == 0 {
		return "the schedule has none"
	}
	names := make([]string, len(s.Faults))
	for i := range s.Faults {
		names[i] = Name(&s.Faults[i])
	}
	return "there are " + human.List(names, maxNamed)
}

// Name is what a fault is called in messages: its id, or its kind.
func Name(f *fault.Fault) string { return cmp.Or(artifact.Visible(f.ID), string(f.Kind)) }

// pickChoices marks the choices that the points mean.
func pickChoices(s *fault.Schedule, points []string) ([]bool, error) {
	picked := make([]bool, len(s.Choices))
	for _, point := range points {
		found := false
		for i := range s.Choices {
			if query.Wild(point, s.Choices[i].Point) {
				picked[i], found = true, true
			}
		}
		if !found {
			return nil, fmt.Errorf("no choice was made at %q; 'faultline schedule list --choices' shows the points", point)
		}
	}
	return picked, nil
}
