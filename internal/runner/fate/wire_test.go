package fate

import (
	"testing"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

func TestAnswerIsRelayedOnlyOnce(t *testing.T) {
	get := &kernel.Code{Stack: []kernel.Frame{{Function: "get"}}, IsUsers: true}
	var sends []send
	add := func(from, to, dialer, payload string) send {
		s := send{channel: channel{fact.Connection{Dialer: dialer}, from, to}, code: get, payload: payload}
		s.order = len(sends) + 1
		sends = append(sends, s)
		return s
	}
	add("follower", "primary", "follower", "GET /k6")
	answer := add("primary", "follower", "follower", "nothing")
	relayed := add("follower", "client-1", "client-1", "nothing")
	own := add("follower", "client-2", "client-2", "nothing")
	if !relayed.relays(answer, sends) || own.relays(answer, sends) {
		t.Errorf("the first response relays the answer: %t; the second: %t", relayed.relays(answer, sends), own.relays(answer, sends))
	}
}
