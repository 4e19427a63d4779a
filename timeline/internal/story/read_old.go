package story

import (
	"slices"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline/internal/phrase"
)

// oldTraffic stands in for the identities of messages and connections.
type oldTraffic struct {
	count    uint64                           // messages so far
	messages recent[messageKey, fact.Message] // the last one with each sentence
	requests recent[messageKey, []uint64]     // the exchanges of the requests with each text
}

// oldPacket returns the messages of a packet. Its connection is not known.
func (rd *trafficReader) oldPacket(r *kernel.Record) (p fact.Packet) {
	l := route{phrase.Shown(r.Node), phrase.Attr(r, "to")}
	sentences, parse := phrase.Parts(r, "content", "; "), phrase.OldCommand
	if http := phrase.Parts(r, "http", "; "); http != nil {
		body, _ := r.Get("content")
		sentences, parse = http, func(sentence string) fact.Message { return phrase.OldHTTP(sentence, body.Text) }
	}
	for _, sentence := range sentences {
		if sentence == "" {
			continue
		}
		m := rd.old.messages.get(messageKey{l, sentence})
		if m.Serial == 0 || !rd.repeats() {
			rd.old.count++
			m = parse(sentence)
			m.Serial = rd.old.count
			m.Exchange = rd.oldExchange(l, m)
		}
		rd.old.messages.set(messageKey{l, sentence}, m)
		p.Messages = append(p.Messages, m)
	}
	return p
}

// oldExchange numbers a request. For a response it guesses among the open requests with the text that the response
// names: it takes the request of the current flow, or else the oldest request.
func (rd *trafficReader) oldExchange(l route, m fact.Message) (exchange uint64) {
	if m.Kind != fact.Response {
		list := rd.old.requests.get(messageKey{l, m.Text})
		rd.old.requests.set(messageKey{l, m.Text}, append(list[max(len(list)-maxPending, 0):], m.Serial))
		return m.Serial
	}
	back := route{l.to, l.from}
	for _, number := range slices.Backward(rd.old.requests.get(messageKey{back, m.Asked})) {
		switch request := rd.asked.get(onConnection{route: back, number: number}); {
		case request == nil || !request.servedBy(l.from) || request.order < rd.node(l.from).crashed:
		case request.flow == rd.now.flow:
			return number
		default:
			exchange = number
		}
	}
	return exchange
}
