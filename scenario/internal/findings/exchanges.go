package findings

import (
	"reflect"
	"slices"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/scenario/internal/curl"
)

// Exchanges returns what a report shows of the requests of a run, with their curl commands.
func Exchanges(all []curl.Call) []artifact.Exchange {
	list := foldRepeats(all)
	if gap := len(list) - artifact.MaxExchanges; gap > 0 { // the beginning has the setup, and the end the failure
		const half = artifact.MaxExchanges / 2
		list = slices.Concat(list[:half], list[half+gap:])
		list[half].Gap = gap
	}
	return curl.Exchanges(list)
}

// foldRepeats only counts a read that shows nothing new since the last step. The client sends many
// such reads while it waits for a state.
func foldRepeats(all []curl.Call) (list []curl.Call) {
	latest := map[string]int{} // the index of each read since the last step
	for _, e := range all {
		i, isKnown := latest[e.Name]
		switch {
		case !e.IsRead:
			clear(latest)
		case isKnown && repeats(e.Exchange, list[i].Exchange):
			list[i].Repeats++
			continue
		default:
			latest[e.Name] = len(list)
		}
		list = append(list, e)
	}
	return list
}

// repeats reports whether an exchange follows an earlier exchange, and is equal to it.
func repeats(e, earlier artifact.Exchange) bool {
	follows := earlier.Ended != 0 && e.Ended != 0 && earlier.Ended <= e.Sent
	hasSameRequest := e.URL == earlier.URL && reflect.DeepEqual(e.Request, earlier.Request)
	hasSameBody := e.Response.Body == earlier.Response.Body && e.Response.Cut == 0
	return follows && hasSameRequest && hasSameBody && e.Status == earlier.Status && e.Error == earlier.Error
}
