package run

import (
	"fmt"

	"github.com/hmdsefi/faultline/human"
)

// Remark is something about the programs of runs that does not fail them, and that the user
// should know.
type Remark struct {
	Text   string // the same in all runs
	Times  int    // how often it happened; in the run where it happened most, if Most is set
	Most   bool   // Times is a number of things that were there, and does not add up
	IsNote bool   // it is no warning
	Runs   int    // in how many runs

	// Cause is the same for remarks that differ only in their subjects. A summary prints only the
	// first of them. It may be empty.
	Cause string
	// IsMissingFile says that a program has looked for a file that nodes lack, such as in /proc.
	IsMissingFile bool
}

// String is like "n1 was refused the system call chroot (40 times in 3 runs)".
func (r Remark) String() string {
	if r.Times == 0 {
		return fmt.Sprintf("%s (in %s)", r.Text, human.Plural(r.Runs, "run"))
	}
	times := human.Plural(r.Times, "time")
	if r.Most {
		times = fmt.Sprintf("up to %d", r.Times)
	}
	return fmt.Sprintf("%s (%s in %s)", r.Text, times, human.Plural(r.Runs, "run"))
}

// AddRemark adds r to those with the same text.
func AddRemark(list []Remark, r Remark) []Remark {
	for i := range list {
		x := &list[i]
		if x.Text != r.Text {
			continue
		}
		x.Runs += r.Runs
		if r.Most {
			x.Times = max(x.Times, r.Times)
		} else {
			x.Times += r.Times
		}
		return list
	}
	return append(list, r)
}
