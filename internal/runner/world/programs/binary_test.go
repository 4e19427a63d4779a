package programs

import (
	"strings"
	"testing"
)

func TestSignOfCI(t *testing.T) {
	for set, want := range map[string]string{
		"":                       "",
		"CI=true":                "CI=true",
		"CI=woodpecker":          "CI=woodpecker",
		"TF_BUILD=True":          "TF_BUILD=True",
		"CI=false TF_BUILD=True": "",
	} {
		for _, name := range ciVariables {
			t.Setenv(name, "")
		}
		for pair := range strings.FieldsSeq(set) {
			name, value, _ := strings.Cut(pair, "=")
			t.Setenv(name, value)
		}
		if got := signOfCI(); got != want {
			t.Errorf("with %q the sign is %q, want %q", set, got, want)
		}
	}
}
