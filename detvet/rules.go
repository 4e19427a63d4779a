package detvet

import (
	"fmt"
	"slices"
	"strings"
)

// Rule describes one kind of hazard.
type Rule struct {
	Name   string // the name used in findings, settings and allow comments
	About  string // what it reports
	Strict bool   // for code that must never differ; checked only if the settings name it
}

var rules = []Rule{
	{Name: "wall-clock", About: "the real clock and its timers"},
	{Name: "global-rand", About: "randomness that the seed does not decide"},
	{Name: "goroutine", About: "code that the Go scheduler or the garbage collector starts"},
	{Name: "select", About: "select, which picks at random"},
	{Name: "blocking", About: "operations on channels and locks that can block"},
	{Name: "environment", About: "files, sockets, processes, environment variables and machine facts"},
	{Name: "address", About: "printed addresses"},
	{Name: "global-state", About: "package variables that node code writes"},
	{Name: "sync-error", About: "ignored errors of Sync"},
	{Name: "map-range", About: "map order that others can see"},
	{Name: "crypto-rand", About: "crypto/rand, which Options.NoCryptoSeed leaves to the machine", Strict: true},
	{Name: "float", About: "floating point, whose last bits differ between machines", Strict: true},
	{Name: "unsafe", About: "package unsafe, with which addresses can decide something", Strict: true},
	{Name: "package-var", About: "package variables that anything can change", Strict: true},
}

// Rules returns all rules.
func Rules() []Rule { return slices.Clone(rules) }

func knownRule(name string) bool {
	return slices.ContainsFunc(rules, func(r Rule) bool { return r.Name == name })
}

// Chosen returns the names of the rules that the settings select. If a rule does not
// exist, the error names it.
func (s Settings) Chosen() (map[string]bool, error) {
	list := s.Rules
	chosen := map[string]bool{}
	all := slices.Contains(list, "all")
	without := !slices.ContainsFunc(list, func(name string) bool { return !strings.HasPrefix(name, "-") })
	for _, r := range rules {
		chosen[r.Name] = all || without && !r.Strict
	}
	for _, name := range list {
		bare, drop := strings.CutPrefix(name, "-")
		switch {
		case name == "all":
		case !knownRule(bare):
			return nil, fmt.Errorf("%q is no rule of detvet: use all, %s", name, names())
		default:
			chosen[bare] = !drop
		}
	}
	return chosen, nil
}

func names() string {
	var out []string
	for _, r := range rules {
		out = append(out, r.Name)
	}
	return strings.Join(out, ", ")
}
