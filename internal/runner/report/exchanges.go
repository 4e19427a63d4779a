package report

import (
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/run"
)

// exchangesOf returns the requests of a recorded run, if its executor has kept them.
func exchangesOf(x *run.Result) []artifact.Exchange {
	if x.System == nil || x.System.Evidence.Exchanges == nil {
		return nil
	}
	return x.System.Evidence.Exchanges()
}

// unanswered returns the names of the requests that were in progress when a run ended.
func unanswered(list []artifact.Exchange) (names []string) {
	for _, e := range list {
		if e.Ended == 0 && !slices.Contains(names, e.Name) {
			names = append(names, e.Name)
		}
	}
	return names
}
