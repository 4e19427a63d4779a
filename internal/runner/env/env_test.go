package env

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"
)

func TestEnvironmentTakesValues(t *testing.T) {
	list := filepath.Join(t.TempDir(), "seeds")
	if err := os.WriteFile(list, []byte("1 # first\n# none here\n0x10,\t3\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	e, err := Read([]string{
		"HOME=/x", "FAULTLINE_SEEDS= 7 ", "FAULTLINE_BASE_SEED=0xAB", "FAULTLINE_ARTIFACTS=off",
		"FAULTLINE_CHECK_DETERMINISM=1", "FAULTLINE_TRACE=full", "FAULTLINE_RESULTS=r.jsonl",
		"FAULTLINE_TIMEOUT=3s", "FAULTLINE_SEED_LIST=@" + list, "FAULTLINE_EXPLORE=", "FAULTLINE_SEED=  ",
	})
	if err != nil {
		t.Fatal(err)
	}
	if e.Seeds != 7 || e.BaseSeed != 0xab || e.Artifacts != "off" || e.Rerun != RerunAll || !e.FullTrace ||
		e.Results != "r.jsonl" || e.Timeout != 3*time.Second || e.Run != nil || e.Explore {
		t.Errorf("read as %+v", e)
	}
	if fmt.Sprint(e.SeedList) != "[0x0000000000000001 0x0000000000000010 0x0000000000000003]" {
		t.Errorf("seed list %v", e.SeedList)
	}
	if len(e.Used) != 8 || len(e.Warnings) != 0 {
		t.Errorf("in effect %v, warnings %v", e.Used, e.Warnings)
	}
}

func TestEnvironmentRefuses(t *testing.T) {
	for _, c := range [][2]string{
		{"FAULTLINE_SEED=x", `faultline: FAULTLINE_SEED="x" is not valid ("x" is not a seed; write 0x and up to 16 hexadecimal digits, or a decimal number); it takes a seed`},
		{"FAULTLINE_SEED=1_000", `faultline: FAULTLINE_SEED="1_000" is not valid ("1_000" is not a seed; write 0x and up to 16 hexadecimal digits, or a decimal number); it takes a seed`},
		{"FAULTLINE_SEED=0x10000000000000000", `faultline: FAULTLINE_SEED="0x10000000000000000" is not valid ("0x10000000000000000" is not a seed; write 0x and up to 16 hexadecimal digits, or a decimal number); it takes a seed`},
		{"FAULTLINE_SEEDS=0", `faultline: FAULTLINE_SEEDS="0" is not valid (out of range); it takes a number of seeds from 1 to 100000000`},
		{"FAULTLINE_SEEDS=many", `faultline: FAULTLINE_SEEDS="many" is not valid (strconv.Atoi: parsing "many": invalid syntax); it takes a number of seeds from 1 to 100000000`},
		{"FAULTLINE_FOR=0s", `faultline: FAULTLINE_FOR="0s" is not valid (not positive); it takes a positive duration such as 10m`},
		{"FAULTLINE_FOR=10", `faultline: FAULTLINE_FOR="10" is not valid (time: missing unit in duration "10"); it takes a positive duration such as 10m`},
		{"FAULTLINE_SEED_LIST=1,b", `faultline: FAULTLINE_SEED_LIST="1,b" is not valid ("b" is not a seed; write 0x and up to 16 hexadecimal digits, or a decimal number); it takes seeds separated by commas, or @file`},
		{"FAULTLINE_SEED=010", `faultline: FAULTLINE_SEED="010" is not valid ("010" is not a seed; write 0x and up to 16 hexadecimal digits, or a decimal number); it takes a seed`},
		{"FAULTLINE_SEED_LIST=,", `faultline: FAULTLINE_SEED_LIST="," is not valid (the list of seeds is empty); it takes seeds separated by commas, or @file`},
		{"FAULTLINE_SEED_LIST=@missing", `faultline: FAULTLINE_SEED_LIST="@missing" is not valid (open missing: no such file or directory); it takes seeds separated by commas, or @file`},
		{"FAULTLINE_BASE_SEED=0", `faultline: FAULTLINE_BASE_SEED="0" is not valid (0 means no base seed); it takes a seed other than 0`},
		{"FAULTLINE_EXPLORE=maybe", `faultline: FAULTLINE_EXPLORE="maybe" is not valid (neither); it takes 1 or 0`},
		{"FAULTLINE_CHECK_DETERMINISM=2", `faultline: FAULTLINE_CHECK_DETERMINISM="2" is not valid (neither); it takes 1 or 0`},
		{"FAULTLINE_TRACE=some", `faultline: FAULTLINE_TRACE="some" is not valid (neither); it takes hash or full`},
		{"FAULTLINE_SHRINK=never", `faultline: FAULTLINE_SHRINK="never" is not valid (time: invalid duration "never"); it takes off, or a positive duration such as 30s`},
		{"FAULTLINE_SHRINK=0s", `faultline: FAULTLINE_SHRINK="0s" is not valid (not positive); it takes off, or a positive duration such as 30s`},
		{"FAULTLINE_TIMEOUT=-1s", `faultline: FAULTLINE_TIMEOUT="-1s" is not valid (not positive); it takes a positive duration such as 30s`},
		{"FAULTLINE_TIMEOUT=5", `faultline: FAULTLINE_TIMEOUT="5" is not valid (time: missing unit in duration "5"); it takes a positive duration such as 30s`},
	} {
		_, err := Read([]string{c[0]})
		if err == nil || strings.ReplaceAll(err.Error(), "The system cannot find the file specified.", "no such file or directory") != c[1] {
			t.Errorf("%s:\n got  %v\n want %s", c[0], err, c[1])
		}
	}
	_, err := Read([]string{"FAULTLINE_SEED=1", "FAULTLINE_REPLAY=x", "FAULTLINE_EXPLORE=1"})
	const want = "faultline: FAULTLINE_EXPLORE and FAULTLINE_REPLAY and FAULTLINE_SEED say different things about what to run; set one of them"
	if err == nil || err.Error() != want {
		t.Errorf("conflict: got %v, want %s", err, want)
	}
	_, err = Read([]string{"FAULTLINE_SEED=1", "FAULTLINE_SHARD=0/2"})
	const one = "faultline: FAULTLINE_SHARD shares a list of seeds among processes, and FAULTLINE_SEED names one run; unset one of them"
	if err == nil || err.Error() != one {
		t.Errorf("conflict: got %v, want %s", err, one)
	}
}

