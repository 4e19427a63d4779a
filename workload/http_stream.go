package workload

import (
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/workload/internal/layout"
)

// Stream returns a stream. write has {value}, and may have {key}. In subscribe, {from} is the first position to deliver, and {after} is
// the one before it. With neither, the subscription begins at the present.
//
//	api.Stream("PUT /kv/{key}", "GET /watch?since={after}", "revision")
//
// The response to subscribe may end at once, as that of a poll does, or never. Each change in it is a JSON object, a line of text or a
// server-sent event. position is the name before the position there, and in the response to write if that has one. With "" the
// position is the first number of a change. The status 410 with such a position means [Compacted].
//
// The returned Subscribe finds a change by its value. So a test that sets [Stream.Delete] must also replace Subscribe.
func (h HTTP) Stream(write, subscribe, position string) Stream {
	p := h.parser("HTTP.Stream")
	needed := []string{"value"}
	if strings.Contains(write, "{key}") {
		needed = append(needed, "key")
	}
	writeRequest, subscribeRequest := p.write(write, needed...), p.read(subscribe, "from", "after")
	changes := layout.NewChanges(position, streamKeyPrefix+`\d+-c\d+-`)
	p.requests += position
	return Stream{
		Write: func(c Call, key, value string) (int64, error) {
			x := writeRequest.send(c, "key", key, "value", value)
			if position == "" { // a number without a name could be anything
				return 0, x.failure()
			}
			return changes.Position(x.body), x.failure()
		},
		Subscribe: func(c Call, from int64, deliver func(Change)) error {
			return subscribeRequest.subscribe(c, from, changes, deliver)
		},
		FromNow: !strings.Contains(subscribe, "{from}") && !strings.Contains(subscribe, "{after}"),
		source:  p.source,
	}
}

// subscribe sends a request, and delivers the changes of its response as they arrive.
func (r request) subscribe(c Call, from int64, changes layout.Changes, deliver func(Change)) error {
	if c.caller.outages == nil {
		c.caller.lessons.readsOnlyValues = true
	}
	r.consume = func(header http.Header, body io.Reader) error {
		lessons := c.caller.lessons
		return layout.Records(body, strings.HasPrefix(header.Get("Content-Type"), "text/event-stream"), func(record string) {
			record, restore := withoutFiller(record)
			for _, found := range changes.Read(record, lessons.placeOfChanges) {
				if c.caller.outages == nil && lessons.placeOfChanges == "" { // the first change of the first run has no previous value
					lessons.placeOfChanges = found.Place
				}
				deliver(Change{Position: found.Position, Value: restore(found.Value)})
			}
		})
	}
	x := r.send(c, "from", strconv.FormatInt(from, 10), "after", strconv.FormatInt(from-1, 10))
	if x.status != http.StatusGone {
		return x.failure()
	}
	if oldest := changes.Position(x.body); oldest > 0 {
		return Compacted(oldest)
	}
	return fmt.Errorf("%w; to report a compaction, write the oldest position as it stands in a change", x.failure())
}
