package report

import (
	"encoding/json"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/actions"
	"github.com/hmdsefi/faultline/internal/protocol"
)

// Account is the part of a summary that one systematic search has written. Each field but Search may be empty.
type Account struct {
	Search       string // its name
	Runs, Failed int
	Left         int              // how many more runs it is known to need
	Tried        []artifact.Tried // counts its cases of each sort

	// Result is the search's part of the line about the whole sweep.
	Result string
	// Lead, unless it is nil, begins that line in place of Result. seeds is like "40 random seeds".
	Lead func(s *Summary, seeds string) string

	Failures []string // lines for a summary with several failures
	Untried  []string // lines that say what a pass leaves out
	Details  []string // lines for go test -v
	Notes    []string // ask for no action
	Warnings []string
	// BudgetWarnings say what the budget has not reached. See [Accounts.DropBudgetWarnings].
	BudgetWarnings []string

	CallSites  []artifact.CallSite // for the page of findings
	Attributes []Attribute         // for go test -json
}

// Attribute is a value that a test reports as JSON.
type Attribute struct {
	Key   string
	Value any
}

// Accounts has an account for each systematic search that has something to say.
type Accounts []Account

// Of returns the account of a search.
func (all Accounts) Of(search string) (_ Account, ok bool) {
	for _, a := range all {
		if a.Search == search {
			return a, true
		}
	}
	return Account{}, false
}

// DropBudgetWarnings is for a search that something else has ended, so that a larger budget would not help.
func (all Accounts) DropBudgetWarnings() {
	for i := range all {
		all[i].BudgetWarnings = nil
	}
}

// Runs returns how many runs the searches have made.
func (all Accounts) Runs() int { return all.sum(func(a Account) int { return a.Runs }) }

func (all Accounts) sum(count func(Account) int) (total int) {
	for _, a := range all {
		total += count(a)
	}
	return total
}

// gather joins one list of each account.
func gather[T any](all Accounts, list func(Account) []T) (joined []T) {
	for _, a := range all {
		joined = append(joined, list(a)...)
	}
	return joined
}

// publish passes the accounts on to go test -json and to faultline sweep.
func (all Accounts) publish(t *testing.T) {
	for _, a := range all {
		for _, attribute := range a.Attributes {
			text, _ := json.Marshal(attribute.Value) // it has only plain values
			t.Attr(attribute.Key, actions.WithoutCommands(string(text), `\u005b`))
		}
		if a.Runs > 0 {
			text, _ := json.Marshal(protocol.SearchAccount{Test: t.Name(), Search: a.Search, Runs: a.Runs, Result: a.Result})
			protocol.Notify(protocol.SearchEnded, string(text))
		}
	}
}
