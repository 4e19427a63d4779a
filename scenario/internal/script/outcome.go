package script

import (
	"errors"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

// The statuses of each protocol map to these classes. No verdict looks at a status.
var (
	refused        = judge.Class{Outcome: judge.Refused}
	notFound       = judge.Class{Outcome: judge.Refused, Reason: judge.NotFound}
	conflict       = judge.Class{Outcome: judge.TryLater, Reason: judge.Conflict}
	rateLimited    = judge.Class{Outcome: judge.TryLater, Reason: judge.RateLimited}
	unavailable    = judge.Class{Outcome: judge.TryLater, Reason: judge.Unavailable}
	upstreamFailed = judge.Class{Outcome: judge.TryLater, Reason: judge.UpstreamFailed}
	SignedOut      = judge.Class{Outcome: judge.SignedOut}
	broken         = judge.Class{Outcome: judge.Broken}
	disconnected   = judge.Class{Outcome: judge.Broken, Reason: judge.Disconnected}
	TimedOut       = judge.Class{Outcome: judge.Broken, Reason: judge.TimedOut}
	unknown        = judge.Class{Outcome: judge.Unknown}
	lostMark       = judge.Class{Outcome: judge.Unknown, Reason: judge.LostMark}
)

// classOfStatus returns the class of a request that has failed with an HTTP status, or with 0 for no response.
func classOfStatus(status int) judge.Class {
	switch status {
	case 0:
		return disconnected
	case http.StatusUnauthorized:
		return SignedOut
	case http.StatusNotFound, http.StatusGone:
		return notFound
	case http.StatusRequestTimeout, http.StatusConflict, http.StatusPreconditionFailed, http.StatusLocked, http.StatusTooEarly:
		return conflict
	case http.StatusTooManyRequests:
		return rateLimited
	case http.StatusServiceUnavailable:
		return unavailable
	case http.StatusBadGateway, http.StatusGatewayTimeout:
		return upstreamFailed
	}
	switch {
	case status >= http.StatusInternalServerError:
		return broken
	case status >= http.StatusBadRequest:
		return refused
	}
	return unknown
}

// classesOfCodes has the class of each gRPC code.
var classesOfCodes = [...]judge.Class{
	0:  unknown,        // OK
	1:  unknown,        // Canceled
	2:  broken,         // Unknown, which a handler's plain error becomes
	3:  refused,        // InvalidArgument
	4:  upstreamFailed, // DeadlineExceeded
	5:  notFound,       // NotFound
	6:  refused,        // AlreadyExists
	7:  refused,        // PermissionDenied
	8:  rateLimited,    // ResourceExhausted
	9:  refused,        // FailedPrecondition
	10: conflict,       // Aborted
	11: refused,        // OutOfRange
	12: broken,         // Unimplemented
	13: broken,         // Internal
	14: unavailable,    // Unavailable
	15: broken,         // DataLoss
	16: SignedOut,      // Unauthenticated
}

// grpcClass looks for the method GRPCStatus in the tree of an error. It uses reflection, because
// that method's result has a type of gRPC, on which this module must not depend.
func grpcClass(err error) (class judge.Class, ok bool) {
	if err == nil {
		return unknown, false
	}
	if status, ok := callGetter(reflect.ValueOf(err).MethodByName("GRPCStatus")); ok {
		if code, ok := callGetter(status.MethodByName("Code")); ok && code.CanUint() && code.Uint() < uint64(len(classesOfCodes)) {
			return classesOfCodes[code.Uint()], true
		}
	}
	if joined, isJoined := err.(interface{ Unwrap() []error }); isJoined {
		for _, part := range joined.Unwrap() {
			if class, ok = grpcClass(part); ok {
				return class, true
			}
		}
	}
	return grpcClass(errors.Unwrap(err))
}

// callGetter calls a method if it exists, takes nothing and returns one value.
func callGetter(method reflect.Value) (result reflect.Value, ok bool) {
	if !method.IsValid() || method.Type().NumIn() != 0 || method.Type().NumOut() != 1 {
		return reflect.Value{}, false
	}
	return method.Call(nil)[0], true
}

// callFunction calls a step or a read that is a Go function. The class of its error comes from the
// error's gRPC status, or else from the last HTTP response that the function has got.
func (s *Scenario) callFunction(f Func, c *Call) *Answer {
	caller := s.Pools.FollowCaller(c.Context)
	defer caller.Stop()
	c.Context = caller.Context
	value, err := f(c)
	got := answerOf(value, err)
	if class, ok := grpcClass(err); ok {
		got.Class = class
	} else if status, ok := caller.LastStatus(); ok && err != nil {
		if got.Class = classOfStatus(status); status == 0 {
			got.LastResponse = caller.LastResponse.Sub(0)
		}
	}
	if got.Outcome == judge.SignedOut { // Any saved value may be its token.
		c.Needs.Credentials = c.Needs.Used
	}
	return got
}

// transportErrors are the descriptions that gRPC's client gives to a connection that has ended.
var transportErrors = []string{"error reading from server", "closing transport due to", "transport is closing"}

// WithCutConnection tells a cut connection from a server that asks for another try. gRPC has the
// code Unavailable for both, so only the description of the status differs.
func WithCutConnection(got *Answer) *judge.Answer {
	exact := got.Answer
	describes := func(text string) bool { return strings.Contains(got.Detail, "desc = "+text) }
	if got.Status == 0 && got.Class == unavailable && slices.ContainsFunc(transportErrors, describes) {
		exact.Class = disconnected
	}
	return &exact
}
