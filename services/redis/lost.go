package redis

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/alicebob/miniredis/v2"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// storedKey is a key in one of the databases.
type storedKey struct {
	database int
	name     string
}

// contents returns the value of each key, as text.
func (s *instance) contents() map[storedKey]string {
	all := map[storedKey]string{}
	for n := range databases {
		db := s.DB(n)
		for _, name := range db.Keys() {
			all[storedKey{n, name}] = valueOf(db, name)
		}
	}
	return all
}

// valueOf returns a text that changes when the value of a key does.
func valueOf(db *miniredis.RedisDB, key string) string {
	text := func(value any, _ error) string { return fmt.Sprint(value) } // the type fits, so there is no error
	switch db.Type(key) {
	case "list":
		return text(db.List(key))
	case "set":
		return text(db.Members(key))
	case "zset":
		return text(db.SortedSet(key))
	case "stream":
		return text(db.Stream(key))
	case "hll":
		return text(db.HllCount(key))
	case "hash":
		fields, _ := db.HKeys(key)
		for i, field := range fields {
			fields[i] += "=" + db.HGet(key, field)
		}
		return fmt.Sprintf("%q", fields)
	}
	return text(db.Get(key))
}

// recordLosses adds a record to the trace of a node that names the keys which a crash has removed, and those
// to which it has given an older value.
func recordLosses(node *kernel.Node, before, after map[storedKey]string) {
	const (
		named = 5    // keys of each list
		most  = 1000 // of each list, for a story that looks for the keys which matter
	)
	lost, older := map[string]bool{}, map[string]bool{}
	for key := range before {
		if _, kept := after[key]; !kept {
			lost[key.name] = true
		}
	}
	for key, value := range after {
		if was, existed := before[key]; !existed || was != value {
			older[key.name] = true
		}
	}
	if len(lost)+len(older) == 0 {
		return
	}
	var loss fact.KeyLoss
	list := func(keys map[string]bool) string {
		sorted := slices.Sorted(maps.Keys(keys))
		loss.Named = append(loss.Named, sorted[:min(len(sorted), named)]...)
		loss.Others = append(loss.Others, sorted[min(len(sorted), named):min(len(sorted), most)]...)
		return human.List(sorted, named)
	}
	lostText, olderText := list(lost), list(older)
	inSimulator(func() {
		sim := node.Sim()
		sim.Emit(sim.Sym("redis/lost")).On(node).Str(sim.Sym("keys"), lostText).Str(sim.Sym("older"), olderText).Done()
		if len(loss.Others) > 0 {
			sim.Annotate("others", strings.Join(loss.Others, "\n"))
		}
		fact.LostKeys.Add(sim, loss)
	})
}
