package fault

// CrashAfterSend returns a rule that cuts the power to a server right after it has sent a
// message. The message still arrives. If it is an acknowledgement, what it promises must be on
// disk by then.
//
// The faults of [Default] hit that moment only by chance. Add this rule for a system that
// answers and syncs in different goroutines.
func CrashAfterSend() Rule {
	return Rule{
		Kind: PowerLoss, Name: "crash-after-send", Weight: 50, Every: 3 * sec, For: Span{20 * ms, sec},
		Target:   Target{Group: "servers", Pick: Self},
		Profiles: []string{"lose-all", "keep-prefix", "keep-subset", "torn"},
		Whens:    []Trigger{{Op: opSend, After: true}},
		Nth:      Range{1, 30},
	}
}
