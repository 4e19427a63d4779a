// Package subscriber keeps the customer subscribed to the streams of a scenario during one run. A [Subscriber]
// reconnects by itself, and collects the events that the read of its stream shows.
package subscriber
