package run

import (
	"fmt"
	"strings"

	"github.com/hmdsefi/faultline/human"
)

// Exception counts the results that a check has tolerated.
type Exception struct {
	Check string // name of the check
	Times int    // number of results
	Runs  int    // number of runs with such results
	First string // reason for the first one
}

// String is like `"no loss" 3 times in 2 runs, such as: the sync lied`.
func (e Exception) String() string {
	reason, _, _ := strings.Cut(e.First, "\n")
	return fmt.Sprintf("%q %s in %s, such as: %s", e.Check, human.Plural(e.Times, "time"), human.Plural(e.Runs, "run"), reason)
}

// AddException adds e to the count of its check.
func AddException(list []Exception, e Exception) []Exception {
	for i := range list {
		if x := &list[i]; x.Check == e.Check {
			x.Times, x.Runs = x.Times+e.Times, x.Runs+e.Runs
			return list
		}
	}
	return append(list, e)
}
