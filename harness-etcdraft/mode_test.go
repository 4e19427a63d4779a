package etcdraft

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

// Seeds differ in the number of clients and in ElectionTick.
func TestModesVary(t *testing.T) {
	cfg := Config{}.must(t)
	clients, ticks := map[int]bool{}, map[int]bool{}
	for seed := range uint64(200) {
		m := drawMode(rand.New(rand.NewPCG(seed, 0)), &cfg)
		clients[m.Clients], ticks[m.ElectionTick] = true, true
	}
	if got := slices.Sorted(maps.Keys(clients)); !slices.Equal(got, []int{3, 4, 5, 6, 7, 8, 9, 10, 11, 12}) {
		t.Errorf("the numbers of clients are %v, want 3 to 12", got)
	}
	if got := slices.Sorted(maps.Keys(ticks)); len(got) < 3 {
		t.Errorf("the values of ElectionTick are %v, want at least three", got)
	}
}

// Raft needs too long for an election if these modes also lack a voter.
func TestTunedModeLimitsMissingVoters(t *testing.T) {
	for name, tune := range map[string]func(*Mode){
		"rolling":     func(m *Mode) { m.Rolling = true },
		"no pre-vote": func(m *Mode) { m.PreVote = false },
	} {
		cfg := Config{Tune: tune}.must(t)
		for seed := range uint64(100) {
			if m := drawMode(rand.New(rand.NewPCG(seed, 0)), &cfg); m.Missing != 0 {
				t.Fatalf("%s: seed %d leaves out %d of 3 voters, want 0", name, seed, m.Missing)
			}
		}
	}
}
