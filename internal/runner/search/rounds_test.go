package search

import (
	"strings"
	"testing"
	"time"
)

// letters has a run for each letter. A capital letter is in the first round, and a digit in its opening.
type letters struct {
	left string
	made *strings.Builder
}

func (l *letters) Next(time.Duration) *Run {
	if l.left == "" {
		return nil
	}
	switch {
	case l.left[0] >= 'a':
		return &Run{Kind: Trial, Round: LaterRound}
	case l.left[0] >= 'A':
		return &Run{Kind: Trial, Round: FirstRound}
	}
	return &Run{Kind: Trial, Round: Opening}
}

func (l *letters) Learn(*Outcome) {
	l.made.WriteByte(l.left[0])
	l.left = l.left[1:]
}

func (l *letters) Claim(c *Claim) {
	for _, letter := range l.left {
		c.Leave(letter < 'a', time.Second)
	}
}

// searchInRounds returns the order of runs that take a second each.
func searchInRounds(budget time.Duration, trials, sites string) (string, *Claim) {
	var made strings.Builder
	p := newPlan(budget, inRounds(&letters{trials, &made}, row{strategy: &letters{sites, &made}, percent: 100}))
	p.enumerated = 100
	count(p, time.Second)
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
		got, claim := searchInRounds(10*time.Second, c.trials, c.sites)
		if got != c.want || claim.FirstRound.Runs != c.leftOfFirst {
			t.Errorf("the runs are %s with %d left of the first round, want %s with %d",
				got, claim.FirstRound.Runs, c.want, c.leftOfFirst)
		}
	}
}

func TestAdvisedBudgetsAreEnough(t *testing.T) {
	trials, sites := "TTTTTTTT"+strings.Repeat("t", 50), "SSSSSSSS"+strings.Repeat("s", 50)
	_, short := searchInRounds(5*time.Second, trials, sites)
	if _, c := searchInRounds(short.FirstRound.Budget, trials, sites); c.FirstRound.Runs > 0 || c.All.Runs == 0 {
		t.Errorf("%v should finish only the first round, and leaves %+v", short.FirstRound.Budget, c)
	}
	if _, c := searchInRounds(short.All.Budget, trials, sites); c.All.Runs > 0 {
		t.Errorf("%v should finish the search, and leaves %+v", short.All.Budget, c)
	}
}
