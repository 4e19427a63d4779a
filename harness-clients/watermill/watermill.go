// Package watermill runs the contract of package clients with the in-memory channel of
// [github.com/ThreeDotsLabs/watermill], which needs no servers.
package watermill

import (
	"context"
	"fmt"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"
	"github.com/hmdsefi/faultline/faultline"
	clients "github.com/hmdsefi/faultline/harness-clients"
)

// Library returns the Watermill library, with channel options drawn from the seed.
func Library(w *faultline.World) clients.Library {
	cfg := gochannel.Config{
		OutputChannelBuffer:            int64(w.Draw("messages in a buffer", 0, 10)),
		Persistent:                     w.Draw("persistent", 0, 1) == 1,
		BlockPublishUntilSubscriberAck: w.Draw("publishers wait", 0, 1) == 1,
	}
	text := fmt.Sprintf("watermill with buffers of %d messages", cfg.OutputChannelBuffer)
	if cfg.Persistent {
		text += ", which are persistent"
	}
	if cfg.BlockPublishUntilSubscriberAck {
		text += ", publishers that wait"
	}
	return clients.Library{Options: text, Open: func([]string) (clients.Client, error) {
		return &client{gochannel.NewGoChannel(cfg, watermill.NopLogger{})}, nil
	}}
}

type client struct{ *gochannel.GoChannel }

// Call subscribes to a topic of its own, and publishes the text there.
func (c *client) Call(ctx context.Context, text string) (string, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	topic := watermill.NewUUID()
	received, err := c.Subscribe(ctx, topic)
	if err != nil {
		return "", err
	}
	published := make(chan error, 1)
	go func() { published <- c.Publish(topic, message.NewMessage(watermill.NewUUID(), message.Payload(text))) }()
	select {
	case m, ok := <-received:
		if !ok {
			return "", context.Canceled
		}
		m.Ack()
		return string(m.Payload), <-published
	case <-ctx.Done():
		return "", ctx.Err()
	}
}
