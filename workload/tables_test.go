package workload_test

import (
	"maps"
	"slices"

	"github.com/hmdsefi/faultline/check/isolation"
	"github.com/hmdsefi/faultline/workload"
)

// tables is the part of the store's state for sets, streams and transactions.
type tables struct {
	members   []string // sorted
	changes   []workload.Change
	compacted int64           // the changes up to this position are gone
	live      map[string]bool // the keys of the stream that have a value
	texts     map[string]string
}

func newTables() tables { return tables{live: map[string]bool{}, texts: map[string]string{}} }

func (t tables) clone() tables {
	t.members, t.changes, t.live, t.texts = slices.Clone(t.members), slices.Clip(t.changes), maps.Clone(t.live), maps.Clone(t.texts)
	return t
}

const pageSize = 5

func (t *tables) apply(c command) (r reply) {
	at, isMember := slices.BinarySearch(t.members, c.Value)
	switch c.Do {
	case "insert":
		if !isMember {
			t.members = slices.Insert(t.members, at, c.Value)
		}
	case "discard":
		if isMember {
			t.members = slices.Delete(t.members, at, at+1)
		}
	case "list":
		rest := t.members[at:]
		if r.List = slices.Clone(rest[:min(pageSize, len(rest))]); len(rest) > pageSize {
			r.Text = rest[pageSize]
		}
	case "publish":
		if c.Value != "" || t.live[c.Key] {
			r.Number, t.live[c.Key] = t.position()+2, c.Value != ""
			t.changes = append(t.changes, workload.Change{Position: r.Number, Key: c.Key, Value: c.Value})
		}
	case "trim":
		t.compacted = t.position()
	case "fetch":
		if c.From <= t.compacted {
			return reply{Number: t.compacted + 1}
		}
		if i := slices.IndexFunc(t.changes, func(change workload.Change) bool { return change.Position >= c.From }); i >= 0 {
			r.Changes = slices.Clone(t.changes[i:])
		}
	case "transact":
		r.List = t.transact(c.Steps, t.texts)
	}
	return r
}

func (t *tables) position() int64 {
	if len(t.changes) == 0 {
		return 0
	}
	return t.changes[len(t.changes)-1].Position
}

// transact returns the value of each step. It reads from a snapshot, which may be the texts themselves.
func (t *tables) transact(steps []workload.Step, snapshot map[string]string) (values []string) {
	for _, s := range steps {
		switch s.Do {
		case workload.Read:
			s.Value = snapshot[s.Key]
		case workload.Append:
			t.texts[s.Key], snapshot[s.Key] = t.texts[s.Key]+s.Value, snapshot[s.Key]+s.Value
		case workload.Write:
			t.texts[s.Key], snapshot[s.Key] = s.Value, s.Value
		}
		values = append(values, s.Value)
	}
	return values
}

func (s *store) set() workload.Set {
	return workload.Set{
		Add:    s.writer("insert"),
		Remove: s.writer("discard"),
		List: func(c workload.Call, cursor string) ([]string, string, error) {
			r, err := s.call(c, command{Do: "list", Value: cursor})
			return r.List, r.Text, err
		},
	}
}

func (s *store) stream() workload.Stream {
	write := func(c workload.Call, key, value string) (int64, error) {
		r, err := s.call(c, command{Do: "publish", Key: key, Value: value})
		return r.Number, err
	}
	return workload.Stream{
		Write:  write,
		Delete: func(c workload.Call, key string) (int64, error) { return write(c, key, "") },
		Subscribe: func(c workload.Call, from int64, deliver func(workload.Change)) error {
			r, err := s.call(c, command{Do: "fetch", From: from})
			if r.Number > 0 {
				return workload.Compacted(r.Number)
			}
			for _, change := range r.Changes {
				deliver(change)
			}
			return err
		},
	}
}

// blindStream is a stream whose writes do not tell their positions.
func (s *store) blindStream() workload.Stream {
	stream := s.stream()
	write := stream.Write
	stream.Delete = nil
	stream.Write = func(c workload.Call, key, value string) (int64, error) {
		_, err := write(c, key, value)
		return 0, err
	}
	return stream
}

func (s *store) transactions(level isolation.Level, overwrites bool) workload.Transactions {
	return workload.Transactions{Isolation: level, Overwrites: overwrites, Run: func(c workload.Call, steps []workload.Step) error {
		r, err := s.call(c, command{Do: "transact", Steps: slices.Clone(steps)})
		for i, value := range r.List {
			steps[i].Value = value
		}
		return err
	}}
}
