//go:build unix

package sweep

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/human"
	"github.com/hmdsefi/faultline/internal/protocol"
)

// TestMain lets this binary play the test binary of a package with simulation tests.
func TestMain(m *testing.M) {
	if url := os.Getenv("SWEEP_WORKER"); url != "" {
		os.Exit(work(url))
	}
	if text, err := os.ReadFile(roleFile); err == nil {
		behavior, once, _ := strings.Cut(string(text), "\n")
		if behavior == simulates {
			os.Exit(m.Run())
		}
		os.Exit(play(cmp.Or(os.Getenv("SWEEP_TEST"), behavior), once))
	}
	_ = flag.Set("test.parallel", "8") // the tests wait more than they compute; the command line still counts
	os.Exit(m.Run())
}

// roleFile says what this binary plays in a directory, and names another file for the behavior.
// Workers get it with the package, so that tests with other roles can run at the same time.
const roleFile = "testdata/role"

// simulates is the behavior of a binary that runs a test of this one, with package testing.
const simulates = "simulates"

// play runs seeds as faultline.Run does, with some that go wrong. once is a path for what is to
// happen once, or until a test makes it.
func play(behavior, once string) int {
	number := func(name string) int {
		n, _ := strconv.Atoi(os.Getenv("FAULTLINE_" + name))
		return n
	}
	results, err := os.OpenFile(os.Getenv("FAULTLINE_RESULTS"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		fmt.Println(err)
		return 1
	}
	first, count := number("FROM"), number("SEEDS")
	if seed := os.Getenv("FAULTLINE_SEED"); seed != "" {
		n, _ := strconv.ParseInt(seed, 0, 64)
		first, count = int(n), 1
	}
	if os.Getenv("FAULTLINE_SCHEDULE") != "" { // of any seed
		first, count = 50, 1
	}
	switch {
	case behavior == "dies when it replays" && os.Getenv("FAULTLINE_SEED") != "":
		return 3
	case behavior == "wrong":
		fmt.Println("the setup is wrong, nothing was run\nFAIL")
		return 1
	case behavior == "hangs at first":
		fmt.Print("\x16=== RUN   TestConfig\n\x16--- PASS: TestConfig (0.00s)\n\x16=== RUN   TestDB\n")
		time.Sleep(time.Hour)
	case behavior == "not all run" && os.Args[1] == "-test.run=^TestDB$/^open$":
		fmt.Println("there is no database\nFAIL")
		return 1
	case behavior == "not all run" && count == 1: // TestPin fails only here, and TestA has seeds
		for _, test := range []string{"TestDB/open", "TestDB", "TestPin", "TestA"} {
			fmt.Printf("\x16--- FAIL: %s (0.00s)\n", test)
		}
		fmt.Println("\x16=== RUN   TestHTTP")
		protocol.Notify(protocol.ProgramsSkipped, "TestHTTP")
	case behavior == "exits":
		fmt.Print("\x16=== RUN   TestConfig\nread a file\n\x16--- PASS: TestConfig (0.00s)\nand", // no line end
			"\x16=== RUN   TestDB\n\x16=== RUN   TestDB/open\nthere is no database\n")
		return 1
	}
	for _, test := range []string{"TestA", "TestB"} {
		pattern := strings.TrimPrefix(os.Args[1], "-test.run=")
		if selected, err := regexp.MatchString(pattern, test); err != nil || !selected || test == "TestB" && behavior != "two tests" {
			continue
		}
		if code := playTest(results, test, behavior, once, first, count); code != 0 {
			return code
		}
	}
	return 0
}

// seedTime is the virtual time of each seed: 114 years.
const seedTime = 1_000_000 * time.Hour

// playTest runs the seeds of one test.
func playTest(results *os.File, test, behavior, once string, first, count int) int {
	for i := first; i < first+count; i++ {
		result := `"result":"pass"`
		switch {
		case behavior == "fails" && i%10 == 3:
			result = `"result":"fail","kind":"invariant","check":"no loss","site":"# is lost","message":"7 is lost"`
		case behavior == "simulated disk" && i%10 == 3:
			result = `"result":"fail","kind":"invariant","check":"usable","site":"write wal","message":"write wal: no space left on device"`
			fmt.Println("    kv_test.go:7: faultline: invariant \"usable\" failed at 2s, event 8\n          write wal: " + syscall.ENOSPC.Error())
		case behavior == "log.Fatal" && i == 7, behavior == "log.Fatal at first" && i == 1:
			fmt.Println("raft: log is corrupt")
			return 1
		case behavior == "two crashes" && (i == 3 || i == 5):
			log.Fatalf("entry %d is corrupt", i)
		case behavior == "two crashes" && i == 7:
			log.Fatalf("term %d is stale", i)
		case behavior == "rare" && i == 50:
			result = `"result":"fail","kind":"panic","check":"panic","site":"kv.go:7","message":"boom"`
		case behavior == "rare, elsewhere" && i == 70:
			result = `"result":"fail","kind":"panic","check":"panic","site":"kv.go:7","message":"boom"`
		case behavior == "nondeterministic" && os.Getenv(checkDeterminism) == "1":
			result = `"result":"fail","kind":"determinism","check":"determinism"`
		case behavior == "has a subtest":
			_, _ = fmt.Fprintf(results, `{"package":"p","test":"%s/sub","seed":"0x%016x","result":"fail","kind":"panic"}`+"\n", test, i)
		case behavior == "has a wrong first run" && i == first:
			const line = `{"package":"p","test":"%s","seed":"0x%016x","guided":"0x%016[2]x:baseline","result":"fail","kind":"final"}`
			_, _ = fmt.Fprintf(results, line+"\n", test, i)
		case behavior == "cut short" && i == 50:
			protocol.Notify(protocol.RunChecked, test)
		case behavior == "cut short":
			protocol.Notify(protocol.RunCutShort, test)
		case behavior == "undecided" && i == 7:
			result = `"result":"undecided"`
		case behavior == "rare, too" && i == 50:
			result = `"result":"fail","kind":"panic","check":"panic","site":"kv.go:9","message":"boom"`
		case behavior == "killed" && i == 7:
			_, _ = fmt.Fprint(results, `{"package":"p","te`) // a line that is not whole
			_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
			time.Sleep(time.Minute)
		case behavior == "killed once" && i == 7:
			if os.Mkdir(once, 0o700) == nil {
				_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
				time.Sleep(time.Minute)
			}
		case behavior == "out of memory" && i == 7, behavior == "out of memory once" && i == 7 && os.Mkdir(once, 0o700) == nil:
			exceedMemoryLimit()
		case behavior == "hangs" && i == 7: // it is reported, and its process runs nothing else
			_, _ = fmt.Fprintf(results, `{"package":"p","test":"%s","seed":"0x%016x","result":"fail","kind":"timeout","check":"timeout"}`+"\n", test, i)
			return 1
		case behavior == "full" && i == 7:
			protocol.NotifyIfFull(fmt.Errorf("write results.jsonl: %w", syscall.ENOSPC))
			return 1
		case behavior == "held" && i == 150: // until the test lets it go on
			_ = os.Mkdir(once+".held", 0o700)
			for _, err := os.Stat(once); err != nil; _, err = os.Stat(once) {
				time.Sleep(time.Millisecond)
			}
		case behavior == "slow":
			time.Sleep(5 * time.Millisecond)
		}
		if root := os.Getenv("FAULTLINE_ARTIFACTS"); root != "off" && strings.Contains(result, "fail") {
			dir := filepath.Join(root, artifact.Key{Package: "p", Test: test, Seed: uint64(i)}.Dir())
			if err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(filepath.Join(dir, artifact.ScheduleFile), []byte(result), 0o600)); err != nil {
				fmt.Println(err)
				return 1
			}
		}
		_, _ = fmt.Fprintf(results, `{"package":"p","test":"%s","seed":"0x%016x",%s,"time_ns":%d}`+"\n", test, i, result, seedTime)
	}
	return 0
}

func player(t *testing.T, behavior string) *Binary {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	b := &Binary{Package: "p", Dir: t.TempDir(), File: filepath.Join(t.TempDir(), "p.test"), Code: behavior}
	role := filepath.Join(b.Dir, roleFile)
	err = errors.Join(os.Mkdir(filepath.Dir(role), 0o700), os.WriteFile(role, []byte(behavior+"\n"+onceOf(b)), 0o600),
		os.WriteFile(b.File, []byte("#!/bin/sh\nexec "+human.ShellQuote(self)+` "$@"`+"\n"), 0o700)) // a small file for workers to get
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func onceOf(b *Binary) string { return filepath.Join(b.Dir, "once") }
