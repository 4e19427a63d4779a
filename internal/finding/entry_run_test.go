package finding

import (
	"slices"
	"testing"
)

func TestWhatAHarmCovers(t *testing.T) {
	const lostAnswer, kill = "no-answer on shop in call < pay for POST /*/charge", "kill on shop in save"
	charge := Harm{"no-answer", "shop", "call < pay", "POST /ann/charge"}
	refund := Harm{"no-answer", "shop", "call < pay", "POST /ann/refund"}
	for name, c := range map[string]struct {
		entry    string
		variants [][]Harm
		want     bool
	}{
		"among other harms":    {lostAnswer, [][]Harm{{refund, charge}}, true},
		"another endpoint":     {lostAnswer, [][]Harm{{refund}}, false},
		"a variant without it": {lostAnswer, [][]Harm{{refund, charge}, {refund}}, false},
		"a crash at the call":  {lostAnswer, [][]Harm{{{"kill", "shop", "call < pay", ""}}}, false},
		"a harsher crash":      {kill, [][]Harm{{{"power-loss", "shop", "save < main", ""}}}, true},
		"a milder crash":       {kill, [][]Harm{{{"terminate", "shop", "save", ""}}}, false},
		"another function":     {kill, [][]Harm{{{"kill", "shop", "saveAll", ""}}}, false},
		"nothing observed":     {kill, nil, false},
	} {
		failed := RunEntry{Failure: "lost", Variants: c.variants}
		if met := failed.Suffers([]string{"lost | after " + c.entry}); (met != nil) != c.want {
			t.Errorf("%s: the entries %q cover it", name, met)
		}
	}
}

func TestAcceptedKillHidesNoMissingSync(t *testing.T) {
	failed := RunEntry{Failure: "lost", NeedsPowerLoss: true, Variants: [][]Harm{{{powerLoss, "shop", "save", ""}}}}
	if met := failed.Suffers([]string{"lost | after kill on shop in save"}); met != nil {
		t.Errorf("the entries %q cover it", met)
	}
}

func TestOneHarmIsOneEntry(t *testing.T) {
	kill, outage := Harm{"kill", "shop", "save", ""}, Harm{"power-loss", "shop", "save", ""}
	got := RunEntries([]RunEntry{
		{Failure: "lost", Faults: []Need{{Kind: "outage"}}, Variants: [][]Harm{{outage}}},
		{Failure: "lost", Faults: []Need{{Kind: "clock-step"}}, Variants: [][]Harm{nil}},
		{Failure: "lost", Harm: &outage, Variants: [][]Harm{{outage}}},
		{Failure: "lost", Harm: &kill, Variants: [][]Harm{{kill}}},
	}, nil)
	if want := []string{"lost | after kill on shop in save", "lost | needs clock-step"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
