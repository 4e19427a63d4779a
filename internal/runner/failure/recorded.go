package failure

import (
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/internal/protocol"
)

// Same reports whether a recorded signature, or site, is that of a failure now. A value at the
// end does not count: anomalies of isolation used to say there in how many places they are.
// A deadlock or a leak is recognized by its waiting functions, unless the recorded one is too old to name them.
func Same(recorded, now string) bool {
	if strings.Contains(recorded, protocol.WaitsIn) {
		return withoutSentence(recorded) == withoutSentence(now)
	}
	now, _, _ = strings.Cut(now, protocol.WaitsIn)
	return strings.TrimSuffix(recorded, " #") == strings.TrimSuffix(now, " #") || Upgraded(recorded) == now
}

// withoutSentence removes our own words from the signature or the site of a deadlock or a leak.
func withoutSentence(signature string) string {
	head, functions, _ := strings.Cut(signature, protocol.WaitsIn)
	return head[:strings.LastIndexByte(head, '|')+1] + functions
}

// oldHang matches the sentences that older files have as the site of a hang.
var oldHang = regexp.MustCompile(`^((?:limit \| )*)the (?:test has not ended|run needed more than) [^|]*[^| ]`)

// Upgraded returns a recorded signature or site of an ordinary test in today's form.
func Upgraded(recorded string) string { return oldHang.ReplaceAllString(recorded, "${1}"+hangSite) }
