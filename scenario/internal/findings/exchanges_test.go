package findings

import (
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/scenario/internal/curl"
)

func TestExchanges(t *testing.T) {
	var sent []curl.Call
	send := func(name, response string, times int) {
		for range times {
			now := artifact.Duration(len(sent))
			e := artifact.Exchange{Name: name, IsRead: name == "read", Sent: now, Ended: now + 1}
			e.Response.Body = response
			sent = append(sent, curl.Call{Exchange: e})
		}
	}
	send("read", "old", 1)
	send("step", "", 1)
	send("read", "old", 50)
	send("read", "new", 1)
	send("step", "", artifact.MaxExchanges)
	send("read", "wrong", 1)
	got := Exchanges(sent)
	if got[0].Repeats != 0 || got[2].Repeats != 49 || got[3].Response.Body != "new" {
		t.Errorf("the reads are folded to %+v", got[:4])
	}
	if n := len(got); n != artifact.MaxExchanges || got[n/2].Gap != 5 || got[n-1].Response.Body != "wrong" {
		t.Errorf("%d exchanges are left, with a gap of %d; the last is %+v", n, got[n/2].Gap, got[n-1])
	}
}
