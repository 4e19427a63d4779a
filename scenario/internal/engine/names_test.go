package engine

import (
	"slices"
	"testing"
)

func TestNamesOfSteps(t *testing.T) {
	s := new(Scenario)
	order := func(body string) *Step { return s.addStep(action{name: "POST /orders"}, body) }
	order(`{"item": "tea"}`)
	named := order(`{"item": "milk"}`).Named("order milk")
	order(`{"item": "tea"}`)
	nameSteps(s.steps)
	var names []string
	for _, step := range s.steps {
		names = append(names, step.name)
	}
	if want := []string{"POST /orders", "order milk", "POST /orders #3"}; !slices.Equal(names, want) {
		t.Errorf("the steps are named %q, want %q", names, want)
	}
	if named.id != "POST /orders\n"+named.body || len(s.mistakes) > 0 {
		t.Errorf("a name has led to the ID %q and the mistakes %v", named.id, s.mistakes)
	}
}

func TestWrongNamesOfSteps(t *testing.T) {
	for _, name := range []string{"", " ", "two\nlines", "POST /a"} {
		s := new(Scenario)
		s.addStep(action{name: "POST /a"}, "")
		s.addStep(action{name: "POST /b"}, "").Named(name)
		if nameSteps(s.steps); len(s.mistakes) != 1 {
			t.Errorf("the name %q has led to the mistakes %v, want one", name, s.mistakes)
		}
	}
}