// Lists of seeds are read as editors and shells save them.
func TestSeedListFiles(t *testing.T) {
	path := filepath.Join(t.TempDir(), "seeds")
	for text, want := range map[string]string{
		"1\n2\n":                          "[0x0000000000000001 0x0000000000000002]",
		"\ufeff1\r\n2 # last\r\n":         "[0x0000000000000001 0x0000000000000002]",
		"1\n2\n0x1\n":                     "[0x0000000000000001 0x0000000000000002]",
		"\xff\xfe1\x00\r\x00\n\x00":       "[0x0000000000000001]",
		"1\x00\r\x00\n\x002\x00":          "is not a seed",
		strings.Repeat("7", 1<<20):        "is no seed; it has 1048576 bytes",
		"\ufeff# nothing but this text\n": "the list of seeds is empty",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		seeds, err := ParseSeedList("@" + path)
		if got := fmt.Sprint(seeds, err); !strings.Contains(got, want) {
			t.Errorf("%q is read as %s, want %s", text, got, want)
		}
	}
}

func TestEnvironmentWarns(t *testing.T) {
	e, err := Read([]string{"FAULTLINE_SEDE=1", "FAULTLINE_CHECK_DETERMINISTIC=1", "FAULTLINE_WORKERS=1"})
	if err != nil {
		t.Fatal(err)
	}
	want := []string{
		"FAULTLINE_CHECK_DETERMINISTIC is not known and has no effect; did you mean FAULTLINE_CHECK_DETERMINISM?",
		"FAULTLINE_SEDE is not known and has no effect; did you mean FAULTLINE_SEED?",
		"FAULTLINE_WORKERS is not known and has no effect; docs/reference/environment.md lists the variables",
	}
	if !reflect.DeepEqual(e.Warnings, want) {
		t.Errorf("warnings %q, want %q", e.Warnings, want)
	}
}
