package fault

// LeaderClocks returns rules that cut the server with a role off from the other servers for
// seconds, and keep its clocks behind or slow most of the time. Clients still reach it. A
// leader that trusts its clock then keeps its lease while the others elect a successor.
// The faults of [Default] are too short and too rare to overlap like this often.
//
// The monotonic clock is at most 10% slow, so a lease with a margin for that survives. The
// role must be one of the run, see [Injector.Role].
func LeaderClocks(role string) Rules {
	leader := Target{Group: "servers", Role: role}
	lasts := Span{sec, 5 * sec}
	return Rules{
		{Kind: Isolate, Name: "leader-cut", Weight: 75, Every: 5 * sec, For: lasts, Target: leader, Peers: []string{"@servers"}},
		{Kind: ClockOffset, Name: "leader-clock-back", Weight: 50, Every: 500 * ms, For: lasts, Target: leader, Amount: Span{-5 * sec, -100 * ms}},
		{Kind: ClockFreeze, Name: "leader-clock-freeze", Weight: 50, Every: 500 * ms, For: lasts, Target: leader},
		{Kind: ClockDrift, Name: "leader-clock-slow", Weight: 50, Every: 500 * ms, For: lasts, Target: leader, Rate: Range{-100_000, -50_000}},
	}
}
