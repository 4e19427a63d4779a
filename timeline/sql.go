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

// last returns the last records of the transactions that have written, waited or failed. Transactions
// that only read are mostly polls and health checks.
func (s *sqlSteps) last() []kernel.Record {
	type transaction struct{ node, number string }
	of := func(r *kernel.Record) transaction { return transaction{r.Node, get(r, "transaction")} }
	matters := map[transaction]bool{}
	for i := range s.records {
		if r := &s.records[i]; r.Kind != "sql/statement" {
			matters[of(r)] = true
		}
	}
	list := slices.DeleteFunc(slices.Clone(s.records), func(r kernel.Record) bool {
		text := strings.ToLower(get(&r, "text")) // the numbers and sql/commit already say these
		return !matters[of(&r)] || text == "begin" || text == "commit"
	})
	return list[max(len(list)-maxSQLSteps, 0):]
}
