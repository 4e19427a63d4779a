package cli

import (
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/existing"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
)

// writeServers writes the part of the summary about --with and --schema.
func writeServers(w io.Writer, request *existing.Request, result *existing.Result) {
	if len(request.With) == 0 || len(result.Outcomes) == 0 {
		return
	}
	for _, reason := range slices.Sorted(maps.Keys(result.LeftOut)) {
		writeLine(w, "faultline: --schema leaves out %s: %s", reason, strings.Join(result.LeftOut[reason], ", "))
	}
	lacksVerdict := func(o protocol.Outcome) bool { return o.NotSimulated != "" && !o.RanNatively }
	switch {
	case !slices.ContainsFunc(result.Outcomes, lacksVerdict):
	case request.SimulatedOnly:
		writeLine(w, "faultline: with --with, no test runs on the real machine, where it could change real data; "+
			"--simulated-only=false runs those that use no server")
	default:
		writeLine(w, "faultline: on the real machine, a test is stopped when its Go code dials the port of a server of --with")
	}
	writeUnusedServers(w, request, result.Outcomes)
}

// writeUnusedServers warns if no test has used a private server. Most often the tests have another address.
func writeUnusedServers(w io.Writer, request *existing.Request, outcomes []protocol.Outcome) {
	var served, dialed []string
	for _, o := range outcomes {
		if o.UsedServer {
			return
		}
		dialed = append(dialed, o.Unreached...)
	}
	for _, server := range request.With {
		served = append(served, server.Address())
	}
	advice := "the tests have dialed no other address either, so they may need a variable or a build tag"
	if len(dialed) > 0 {
		slices.Sort(dialed)
		advice = "the tests have dialed " + human.List(slices.Compact(dialed), 10) + "; give --with the address of their database"
	}
	writeLine(w, "warning: no test has used a private server (%s); %s", strings.Join(served, ", "), advice)
}
