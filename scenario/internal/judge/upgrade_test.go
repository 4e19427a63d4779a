package judge

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/scenario/internal/state"
)

// upgradeOf returns the record of an upgrade between "open" and "pay".
func upgradeOf(after, problem, end string) *Upgrade {
	answers := map[int]*Answer{pay: answer("pay", problem)}
	return &Upgrade{From: "v1", Steps: []int{0}, After: read(after), Answers: answers, End: read(end)}
}

func TestUpgraded(t *testing.T) {
	mask, usual := state.NewMask(nil), upgradeOf(opened, "", paid)
	effects := fieldsOf(mask.Diff(read(paid).State, read(opened).State))
	s := &Spec{Steps: []Step{{Name: "open", Request: "code=x7"}, {Name: "pay", Effects: effects}}}
	releases := func(old, fresh *Upgrade, lacking ...int) *Releases {
		return &Releases{Old: old, Fresh: fresh, Mask: mask, OldFields: mask.FieldsOf(old.End.State), Lacking: lacking}
	}
	same := releases(usual, usual)
	down := &Upgrade{From: "v1", Outage: &Trouble{Node: "app", Error: "no table", Statement: "DROP t", Refusal: "no table"}}
	withCredit := func(body, amount string) string { return strings.Replace(body, `"paid": `, `"paid": `+amount, 1) }
	withCode := func(code, problem string) *Upgrade {
		return upgradeOf(strings.Replace(opened, "{", `{"code": "`+code+`", `, 1), problem, paid)
	}
	numbered := upgradeOf(opened, "", `{"id": 101, "owner": 101}`)
	for _, c := range []struct {
		name string
		got  *Upgrade
		refs *Releases
		want string // a part of the message
	}{
		{"right", usual, same, ""},
		{"does not start", down, nil, "app does not start: no table\nthe failed statement: DROP t\nthe upgrade from v1"},
		{"loses data", upgradeOf(empty, "", paid), same, "state in R is wrong after the upgrade\n"},
		{"read fails", upgradeOf("500", "", paid), same, "is 500"},
		{"step fails", upgradeOf(opened, "500", opened), same, "pay gets 500 after the upgrade"},
		{"a restart fails it too", upgradeOf(opened, "404", opened), releases(usual, upgradeOf(opened, "404", opened)), ""},
		{"old release drops an input", withCode("", "404"), releases(usual, withCode("x7", ""), pay), ""},
		{"no backfill", withCode("", "404"), releases(usual, withCode("generated", ""), pay), "pay gets 404"},
		{"error for a refusal", upgradeOf(opened, "500", opened), releases(usual, upgradeOf(opened, "409", opened)), "500"},
		{"counter has moved", upgradeOf(opened, "", `{"id": 1, "owner": 1}`), releases(numbered, numbered), ""},
		{"wrong reference", upgradeOf(opened, "", `{"id": 1, "owner": 2}`), releases(numbered, numbered), "owner in R is 2"},
		{"step does half", upgradeOf(opened, "", halfPaid), same, "and the remaining steps"},
		{"new step does nothing", upgradeOf(opened, "", opened), releases(upgradeOf(opened, "", opened), usual, pay), "paid"},
		{
			"step builds on an old value", upgradeOf(withCredit(opened, "1"), "", withCredit(paid, "1")),
			releases(upgradeOf(withCredit(opened, "1"), "", withCredit(paid, "2")), usual), "",
		},
	} {
		v, message := Upgraded(s, c.got, nil, c.refs), ""
		if v.Failure != nil {
			message = v.Failure.Message
		}
		if v.Passes() != (c.want == "") || !strings.Contains(message, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, message, c.want)
		}
		if quick := Upgraded(s, c.got, c.refs, nil); c.refs != nil && (quick.Missing == nil) != (c.want == "") {
			t.Errorf("%s: quick references give %+v, want a pass or a missing reference", c.name, quick)
		}
	}
}
