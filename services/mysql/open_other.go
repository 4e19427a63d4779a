//go:build !linux

package mysql

import (
	"errors"
	"fmt"

	"github.com/hmdsefi/faultline/faultline"
)

func (db *DB) open(string, Options) (faultline.Service, error) {
	return faultline.Service{}, fmt.Errorf("MySQL is simulated on Linux only: %w", errors.ErrUnsupported)
}
