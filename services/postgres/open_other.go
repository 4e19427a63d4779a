//go:build !linux

package postgres

import (
	"errors"
	"fmt"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/local"
)

func (db *DB) open(string, Options) (faultline.Service, error) {
	return faultline.Service{}, fmt.Errorf("PostgreSQL is simulated on Linux only: %w", errors.ErrUnsupported)
}

func openLocal(*faultline.World, *local.Host, Options) (faultline.Service, error) {
	return new(DB).open("", Options{})
}
