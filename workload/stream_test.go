package workload_test

import (
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

func TestSubscribers(t *testing.T) {
	// afterRestart returns servers of which n3 treats subscribers differently once it has been killed.
	afterRestart := func(r reply) func(*front, command) reply {
		return func(f *front, c command) reply {
			if c.Do == "fetch" && f.node.Name() == "n3" && f.node.Boot() > 1 {
				return r
			}
			return f.apply(c)
		}
	}
	for _, c := range []struct {
		name, want string
		serve      func(*front, command) reply
	}{
		{name: "only the leader serves", serve: func(f *front, c command) reply { return f.unlessLeader(c, reply{Leader: "n1"}) }},
		{name: "a server has nothing more", want: "a subscriber falls silent", serve: afterRestart(reply{})},
		{name: "a server turns them away", want: "a subscriber falls silent", serve: afterRestart(reply{Failure: "no index"})},
		{name: "the last change waits for the next", want: "a subscriber falls silent", serve: func(f *front, c command) reply {
			r := f.apply(c)
			if f.node.Boot() > 1 && len(r.Changes) > 0 {
				r.Changes = r.Changes[:len(r.Changes)-1]
			}
			return r
		}},
		{name: "a slow subscriber overflows a buffer", want: "a subscriber misses a change", serve: func(f *front, c command) reply {
			r := f.apply(c)
			if c.From > 1 && len(r.Changes) > 100 {
				r.Changes = r.Changes[len(r.Changes)-100:]
			}
			return r
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			wantVerdict(t, 8, c.want, func(w *faultline.World) {
				opt := withoutFailover
				opt.Within = 30 * time.Second
				workload.Add(w, opt, addFronts(w, c.serve).stream())
				w.Faults(nil)
				w.Script(killOf("n3"))
			})
		})
	}
}

// Most subscribers of a large cluster begin late. Each server is still read, and a server that is away has its subscriber.
func TestSubscribersOfALargeCluster(t *testing.T) {
	const servers, missed = 20, "a subscriber misses a change"
	for _, c := range []struct {
		name, want string
		skips      func(f *front) bool
	}{
		{"correct", "", func(*front) bool { return false }},
		{"an undisturbed server", missed, func(f *front) bool { return f.node.Name() == "n17" && f.client == "subscriber-n17" }},
		{"a server that is away", missed, func(f *front) bool { return f.client == "subscriber-n7" && f.now() < 3*time.Second }},
	} {
		t.Run(c.name, func(t *testing.T) {
			early := map[string]bool{}
			wantVerdict(t, 1, c.want, func(w *faultline.World) {
				clear(early)
				s := addManyFronts(w, servers, func(f *front, request command) reply {
					r := f.apply(request)
					if request.Do == "fetch" && f.now() < 2*time.Second {
						early[f.client] = true
					}
					if len(r.Changes) > 1 && c.skips(f) {
						r.Changes = r.Changes[1:]
					}
					return r
				})
				workload.Add(w, withoutFailover, s.stream())
				w.Faults(nil)
				cut := killOf("n7")
				cut.Kind, cut.Peers = fault.Isolate, []string{"@servers"}
				w.Script(cut)
			})
			if len(early) > servers/3 || early["subscriber-n7"] || early["subscriber-n17"] {
				t.Errorf("these subscribers begin at once: %v; want a few, and neither that of n7 nor that of n17", early)
			}
		})
	}
}

// Each store keeps its last ten changes, and tells a subscriber that wants an earlier one.
func TestOnlyARetentionAllowsAGap(t *testing.T) {
	const discarded = "a server has discarded a change that it must keep"
	for _, c := range []struct {
		declared []workload.Workload
		want     string
	}{
		{nil, "if that is by design, pass this to workload.Add: workload.Retention{Changes: "},
		{[]workload.Workload{workload.Retention{Changes: 10}}, ""},
		{[]workload.Workload{workload.Retention{Changes: 1000}}, discarded},
		{[]workload.Workload{workload.Retention{Age: time.Minute}}, discarded},
		{[]workload.Workload{workload.Retention{Age: time.Millisecond}}, ""},
	} {
		wantVerdict(t, 3, c.want, func(w *faultline.World) {
			s := addFronts(w, func(f *front, c command) reply {
				f.agreed.compacted = max(f.agreed.position()-10, 0)
				return f.apply(c)
			})
			workload.Add(w, withoutFailover, append(c.declared, s.stream())...)
			w.Faults(nil)
		})
	}
}

func TestAtLeastOnce(t *testing.T) {
	for isAllowed, want := range map[bool]string{true: "", false: "a subscriber gets a change again"} {
		wantVerdict(t, 2, want, func(w *faultline.World) {
			stream := addFronts(w, func(f *front, c command) reply {
				if f.node.Boot() > 1 {
					c.From = max(c.From-4, 1)
				}
				return f.apply(c)
			}).stream()
			stream.AtLeastOnce = isAllowed
			workload.Add(w, withoutFailover, stream)
			w.Faults(nil)
			w.Script(killOf("n3"))
		})
	}
}

func TestLateCopiesOfWritesWithoutPositions(t *testing.T) {
	wantVerdict(t, 4, "", func(w *faultline.World) {
		stream := addFronts(w, func(f *front, c command) reply {
			if c.Do == "publish" && f.now() > 2*time.Second && f.node.Name() == "n2" {
				f.node.AfterFunc(200*time.Millisecond, func() { f.apply(c) })
			}
			f.agreed.compacted = max(f.agreed.position()-10, 0)
			return f.apply(c)
		}).blindStream()
		stream.AtLeastOnce = true
		workload.Add(w, withoutFailover, stream, workload.Retention{Changes: 10})
		w.Faults(nil)
	})
}

func TestSystemsInMemory(t *testing.T) {
	stream := func(s *store) workload.Workload { return s.stream() }
	for _, c := range []struct {
		name, want  string
		workload    func(*store) workload.Workload
		dropsWrites bool // after the restart
	}{
		{name: "positions begin again", workload: stream},
		{name: "a later write is lost", workload: stream, dropsWrites: true, want: "a subscriber misses a change"},
		{name: "requests are forgotten", workload: func(s *store) workload.Workload { return workload.Deduplicated(withRequestIDs(s)["keys"], 0) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			wantVerdict(t, 3, c.want, func(w *faultline.World) {
				boot, known := 1, map[string]bool{}
				s := addFronts(w, func(f *front, request command) reply {
					if latest := f.node.Sim().Node("n3").Boot(); latest > boot {
						boot, known, f.agreed = latest, map[string]bool{}, newState()
					}
					isDropped := c.dropsWrites && boot > 1 && request.Do == "publish" && f.now() < 5*time.Second
					if isDropped || known[request.Old] {
						return reply{}
					}
					known[request.Old] = request.Old != ""
					return f.apply(request)
				})
				opt := withoutFailover
				opt.Without, opt.Within = opt.Without|workload.Persistence, 30*time.Second
				workload.Add(w, opt, c.workload(s))
				w.Faults(nil)
				w.Script(killOf("n3"))
			})
		})
	}
}

func TestFrequentGapHidesNoOtherGap(t *testing.T) {
	wantStory(t, `(?s)misses a delete.*misses a change: n\d skipped \S+ and delivered \S+ at position \d+ to subscriber`, func(w *faultline.World) {
		s := addFronts(w, func(f *front, c command) reply {
			r := f.apply(c)
			r.Changes = slices.DeleteFunc(r.Changes, func(change workload.Change) bool {
				return f.node.Name() == "n2" && change.Position > 6 && change.Value == "" || f.node.Name() == "n3" && change.Position%20 == 0
			})
			return r
		})
		opt := withoutFailover
		opt.Within = 5 * time.Second
		workload.Add(w, opt, s.stream())
		w.Faults(nil)
		w.Script(killOf("n3"))
	})
}
