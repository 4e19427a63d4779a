package human

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

func TestPlural(t *testing.T) {
	if got := Plural(1, "event") + ", " + Plural(uint64(0), "event") + ", " + Plural(12, "run") + ", " + Plural(2, "process") + ", " + Plural(2, "property") + ", " + Plural(2, "key"); got != "1 event, 0 events, 12 runs, 2 processes, 2 properties, 2 keys" {
		t.Error(got)
	}
}

func TestList(t *testing.T) {
	names := []string{"a", "b", "c"}
	for most, want := range map[int]string{2: "a, b and 1 more", 3: "a, b, c", 9: "a, b, c"} {
		if got := List(names, most); got != want {
			t.Errorf("at most %d: got %q, want %q", most, got, want)
		}
	}
}

func TestShorten(t *testing.T) {
	for _, c := range []struct {
		in   string
		n    int
		want string
	}{
		{"", 3, ""}, {"abc", 3, "abc"}, {"abcd", 3, "ab…"}, {"äöü", 3, "äöü"}, {"äöüß", 3, "äö…"}, {"abc", 1, "…"},
	} {
		if got := Shorten(c.in, c.n); got != c.want {
			t.Errorf("Shorten(%q, %d) = %q, want %q", c.in, c.n, got, c.want)
		}
	}
}

func TestNatural(t *testing.T) {
	names := []string{"n10", "c1", "n2", "n1", "x", "n"}
	slices.SortFunc(names, Natural)
	if want := []string{"c1", "n", "n1", "n2", "n10", "x"}; !slices.Equal(names, want) {
		t.Errorf("%v", names)
	}
}

// The shell reads back what was quoted.
func TestShellQuote(t *testing.T) {
	if got := ShellQuote("/tmp/a-b_c.d:1=2,3@4+5"); strings.Contains(got, "'") {
		t.Errorf("%s is quoted without need", got)
	}
	for _, s := range []string{"", "a b", "it's", "~", "$HOME", "a\nb", "*", "`x`", "x;y", `\`} {
		out, err := exec.Command("sh", "-c", "printf %s "+ShellQuote(s)).Output()
		if err != nil {
			t.Skipf("there is no shell: %v", err)
		}
		if string(out) != s {
			t.Errorf("%q comes back as %q", s, out)
		}
	}
}
