package repo_test

import (
	"path/filepath"
	"testing"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/setuptest"
)

func TestModuleBelowTheRoot(t *testing.T) {
	dir := setuptest.Tree(t, map[string]string{"backend/go.mod": "module a\n", "backend/plugin/go.mod": "module b\n", "tools/go.mod": "module c\n"})
	if m, err := repo.Open(t.Context(), dir, "simtest", func(string) {}); err == nil {
		t.Errorf("outside a repository it takes %s", m.Root)
	}
	setuptest.MustRun(t, dir, "git", "init", "--quiet")
	m, err := repo.Open(t.Context(), dir, "simtest", func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	if want := filepath.Join(dir, "backend"); m.Root != want {
		t.Errorf("the root is %s, want %s", m.Root, want)
	}
}

func TestSamples(t *testing.T) {
	for sample, name := range map[string]string{
		".env.example":       ".env",
		"example.env":        ".env",
		".example.env":       ".env",
		"env.sample":         ".env",
		".env-dist":          ".env",
		"config.sample.toml": "config.toml",
		"config_example.yml": "config.yml",
	} {
		dir := setuptest.Tree(t, map[string]string{sample: ""})
		if got := repo.SampleOf(filepath.Join(dir, name)); got != filepath.Join(dir, sample) {
			t.Errorf("the sample of %s is %q, want %s", name, got, sample)
		}
	}
}
