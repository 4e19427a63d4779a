package judge

import (
	"strings"
	"testing"
	"time"
)

func TestCompleteStepComesFirst(t *testing.T) {
	for name, c := range map[string]struct {
		hasLeader      bool
		problem, state string
		want           want
	}{
		"in order":              {true, "", paid, want{}},
		"overtaken":             {true, "", halfPaid, want{"both are serial", "open had its response before pay was sent"}},
		"overtaken in a race":   {false, "", halfPaid, want{}},
		"like neither order":    {true, "", twoMails, want{"both are serial", "like neither of their orders"}},
		"refused as if earlier": {true, "404", opened, want{"both are serial", "pay got 404"}},
		"refused in a race":     {false, "404", opened, want{}},
	} {
		s, open, second := newSpec(nil), StepMove(0), StepMove(pay)
		s.refer(Sequence{second, open}, read(halfPaid))
		if c.problem != "" {
			s.References[Need{Sequence: Sequence{second, open}, Depth: Quick}.Key()].Answers()[0] = answer("pay", c.problem)
		}
		h := &History{Name: "both", HasLeader: c.hasLeader}
		h.Add(&Op{Move: open, Answer: answer("open", "")}, sent(answer("pay", c.problem)))
		h.Add(saw(read(c.state)))
		c.want.verify(t, name, Check(s, h))
	}
}

func TestRivalOfACallerThatHangsUp(t *testing.T) {
	broken := want{"both get no server error", "the caller of pay has hung up"}
	for _, c := range []struct {
		problem     string
		mustSucceed bool
		want        want
	}{
		{"", true, want{}},
		{"503", false, want{"", "can get 503"}},
		{"503", true, broken},
		{AnError, true, broken},
		{"500", false, broken},
	} {
		h := raceOf(answer("pay", NoAnswer), answer("pay", c.problem))
		gone, rival := h.race()[0], h.race()[1]
		gone.IsStruck, gone.HasHungUp, rival.MustSucceed = true, true, c.mustSucceed
		c.want.verify(t, c.problem, Check(newSpec(nil), h))
	}
}

func TestLostMarkIsNoRequestForARetry(t *testing.T) {
	failed := &Answer{Request: "pay", Problem: "no mark", Class: Class{Unknown, LostMark}}
	h := raceOf(receipt("1"), failed)
	h.Add(saw(read(paid)))
	want{"both get the responses of a serial run", "pay got no mark"}.verify(t, "a race", Check(newSpec(nil), h))

	signal := by(RoleSignal)
	signal.Shutdown = &Shutdown{Server: "app", Request: failed, Usual: receipt("1"), HadBegun: true}
	want{"app " + string(Drains), "pay got no mark"}.verify(t, "a shutdown", Check(newSpec(nil), afterPaying(signal)))
}

func TestPartOfTheDataIsNoFallback(t *testing.T) {
	const broken, warning = "R returns all its data or fails", "succeed with a wrong response"
	marked := strings.Replace(halfPaid, `"a"`, `"a", "degraded": true`, 1)
	for name, c := range map[string]struct {
		got, control, repeat  string
		isWhole, needsControl bool // isWhole says that the call has failed outright
		want                  want
	}{
		"without a control":     {got: halfPaid, needsControl: true, want: want{"", warning}},
		"no cut":                {got: halfPaid, isWhole: true, want: want{"", warning}},
		"a fallback":            {got: halfPaid, control: halfPaid, repeat: "500", want: want{"", warning}},
		"a missed error":        {got: halfPaid, control: "500", want: want{broken, "the read gets 500"}},
		"another fallback":      {got: halfPaid, control: opened, want: want{broken, "has another response"}},
		"a retry":               {got: halfPaid, control: paid, want: want{"", warning}},
		"a retry that can fail": {got: halfPaid, control: paid, repeat: "500", want: want{broken, "the read gets 500"}},
		"it says so":            {got: marked, want: want{"", warning}},
		"a derived field":       {got: strings.Replace(halfPaid, "5", "7", 1), control: "500", want: want{broken, "the read gets 500"}},
		"all its data":          {got: paid},
	} {
		op := by(RoleRead)
		op.IsStruck, op.IsCut, op.Answer, op.Reading = true, !c.isWhole, answer("R", ""), read(c.got)
		if c.control != "" {
			op.Control = &Control{Reading: read(c.control), Repeat: answer("R", c.repeat)}
		}
		v := Check(newSpec(nil), afterPaying(op))
		if c.want.verify(t, name, v); v.NeedsControl != c.needsControl {
			t.Errorf("%s: the verdict needs a control: %v", name, v.NeedsControl)
		}
	}
}

func TestRestartAfterAJob(t *testing.T) {
	control := MoveOf(RoleRestart)
	control.After, control.StaysDown = time.Hour, true
	for name, c := range map[string]struct {
		before, after, control string
		want                   want
	}{
		"kept":                {paid, paid, paid, want{}},
		"lost":                {paid, halfPaid, paid, want{"the job steps survive a restart", "this is no cleanup"}},
		"no longer starts":    {paid, "500", paid, want{"the job steps survive a restart", "500"}},
		"cleaned up":          {paid, halfPaid, halfPaid, want{}},
		"counted at a start":  {paid, twoMails, twoMails, want{}},
		"the job's own field": {inState("done"), inState("archived"), inState("done"), want{}},
	} {
		s, op := newSpec(nil), by(RoleRestart)
		s.refer(FirstSteps(2).Then(control), read(c.control))
		op.Rewrite = &Rewrite{Job: "the job", Steps: FirstSteps(2), Before: read(c.before), After: read(c.after), Control: control}
		c.want.verify(t, name, Check(s, afterPaying(op)))
	}
}

func TestShutdownDuringAJob(t *testing.T) {
	withPaid := func(amount string) string { return strings.Replace(paid, "5", amount, 1) }
	for name, c := range map[string]struct {
		afterTwoRuns, got string
		want              want
	}{
		"made up for":          {paid, paid, want{}},
		"lost":                 {paid, halfPaid, want{"the job is whole", "its next run does not repair that"}},
		"a whole run":          {withPaid("9"), withPaid("9"), want{}},
		"a skipped run":        {withPaid("9"), paid, want{}},
		"a part of a run":      {withPaid("9"), withPaid("7"), want{"the job is whole", "is 7"}},
		"a mix of both orders": {paidTwice, twoMails, want{"the job is whole", "is 5, not 10"}},
		"less than one run":    {withPaid("9"), withPaid("3"), want{"the job is whole", "is 3"}},
	} {
		s, job, restart := newSpec(nil), jobRun().Move, MoveOf(RoleRestart)
		s.refer(FirstSteps(2).Then(job, restart, job), read(c.afterTwoRuns))
		s.refer(FirstSteps(2).Then(restart, job), read(paid))
		signal := by(RoleSignal)
		signal.Shutdown = &Shutdown{Job: &job, JobName: "the job"}
		c.want.verify(t, name, Check(s, afterPaying(signal, by(RoleJob), saw(read(c.got)))))
	}
}
