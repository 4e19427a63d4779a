package liveness

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/workload/internal/anomaly"
	"github.com/hmdsefi/faultline/workload/internal/client"
	"github.com/hmdsefi/faultline/workload/internal/layout"
	"github.com/hmdsefi/faultline/workload/internal/ops"
	"github.com/hmdsefi/faultline/workload/internal/spec"
)

// The rule of this package demands only that some server serves each call. One observation adds a demand: a server that does not
// serve must redirect the call to a server that does, or turn it away as some server did before any fault. If every server served
// then, every server must serve again. Whatever the baseline has seen, the rule itself holds in full.

// Usual says how the servers of the baseline have turned calls away.
type Usual struct {
	ofReads, ofWrites responses

	// Slowest is the longest call that has succeeded.
	Slowest time.Duration
	// Mute has the servers that have never responded.
	Mute []string
	// HasOpenWrites says that some server responds to each write with an error that leaves its outcome unknown.
	HasOpenWrites bool

	writers map[string][]string // the servers that have confirmed, redirected or refused a write, by workload
}

// responses are the ways in which servers have turned reads away, or writes. With nil, any way is usual.
type responses struct {
	kinds map[string]bool
	// A standby may listen only once it leads. Roles change, so only the numbers of such servers count.
	silent, responding int
	stopped            []string // the servers that did not run
}

func (u *Usual) reads() *responses {
	if u == nil {
		return nil
	}
	return &u.ofReads
}

func (u *Usual) writes() *responses {
	if u == nil {
		return nil
	}
	return &u.ofWrites
}

// has reports whether a kind of response is usual.
func (r *responses) has(kind string) bool { return r == nil || kind == toServer || r.kinds[kind] }

// allowsSilent reports whether that many of some servers may not respond at all. The test may have added servers since.
func (r *responses) allowsSilent(silent, servers int) bool {
	return r == nil || r.silent > 0 && silent <= max(r.silent, servers-r.responding)
}

func (r *responses) wasStopped(server string) bool {
	return r != nil && slices.Contains(r.stopped, server)
}

// toServer is the kind of a redirect to one of the servers. That server is asked too.
const toServer = "redirect to a server"

// kindOf returns what is the same for all errors with one meaning. It returns "" unless a response has caused an error.
func kindOf(got client.Result, servers []string) string {
	switch {
	case !got.IsAnswered:
		return ""
	case slices.Contains(servers, got.Redirect):
		return toServer
	case got.Redirect != "":
		return "redirect to another host"
	}
	if response, ok := errors.AsType[*ops.StatusError](got.Err); ok {
		return fmt.Sprint("status ", response.Status)
	}
	isName := func(word string) bool {
		return slices.ContainsFunc(servers, func(server string) bool { return strings.Trim(word, `"'.,:;()[]`) == server })
	}
	return strings.Join(slices.DeleteFunc(strings.Fields(layout.Mask(got.Err.Error())), isName), " ")
}

// Observe asks each server for each part, and for a write. It returns an error if it cannot read a success.
func Observe(me *client.Client, workloads []Workload) (*Usual, error) {
	u := &Usual{Mute: slices.Clone(me.Names), writers: map[string][]string{}}
	if err := u.observe(readSurvey(me, workloads, nil), &u.ofReads); err != nil {
		return nil, err
	}
	writes := writeSurvey(me, workloads)
	err := u.observe(writes, &u.ofWrites)
	u.HasOpenWrites = slices.ContainsFunc(writes.failures(), func(v *visit) bool { return v.IsAnswered && v.Status == history.Unknown })
	for _, row := range writes.rows {
		u.writers[row.workload] = slices.DeleteFunc(slices.Sorted(maps.Keys(row.visits)), func(node string) bool {
			v := row.visits[node]
			return v.err != nil && (!v.IsAnswered || v.Status != history.Fail)
		})
	}
	return u, err
}

// ObserveTurns asks each server that has given a write a definite answer for all other writes of a workload. A follower may forward
// only some kinds of write, and a server of some shards only some keys.
func (u *Usual) ObserveTurns(p *Patient, w Workload) (found *anomaly.Anomaly) {
	note := func(got client.Result, waited time.Duration) bool {
		kind := kindOf(got, p.Names)
		if waited >= spec.BusyFor { // a rate limit would have ended
			u.ofWrites.kinds[kind] = true
		}
		return u.ofWrites.has(kind)
	}
	servers := u.writers[w.Name()]
	for i := 0; i < len(servers) && len(servers) > 1 && found == nil; i++ {
		found = p.writeInTurn(w, client.BeginningWith(servers[i], servers), note)
	}
	return found
}

// observe asks again for a while, because a server may be busy or may still be starting. A longer wait would only add demands.
func (u *Usual) observe(s *survey, seen *responses) error {
	type place struct {
		row  *row
		node string
	}
	refusals := map[place]string{} // a later timeout does not undo a response
	for gainedAt := s.Now(); ; s.Sleep(max(time.Second, (s.Now()-gainedAt)/2)) {
		if s.ask(s.Names, func(*visit) bool { return false }) {
			gainedAt = s.Now()
		}
		wait := time.Duration(0)
		for _, row := range s.rows {
			for _, node := range s.Names {
				switch v := row.visits[node]; {
				case v.err == nil:
					delete(refusals, place{row, node})
				case v.IsAnswered:
					refusals[place{row, node}], wait = v.kind, max(wait, spec.BusyFor)
				default:
					wait = spec.StartingFor
				}
			}
		}
		if s.Now()-gainedAt >= wait {
			break
		}
	}
	for _, v := range s.failures() {
		if response, ok := errors.AsType[ops.Unreadable](v.err); ok {
			return fmt.Errorf("a success cannot be read: %v\n%w\nif such a response is right, write that function yourself", v.Operation, response.Why)
		}
	}
	seen.kinds = map[string]bool{}
	for _, kind := range refusals {
		seen.kinds[kind] = true
	}
	s.Simulator(func() { u.count(s, seen) })
	return nil
}

// count notes the servers that have not responded, and the slowest success.
func (u *Usual) count(s *survey, seen *responses) {
	for _, row := range s.rows {
		silent := 0
		for _, node := range s.Names {
			v := row.visits[node]
			if v.err == nil {
				u.Slowest = max(u.Slowest, v.Took())
			}
			if v.Err == nil || v.IsAnswered {
				u.Mute = slices.DeleteFunc(u.Mute, func(mute string) bool { return mute == node })
			} else {
				silent++
			}
		}
		seen.silent = max(seen.silent, silent)
	}
	seen.responding = len(s.Names) - seen.silent
	for _, server := range s.Servers {
		if !server.Alive() {
			seen.stopped = append(seen.stopped, server.Name())
		}
	}
}

// CompareDigests returns an error unless all servers return the same digest now.
func CompareDigests(me *client.Client, digest ops.Operation) (failed, differing error) {
	s := readSurvey(me, nil, &digest)
	s.ask(me.Names, func(*visit) bool { return false })
	if all := s.failures(); len(all) > 0 {
		return all[0].failure(), nil
	}
	return nil, s.rows[0].compare()
}
