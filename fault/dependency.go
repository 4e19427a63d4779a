package fault

// Dependency returns the rules for a node that the system under test depends on and that is not under
// test itself, such as a database. The node is restarted, cut off and clogged, and its connections are
// reset. The search of call sites also cuts its power, and keeps it down until the quiet phase.
// Its disk and its clocks stay sound.
// The name of each rule begins with the node's name.
func Dependency(node string) Rules {
	target, lasts := Target{Nodes: []string{node}}, Span{50 * ms, 2 * sec}
	return thinned(Rules{
		{Name: node + "-restart", Kind: Kill, Weight: 30, Every: 5 * sec, For: lasts, Brief: true, Target: target, builtIn: timing{lasts: lasts}, outlasts: true},
		{Name: node + "-isolate", Kind: Isolate, Weight: 25, Every: 5 * sec, For: lasts, Brief: true, Target: target},
		{Name: node + "-clog", Kind: Clog, Weight: 20, Every: 5 * sec, For: lasts, Brief: true, Target: target, Profiles: []string{"", "in", "out"}},
		{Name: node + "-reset", Kind: StreamReset, Weight: 20, Every: 3 * sec, Target: target},
		{Name: node + "-power-loss", Kind: PowerLoss, For: lasts, Target: target, searched: true},
	})
}
