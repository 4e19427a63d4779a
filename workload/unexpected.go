package workload

import (
	"errors"
	"fmt"

	"github.com/hmdsefi/faultline/history"
)

const checkErrors = "servers respond only with expected errors"

// Unexpected marks an error that the system must never respond with, whatever the faults are, such as an internal error.
// Such an error fails the run. Unexpected returns nil for nil.
func Unexpected(err error) error {
	if err == nil {
		return nil
	}
	return unexpected{err}
}

type unexpected struct{ error }

func (u unexpected) Unwrap() error { return u.error }

// checkError takes a call or a subscription that has ended. The first run is exempt, because it tries the limits of the system on purpose.
func (c *cluster) checkError(o object, op *history.Operation, err error) {
	if !errors.As(err, new(unexpected)) || c.outages == nil || c.unexpected.err != nil {
		return
	}
	const harm = "a server responds with an unexpected error"
	c.unexpected = verdict{object: o, check: checkErrors, harm: harm, err: blame(fmt.Errorf("%s\n%v", harm, op), op)}
	c.world.Fail(checkErrors, "%v", c.unexpected.err)
}
