package clients

import "context"

// Library is a client library, with the options that were drawn for a seed.
type Library struct {
	// Options describes the options for the report of a failing seed.
	Options string
	// Serve is the program of each server. A library that works without servers leaves it nil.
	Serve func()
	// Open returns a new client of these servers, each of which can answer every call.
	Open func(servers []string) (Client, error)
	// Unlimited says that the client notices by itself when a server is gone, so that calls
	// need no time limit.
	Unlimited bool
}

// Client is an open client. Many goroutines call it, also while another one closes it.
type Client interface {
	// Call sends a string to a server, which echoes it. Without a deadline, Call should wait
	// as long as the connection lasts.
	Call(ctx context.Context, text string) (answer string, err error)
	// Close closes the client and ends the calls in flight.
	Close() error
}
