package queuetest

import (
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// StopStoring makes the existing streams of a server drop messages without a reply, as they do when
// they cannot write. Each stream stops listening, and a subscriber that never replies takes its place.
func StopStoring(t *testing.T, url string) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	nc, err := nats.Connect(url)
	must(err)
	t.Cleanup(nc.Close)
	js, err := jetstream.New(nc)
	must(err)
	streams := js.ListStreams(t.Context())
	for info := range streams.Info() {
		for _, subject := range info.Config.Subjects {
			_, err := nc.Subscribe(subject, func(*nats.Msg) {})
			must(err)
		}
		info.Config.Subjects = []string{"elsewhere." + info.Config.Name}
		_, err := js.UpdateStream(t.Context(), info.Config)
		must(err)
	}
	must(streams.Err())
}
