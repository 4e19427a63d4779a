package script

import (
	"slices"
	"testing"
)

func TestNamesOfSteps(t *testing.T) {
	s := new(Scenario)
	order := func(body string) *Step { return s.addStep(Action{Name: "POST /orders"}, body) }
	order(`{"item": "tea"}`)
	named := order(`{"item": "milk"}`).Named("order milk")
	order(`{"item": "tea"}`)
	nameSteps(s.Steps)
	var names []string
	for _, step := range s.Steps {
		names = append(names, step.Name)
	}
	if want := []string{"POST /orders", "order milk", "POST /orders #3"}; !slices.Equal(names, want) {
		t.Errorf("the steps are named %q, want %q", names, want)
	}
	if named.ID != "POST /orders\n"+named.body || len(s.mistakes) > 0 {
		t.Errorf("a name has led to the ID %q and the mistakes %v", named.ID, s.mistakes)
	}
}

func TestWrongNamesOfSteps(t *testing.T) {
	for _, name := range []string{"", " ", "two\nlines", "POST /a"} {
		s := new(Scenario)
		s.addStep(Action{Name: "POST /a"}, "")
		s.addStep(Action{Name: "POST /b"}, "").Named(name)
		if nameSteps(s.Steps); len(s.mistakes) != 1 {
			t.Errorf("the name %q has led to the mistakes %v, want one", name, s.mistakes)
		}
	}
}
