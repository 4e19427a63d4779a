package shop

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/docs/examples/internal/storycheck"
	"github.com/hmdsefi/faultline/docs/examples/shop/internal/planted"
	"github.com/hmdsefi/faultline/faultline"
)

// TestFindsPlantedBug is a demonstration: it runs the shop with a planted bug, and shows what
// faultline prints when it finds it. Finding it is a success.
func TestFindsPlantedBug(t *testing.T) {
	faultline.ContinueSimulated(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, "-test.run=^TestPlanted$")
	for _, v := range os.Environ() { // it shows the same, whatever other tests are run with
		if !strings.HasPrefix(v, "FAULTLINE_") {
			cmd.Env = append(cmd.Env, v)
		}
	}
	cmd.Env = append(cmd.Env, "SHOP_PLANTED=1")
	fmt.Print("The shop is run with a bug: at SIGTERM, its worker acknowledges a job that it has not finished.\n\n")
	out, err := cmd.CombinedOutput()
	fmt.Println(strings.TrimSuffix(string(out), "FAIL\n"))
	if err == nil || !bytes.Contains(out, fmt.Appendf(nil, "%q failed", sendsReceipts)) || !bytes.Contains(out, []byte("replay:")) {
		t.Fatalf("the planted bug was not found: %v", err)
	}
	fmt.Println("The planted bug was found. The replay command above makes it happen again, every time.")
}

// TestPlanted must fail. It is for the demonstration, and for the replay commands that it prints.
func TestPlanted(t *testing.T) {
	if os.Getenv("SHOP_PLANTED")+os.Getenv("FAULTLINE_SEED")+os.Getenv("FAULTLINE_SCHEDULE")+os.Getenv("FAULTLINE_REPLAY") == "" {
		t.Skip("fails on purpose; SHOP_PLANTED=1 runs it")
	}
	opt := options
	opt.Seeds = 1000
	faultline.Run(t, opt, production(planted.LoseJob))
}

func TestFindsDropRequests(t *testing.T) { finds(t, drains, restarts(planted.DropRequests)) }
func TestFindsLoseJob(t *testing.T)      { finds(t, sendsReceipts, production(planted.LoseJob)) }
func TestFindsCacheAddress(t *testing.T) { finds(t, takesOrders, production(planted.CacheAddress)) }

// finds demands that a check fails within 200 seeds. With THOROUGH=1 the failure must also
// shrink to three faults or fewer.
func finds(t *testing.T, check string, setup func(*faultline.World)) {
	faultline.ContinueSimulated(t)
	opt := options
	opt.Seeds, opt.ShrinkBudget = 200, time.Minute
	seed := faultline.ExpectFailure(t, opt, check, setup)
	storycheck.Run(t, opt, seed, setup)
	if seed == 0 || os.Getenv("THOROUGH") == "" {
		return
	}
	found, err := faultline.Record(opt, seed, setup)
	if err != nil {
		t.Fatal(err)
	}
	small, err := faultline.Shrink(t, opt, found.Schedule, setup)
	if err != nil || small.Schedule == nil {
		t.Fatal(err, small.Note)
	}
	t.Log(small.Text)
	if faults, _, _ := small.Schedule.Count(); faults > 3 {
		t.Errorf("%d faults are left, want 3 at most", faults)
	}
}

// TestReleases runs testdata/rollback_test.go, which needs a repository with a tag. It copies the
// shop to a new repository, whose release v1.0.0 has an older cmd/ledger/format.go.
func TestReleases(t *testing.T) {
	if os.Getenv("THOROUGH") == "" {
		t.Skip("builds another module; THOROUGH=1 runs it")
	}
	dir := t.TempDir()
	run := func(name string, args ...string) []byte {
		cmd := exec.Command(name, args...)
		cmd.Dir = dir
		cmd.Env = append(cmd.Environ(), "GOWORK=off", "GOFLAGS=-mod=mod")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %v\n%s", cmd, err, out)
		}
		return out
	}
	imports := strings.NewReplacer(library+"docs/examples/shop/", "example.com/shop/", library+"docs/examples/", "example.com/shop/")
	copyFile := func(from, to string) {
		text, err := os.ReadFile(from)
		to = filepath.Join(dir, to)
		if err == nil {
			err = os.MkdirAll(filepath.Dir(to), 0o755)
		}
		if err == nil {
			err = os.WriteFile(to, []byte(imports.Replace(string(text))), 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	err := filepath.WalkDir(".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			copyFile(name, name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	copyFile("../internal/storycheck/storycheck.go", "internal/storycheck/storycheck.go")
	copyFile("testdata/v1.0.0/format.go", "cmd/ledger/format.go")
	run("go", "mod", "init", "example.com/shop")
	run("git", "init")
	run("git", "add", ".")
	run("git", "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-m", "Release v1.0.0")
	run("git", "tag", "v1.0.0")

	copyFile("cmd/ledger/format.go", "cmd/ledger/format.go")
	copyFile("testdata/rollback_test.go", "rollback_test.go")
	modules, err := exec.Command("go", "list", "-m", "-f", "-replace={{.Path}}={{.Dir}}").Output()
	if err != nil {
		t.Fatal(err)
	}
	run("go", append([]string{"mod", "edit"}, strings.Split(strings.TrimSpace(string(modules)), "\n")...)...)
	t.Logf("%s", run("go", "test", "-v", "-run", "^TestFindsNewFormat$"))
	t.Logf("%s", run("env", "FAULTLINE_SEEDS=500", "go", "test", "-run", "^TestRollback$"))
}

const library = "github.com/hmdsefi/faultline/"
