package judge

import "testing"

// The job sends the mail of a payment.
func TestSerialWithJob(t *testing.T) {
	const broken = "both are serial"
	now, again := Firing{Step: pay}, Firing{Step: pay, FiresAgain: true}
	for name, c := range map[string]struct {
		problem, first, later, laterReference string
		want                                  want
	}{
		"the step first": {"", paid, paid, paid, want{}},
		"the job first":  {"", halfPaid, paid, paid, want{}},
		"lost":           {"", opened, opened, paid, want{broken, "paid in R is 0, not 5"}},
		"repaired":       {"", opened, paid, paid, want{"", "until the job runs again"}},
		"expired anyway": {"", opened, opened, opened, want{broken, "paid in R is 0, not 5"}},
		"refused":        {"409", opened, opened, paid, want{"", "can get 409"}},
		"a server error": {"500", opened, opened, paid, want{"both get no server error", "pay got 500"}},
	} {
		s := newSpec(func(s *Spec) {
			s.refer(now.Orders()[0], read(paid))
			s.refer(now.Orders()[1], read(halfPaid))
			s.refer(around(now, false), read(opened))
			for _, order := range again.Orders() {
				s.refer(order, read(c.laterReference))
			}
		})
		got := answer("pay", c.problem)
		r := &JobRace{Name: "both", Orders: now.Orders(), Answer: got, Reading: read(c.first)}
		r.Later = &JobRace{Orders: again.Orders(), Answer: got, Reading: read(c.later)}
		c.want.verify(t, name, withWarnings(SerialWithJob(s, r)))
	}
}

func TestJobsEnd(t *testing.T) {
	taken := Holding{Line: "db.go:1", IsPooled: true}
	for name, c := range map[string]struct {
		idling Idling
		body   string
		want   want
	}{
		"at work":      {Idling{HeldAfter: Held{taken}}, paid, want{}},
		"a leak":       {Idling{HeldAfter: Held{taken, taken}}, paid, want{"a job releases what it takes", "db.go:1"}},
		"a hang":       {Idling{Waits: []JobWait{{IsStuck: true}}}, paid, want{"every job ends", "a job hangs"}},
		"a wait":       {Idling{Waits: []JobWait{{}}}, paid, want{"", "has not come back"}},
		"an outage":    {Idling{}, NoAnswer, want{string(Answers), "the jobs of the service"}},
		"a late timer": {Idling{LeftOut: []string{"a timer"}}, paid, want{"", "a timer never ran"}},
	} {
		c.idling.Reading = read(c.body)
		c.want.verify(t, name, withWarnings(JobsEnd(newSpec(nil), &c.idling)))
	}
}
