//go:build !linux || (!amd64 && !arm64)

package gonet

import (
	"fmt"
	"net/netip"
	"runtime"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simnet/stream"
)

// Net is the network of one run as package net shows it.
type Net struct{}

// Install returns an error: there is no simulated package net for this system.
func Install(*kernel.Sim, *stream.Streams) (*Net, error) {
	return nil, fmt.Errorf("gonet: package net is not simulated on %s/%s; run the test on linux/amd64 or linux/arm64", runtime.GOOS, runtime.GOARCH)
}

// Refused returns nothing.
func (*Net) Refused() []Refusal { return nil }

// Listening returns nothing.
func (*Net) Listening(*kernel.Node) []netip.AddrPort { return nil }

// Missing returns nothing.
func (*Net) Missing(*kernel.Node) []string { return nil }

// AddName does nothing.
func (*Net) AddName(string, *kernel.Node, uint16) error { return nil }

// Move does nothing.
func (*Net) Move(*kernel.Node) {}

// DisturbLookups does nothing.
func (*Net) DisturbLookups(*kernel.Node, string) (hits func() uint64, end func()) {
	return func() uint64 { return 0 }, func() {}
}

// Outside returns 0.
func (*Net) Outside() int { return 0 }

// Sent returns 0.
func (*Net) Sent() (small, large int64) { return 0, 0 }

// Forward does nothing.
func (*Net) Forward(string, uint16, *kernel.Node, uint16) {}

// NoteRelay does nothing.
func (*Net) NoteRelay(*kernel.Node, string, string) {}

// PublishSocket does nothing.
func (*Net) PublishSocket(*kernel.Node, uint16, string) {}
