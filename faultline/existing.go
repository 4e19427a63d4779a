package faultline

import (
	"math"
	"testing"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/ordinary"
	"github.com/hmdsefi/faultline/internal/runner/suite"
	"github.com/hmdsefi/faultline/simgo"
)

// The command faultline test links this package into the test binaries of any module.
func init() {
	if s := protocol.CurrentSuite(); s != nil && simgo.Available() {
		suite.TakeOver(s, searchExisting)
	}
}

// searchExisting carries out a search of faultline test.
func searchExisting(t *testing.T, s *protocol.Suite, search protocol.Search, result *protocol.SearchResult) {
	t.Helper()
	simgo.IsolateTests()
	ContinueSimulated(t)
	opt := Options{VaryStart: !s.FixedStart, MaxEvents: math.MaxInt64} // the default schedule shows how long the test is
	opt.With = localServersOf(s)
	if s.WarnOnLeaks {
		opt.Leaks = WarnOnLeaks
	}
	newSearch(t, opt, ordinary.ExistingTest(s, search)).RunExisting(s, search, result)
}
