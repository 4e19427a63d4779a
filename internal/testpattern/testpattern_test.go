package testpattern

import "testing"

// A child process gets the pattern of [Within], and must come to the same answer.
func TestAimsAt(t *testing.T) {
	for _, c := range []struct {
		name, run string
		want      bool
	}{
		{"TestA", "TestA/x", true},
		{"TestA", `^\QTestA\E$/^\Qx\E$`, true},
		{"TestA", "TestB|^TestA$/x", true},
		{"TestA/a+b", `TestA/a\+b/x`, true},
		{"TestA", "TestA", false},
		{"TestA", "TestA/x|TestA", false},
		{"TestA", "/x", false},
		{"TestAB", "TestA/x", false},
		{"TestA/b", "TestA//x", false},
		{"TestA/b", "/b/x", false},
	} {
		for _, run := range []string{c.run, Within(c.name, c.run), Within(c.name, Within(Top(c.name), c.run))} {
			if got := AimsAt(c.name, run); got != c.want || !Runs(c.name, run, "") {
				t.Errorf("AimsAt(%q, %q) = %v, want %v", c.name, run, got, c.want)
			}
		}
	}
}
