package cli

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/existing"
	"github.com/hmdsefi/faultline/internal/protocol"
)

func TestSummaryNamesTheAddressThatTestsDial(t *testing.T) {
	request, err := existing.Parse([]string{"--with=postgres"})
	if err != nil {
		t.Fatal(err)
	}
	const warning = "no test has used a private server (localhost:5432); the tests have dialed localhost:5433;"
	for _, used := range []bool{false, true} {
		outcomes := []protocol.Outcome{{Unreached: []string{"localhost:5433"}}, {UsedServer: used}}
		var out strings.Builder
		writeServers(&out, request, &existing.Result{Outcomes: outcomes})
		if strings.Contains(out.String(), warning) == used {
			t.Errorf("a server was used: %v, and the summary is %q", used, &out)
		}
	}
}
