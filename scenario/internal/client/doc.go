// Package client is the customer in one run. A [Client] sends steps and reads, keeps its session, and acts for each
// side of a race. It judges nothing.
package client
