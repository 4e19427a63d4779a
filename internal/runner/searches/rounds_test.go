package searches

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/internal/runner/search"
	"github.com/hmdsefi/faultline/internal/runner/searches/failovers"
	"github.com/hmdsefi/faultline/internal/runner/searches/sites"
)

// letters has a run for each letter. A capital letter is in the first round, and a digit in its opening.
// A tilde repeats an earlier run.
type letters struct {
	left string
	made *strings.Builder
}

func (l *letters) Next(time.Duration) *search.Run {
	if l.left == "" {
		return nil
	}
	return l.Ahead(0)
}

func (l *letters) Waiting() int { return len(l.left) }

func (l *letters) Ahead(n int) *search.Run {
	switch {
	case l.left[n] == '~':
		return &search.Run{Kind: search.Systematic, Round: search.Repetition}
	case l.left[n] >= 'a':
		return &search.Run{Kind: search.Systematic, Round: search.LaterRound}
	case l.left[n] >= 'A':
		return &search.Run{Kind: search.Systematic, Round: search.FirstRound}
	}
	return &search.Run{Kind: search.Systematic, Round: search.Opening}
}

func (l *letters) Learn(*search.Outcome) {
	l.made.WriteByte(l.left[0])
	l.left = l.left[1:]
}

func (l *letters) Claim(c *search.Claim) {
	for _, letter := range l.left {
		c.Leave(letter < 'a', time.Second)
	}
}

// withLetters replaces each search of some tables by its letters. A search without letters does not fit the system.
func withLetters(sys search.System, made *strings.Builder, runs map[*search.Search]string) search.System {
	fakes := map[*search.Search]*search.Search{search.Seeds: search.Seeds}
	sys.Searches = slices.Clone(sys.Searches)
	for i, s := range sys.Searches {
		sys.Searches[i] = &search.Search{IsEndless: s.IsEndless, New: func(search.Settings, int) search.Foreseeing {
			if runs[s] == "" {
				return nil
			}
			return &letters{runs[s], made}
		}}
		fakes[s] = sys.Searches[i]
	}
	for i, table := range sys.Tables {
		sys.Tables[i].When = fakes[table.When]
		sys.Tables[i].Lead = fakes[table.Lead]
		for _, turns := range [][]search.Turn{table.InLaps, table.Then} {
			for k := range turns {
				turns[k].Of = fakes[turns[k].Of]
			}
		}
	}
	return sys
}

// searchInRounds returns the order of a scenario's runs, which take a second each. Its seeds take no time.
func searchInRounds(budget time.Duration, ofTrials, ofSites, ofFailovers string) (string, *search.Claim) {
	var made strings.Builder
	trials := new(search.Search)
	runs := map[*search.Search]string{trials: ofTrials, sites.InRounds: ofSites, failovers.Search: ofFailovers}
	p := withLetters(ForScenario(trials), &made, runs).Plan(search.Settings{Budget: budget, Seed: numbered, Seeds: 200, Enumerates: true})
	for r := p.Next(); r != nil; r = p.Next() {
		if r.Kind == search.Random {
			p.Learn(new(search.Outcome))
		} else {
			p.Learn(&search.Outcome{Work: time.Second})
		}
	}
	return made.String(), p.Claim()
}

func TestRoundsSpanAllKindsOfRuns(t *testing.T) {
	for _, c := range []struct {
		trials, sites, want string
		leftOfFirst         int
	}{
		{"11TTtt", "2SSs", "112TTSStts", 0},
		{"TTtt", "SSss", "TTSSttss", 0},
		{"Ttttttttt", "SSSSSSSSSs", "TSSSSSSSSS", 0},
		{"TTTTTTTTTt", "Sssss", "TTTTTTTSTT", 0},
		{"Tttttttttttt", "Ss", "TSttttsttt", 0},
		{"TTTTTTTTTTTT", "SSSSSSSSSSSS", "TTTTTTTSSS", 14},
	} {
		got, claim := searchInRounds(11*time.Second, c.trials, c.sites, "")
		if got != c.want || claim.FirstRound.Runs != c.leftOfFirst {
			t.Errorf("the runs are %s with %d left of the first round, want %s with %d",
				got, claim.FirstRound.Runs, c.want, c.leftOfFirst)
		}
	}
}

func TestAdvisedBudgetsAreEnough(t *testing.T) {
	trials, calls := "TTTTTTTT"+strings.Repeat("t", 50), "SSSSSSSS"+strings.Repeat("s", 50)
	_, short := searchInRounds(5*time.Second, trials, calls, "")
	if _, c := searchInRounds(short.FirstRound.Budget, trials, calls, ""); c.FirstRound.Runs > 0 || c.All.Runs == 0 {
		t.Errorf("%v should finish only the first round, and leaves %+v", short.FirstRound.Budget, c)
	}
	if _, c := searchInRounds(short.All.Budget, trials, calls, ""); c.All.Runs > 0 {
		t.Errorf("%v should finish the search, and leaves %+v", short.All.Budget, c)
	}
}

func TestRoundsLeaveAShareToFailovers(t *testing.T) {
	many := func(letter string) string { return strings.Repeat(letter, 200) }
	for ofFailovers, want := range map[string][2]int{"": {90, 0}, many("~"): {70, 20}} {
		made, _ := searchInRounds(100*time.Second, many("T"), "", ofFailovers)
		if got := [2]int{strings.Count(made, "T"), strings.Count(made, "~")}; got != want {
			t.Errorf("the trials and the failovers get %v runs, want %v", got, want)
		}
	}
}
