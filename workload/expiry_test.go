package workload_test

import (
	"errors"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/workload"
)

// cache is a store with lifetimes. Variables stand in for its consensus, and each server reads its own wall clock.
type cache struct {
	// The bugs.
	isHasty         bool // a key ends after half of its lifetime
	keepsOldEnd     bool // a second put keeps the end of the first
	waitsForLeader  bool // a server that is cut off lets nothing expire
	restartsOnStart bool // a server that has restarted begins each lifetime again
	revives         bool // it does so for expired keys too
	forgetsEnds     bool // such a server lets nothing expire

	world *faultline.World
	items map[string]item
}

type item struct {
	value    string
	lifetime time.Duration
	ends     time.Time
}

func (s *cache) server(c workload.Call) (*kernel.Node, error) {
	c.Client.Sleep(time.Millisecond)
	if server := s.world.Sim().Node(c.Node); server.State() == kernel.Up {
		return server, nil
	}
	return nil, workload.Refused(errors.New("no response"))
}

func (s *cache) put(c workload.Call, key, value string, lifetime time.Duration) error {
	server, err := s.server(c)
	if err != nil {
		return err
	}
	if s.isHasty {
		lifetime /= 2
	}
	ends := server.Now().Add(lifetime)
	if old := s.items[key].ends; s.keepsOldEnd && old.After(server.Now()) && old.Before(ends) {
		ends = old
	}
	s.items[key] = item{value, lifetime, ends}
	return nil
}

func (s *cache) get(c workload.Call, key string) (string, error) {
	server, err := s.server(c)
	if err != nil {
		return "", err
	}
	isCutOff := !s.world.Net().CanReachQuorum(c.Node, []string{"n1", "n2", "n3"})
	if found := s.items[key]; found.ends.After(server.Now()) || s.waitsForLeader && isCutOff || s.forgetsEnds && server.Boot() > 1 {
		return found.value, nil
	}
	return "", nil
}

// NodeChanged implements [kernel.Lifecycle].
func (s *cache) NodeChanged(n *kernel.Node, change kernel.Change) {
	for key, found := range s.items { //faultline:allow map-range the order has no effect
		if change == kernel.Started && (s.revives || s.restartsOnStart && found.ends.After(n.Now())) {
			s.items[key] = item{found.value, found.lifetime, n.Now().Add(found.lifetime)}
		}
	}
}

func TestExpiry(t *testing.T) {
	const early, late = "a key is gone before its lifetime ends", "a key outlives its lifetime"
	stale := workload.Options{Level: workload.StaleReads}
	for _, c := range []struct {
		name         string
		cache        cache
		promises     workload.Options
		faultsExtend bool
		want         string
	}{
		{name: "correct"},
		{name: "correct with stale reads", promises: stale},
		{name: "early", cache: cache{isHasty: true}, want: early},
		{name: "early with stale reads", cache: cache{isHasty: true}, promises: stale, want: early},
		{name: "old end", cache: cache{keepsOldEnd: true}, want: early},
		{name: "cut off", cache: cache{waitsForLeader: true}, promises: stale, want: late},
		{name: "extended", cache: cache{restartsOnStart: true}, want: "set Expiry.FaultsExtend"},
		{name: "extended by design", cache: cache{restartsOnStart: true}, faultsExtend: true},
		{name: "returns", cache: cache{revives: true}, faultsExtend: true, want: "an expired key returns"},
		{name: "endless", cache: cache{forgetsEnds: true}, promises: stale, faultsExtend: true, want: "a key does not expire"},
		{name: "wall clocks", promises: survives(workload.WrongClocks), want: "keys expire on time"},
	} {
		t.Run(c.name, func(t *testing.T) {
			wantVerdict(t, 20, c.want, func(w *faultline.World) {
				s := c.cache
				s.world, s.items = w, map[string]item{}
				for _, server := range w.Servers(3, func(n *faultline.Node) kernel.Handler {
					_ = n.Disk().WriteFile("data", []byte("data"), 0o600) // the variables stand in for its contents
					return kernel.Idle{}
				}) {
					server.Watch(&s)
				}
				c.promises.Takeover = 2 * time.Second
				workload.Add(w, c.promises, workload.Expiry{Put: s.put, Get: s.get, Tolerance: time.Second / 4, FaultsExtend: c.faultsExtend})
				w.Faults(fault.Default().Only(fault.Kill, fault.Isolate, fault.ClockStep, fault.ClockDrift, fault.ClockFreeze))
			})
		})
	}
}
