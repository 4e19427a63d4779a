package script

import (
	"errors"
	"fmt"
	"io"
	"testing"
)

// statusError has the methods of an error of gRPC.
type statusError uint32

func (e statusError) Error() string           { return "a call has failed" }
func (e statusError) GRPCStatus() statusError { return e }
func (e statusError) Code() uint32            { return uint32(e) }

func TestProtocolsShareTheirOutcomes(t *testing.T) {
	for code, status := range map[statusError]int{3: 400, 5: 404, 8: 429, 10: 409, 13: 500, 14: 503, 16: 401} {
		wrapped := errors.Join(io.EOF, fmt.Errorf("pay: %w", code))
		if got, ok := grpcClass(wrapped); !ok || got != classOfStatus(status) {
			t.Errorf("the code %d has the class %v, want the class of status %d", code, got, status)
		}
	}
	for _, err := range []error{nil, io.EOF, statusError(99)} {
		if got, ok := grpcClass(err); ok {
			t.Errorf("%#v has the class %v, want none", err, got)
		}
	}
}
