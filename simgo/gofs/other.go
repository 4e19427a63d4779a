//go:build !linux || (!amd64 && !arm64)

package gofs

import (
	"errors"

	"github.com/hmdsefi/faultline/kernel"
)

type system struct{}

func (*FS) start() error {
	return errors.New("gofs: files of programs are simulated on Linux only, on amd64 and arm64; run the test there, or in a container")
}

func (*system) refusals() []Refusal                                           { return nil }
func (*system) limitFiles(*kernel.Node, int) (hits func() uint64, end func()) { return nil, nil }
