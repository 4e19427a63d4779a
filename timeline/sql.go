package timeline

import (
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// maxSQLSteps is how many records about a database a story has.
const maxSQLSteps = 20

// sqlSteps collects what databases did: statements, waits for locks, commits and errors.
type sqlSteps struct{ records []kernel.Record }

func (s *sqlSteps) add(r *kernel.Record) {
	if !strings.HasPrefix(r.Kind, "sql/") || Minor(r) {
		return
	}
	keep := *r
	keep.Attrs = slices.Clone(r.Attrs)
	if s.records = append(s.records, keep); len(s.records) > 100*maxSQLSteps {
		s.records = slices.Delete(s.records, 0, 50*maxSQLSteps)
	}
}

// repeats reports whether a record is a point around a database's commit, which has its own record.
func (s *sqlSteps) repeats(r *kernel.Record) bool {
	return r.Kind == "point" && slices.ContainsFunc(s.records, func(sql kernel.Record) bool { return sql.Node == r.Node })
}

// last returns the last records of the transactions that have written, waited or failed. Transactions
// that only read are mostly polls and health checks. If some of them use a table that the failure's
// message names, the others are left out.
func (s *sqlSteps) last(said sayings) []kernel.Record {
	type transaction struct{ node, number string }
	of := func(r *kernel.Record) transaction { return transaction{r.Node, get(r, "transaction")} }
	matters, named := map[transaction]bool{}, map[transaction]bool{}
	for i := range s.records {
		if r := &s.records[i]; r.Kind != "sql/statement" {
			matters[of(r)] = true
		}
	}
	for i := range s.records {
		if r := &s.records[i]; matters[of(r)] && namesTable(said, get(r, "text")) {
			named[of(r)] = true
		}
	}
	if len(named) > 0 {
		matters = named
	}
	list := slices.DeleteFunc(slices.Clone(s.records), func(r kernel.Record) bool {
		text := strings.ToLower(get(&r, "text")) // the numbers and sql/commit already say these
		return !matters[of(&r)] || text == "begin" || text == "begin isolation level read committed" || text == "commit"
	})
	return list[max(len(list)-maxSQLSteps, 0):]
}

// namesTable reports whether a message has the name of a table that a statement uses.
func namesTable(said sayings, statement string) bool {
	words := wordsOf(statement)
	for i := 1; i < len(words); i++ {
		if slices.Contains([]string{"from", "into", "join", "update"}, strings.ToLower(words[i-1])) && said.words[words[i]] {
			return true
		}
	}
	return false
}
