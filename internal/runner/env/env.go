// Package env reads the FAULTLINE_* environment variables.
package env

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hmdsefi/faultline/artifact"
)

// Settings holds the values of the variables. Zero values mean that a variable is not set.
type Settings struct {
	Run       *artifact.Run  // the only run; nil means all
	Seeds     int            // number of seeds
	From      *int           // first seed of the list to run, without pins; nil means all
	Batch     *int           // the only batch of the endless searches to run, without seeds and pins; nil means the usual runs
	KeepGoing *bool          // run the remaining seeds after a failure; nil leaves it to the options
	SweepTime time.Duration  // real time that the sweep may take
	SeedList  []artifact.Run // to run
	BaseSeed  uint64         // seed from which the others are derived
	Explore   bool           // derive the seeds from the time
	Rerun     RerunMode      // passing seeds that run twice
	Shard     int            // share of the seeds that this process runs, from 0
	Shards    int            // number of shares
	Sites     string         // how far call sites are searched; empty leaves it to the budget

	Budget      time.Duration // simulated work of an ordinary test
	Preemptions *int          // bound that the systematic search must complete; nil leaves it to the options
	MaxDelay    time.Duration // longest stall of a goroutine; 0 leaves it to the options, negative allows no stalls

	Schedule string // path of a schedule to replay
	Replay   string // path of an artifact directory to replay
	Recheck  string // path of a list of findings to try again

	Shrink    time.Duration // budget for shrinking; 0 leaves it to the options, negative turns it off
	ShrinkDir string        // path of an artifact directory to shrink further
	Parallel  int           // shrink candidates that are tested at the same time
	Timeout   time.Duration // real time that one event may take

	Artifacts     string // directory for artifacts, or "off"
	FullTrace     bool   // passing seeds leave an artifact too
	LiveLogs      bool   // print the output of programs while they run
	Results       string // file to which results are appended
	Coverage      string // file to which coverage is appended
	CoverageMerge string // such files, to be judged together

	Used     []string // variables that take effect, as NAME=value
	Warnings []string // what is wrong with variables that are ignored
}

// variable describes one variable: its name without the prefix, the values it takes in words,
// and how a value is stored.
type variable struct {
	name  string
	takes string
	apply func(value string) error
}

// Prefix begins the names of all variables.
const Prefix = "FAULTLINE_"

// The values of FAULTLINE_PROGRAMS.
const (
	ProgramsRequired = "required"
	ProgramsOptional = "optional"
)

// The values of FAULTLINE_SITES.
const (
	SitesOff       = "off"
	SitesAll       = "all"
	SitesEveryCall = "every-call"
)

// OnlySites reports whether the search of call sites runs without a budget, in place of the seeds.
func (e *Settings) OnlySites() bool { return e.Sites == SitesAll || e.Sites == SitesEveryCall }

// MaxSeeds is how many seeds of a test's list can be run.
const MaxSeeds = 100_000_000

// Environ returns the environment of the process. It also looks up each variable by name,
// because go test shows a cached result unless it has seen the test read a variable that has
// changed since.
func Environ() []string {
	for _, name := range Names() {
		_ = os.Getenv(name)
	}
	return os.Environ()
}

// Names returns the full names of all variables.
func Names() []string {
	var names []string
	for _, s := range new(Settings).variables() {
		names = append(names, Prefix+s.name)
	}
	return names
}

// variables returns all variables. They store their values in e.
func (e *Settings) variables() []variable {
	return []variable{
		{"SEED", "a seed", optional(&e.Run, artifact.ParseRun)},
		{"SEEDS", "a number of seeds from 1 to 100000000", into(&e.Seeds, within(strconv.Atoi, 1, MaxSeeds))},
		{"FOR", "a positive duration such as 10m", into(&e.SweepTime, parsePositive)},
		{"SITES", "all, every-call or off", into(&e.Sites, parseSites)},
		{"SEED_LIST", "seeds separated by commas, or @file", into(&e.SeedList, ParseSeedList)},
		{"BASE_SEED", "a seed other than 0", into(&e.BaseSeed, parseBaseSeed)},
		{"EXPLORE", "1 or 0", into(&e.Explore, parseSwitch)},
		{"SCHEDULE", "the path of a schedule.json", into(&e.Schedule, anyText)},
		{"REPLAY", "the path of an artifact directory", into(&e.Replay, anyText)},
		{"RECHECK", "the path of a recheck.json", into(&e.Recheck, anyText)},
		{"ARTIFACTS", "a directory, or off", into(&e.Artifacts, anyText)},
		{"CHECK_DETERMINISM", "1 or 0", func(v string) error {
			all, err := parseSwitch(v)
			e.Rerun = RerunNone
			if all {
				e.Rerun = RerunAll
			}
			return err
		}},
		{"TRACE", "hash or full", func(v string) error {
			e.FullTrace = v == "full"
			if v != "full" && v != "hash" {
				return fmt.Errorf("neither")
			}
			return nil
		}},
		{"RESULTS", "the path of a file to append one JSON line per seed to", into(&e.Results, anyText)},
		{"COVERAGE", "the path of a file to append JSON lines to", into(&e.Coverage, anyText)},
		{"COVERAGE_MERGE", "the paths of such files, separated by commas", func(v string) error {
			if strings.Trim(v, ", ") == "" {
				return fmt.Errorf("no path in it")
			}
			e.CoverageMerge = v
			return nil
		}},
		{"CACHE", "a directory for test binaries", forTestBinary},
		{"TIMEOUT", "a positive duration such as 30s", into(&e.Timeout, parsePositive)},
		{"SHRINK", "off, or a positive duration such as 30s", func(v string) (err error) {
			if v == "off" {
				e.Shrink = -1
				return nil
			}
			e.Shrink, err = parsePositive(v)
			return err
		}},
		{"BUDGET", "a duration from 1ms to 1000h, such as 1m", into(&e.Budget, within(time.ParseDuration, time.Millisecond, 1000*time.Hour))},
		{"PREEMPTIONS", "0 or a positive number", func(v string) error {
			bound, err := strconv.Atoi(v)
			if err == nil && bound < 0 {
				err = fmt.Errorf("negative")
			}
			e.Preemptions = &bound
			return err
		}},
		{"MAX_DELAY", "0, or a positive duration such as 1s", into(&e.MaxDelay, parseDelay)},
		{"PROGRAMS", "required or optional", func(v string) error {
			if v != ProgramsRequired && v != ProgramsOptional { // ContinueSimulated reads it
				return fmt.Errorf("unknown")
			}
			return nil
		}},
		{"LAUNCHER", "off, container, or a command", forTestBinary},
		{"ARCH", "amd64 or arm64", func(v string) error {
			if v != "amd64" && v != "arm64" { // package testbinary reads it
				return fmt.Errorf("neither")
			}
			return nil
		}},
		{"IMAGE", "the name of a container image", forTestBinary},
		{"LOGS", "live", func(v string) error {
			if e.LiveLogs = v == "live"; !e.LiveLogs {
				return fmt.Errorf("unknown")
			}
			return nil
		}},
		{"SHRINK_DIR", "the path of an artifact directory", into(&e.ShrinkDir, anyText)},
		{"FROM", "a number of seeds from 0 to 100000000", optional(&e.From, within(strconv.Atoi, 0, MaxSeeds))},
		{"BATCH", "a number from 0 to 100000000", optional(&e.Batch, within(strconv.Atoi, 0, MaxSeeds))},
		{"KEEP_GOING", "1 or 0", optional(&e.KeepGoing, parseSwitch)},
		{"PARALLEL", "a number from 1 to 64", into(&e.Parallel, within(strconv.Atoi, 1, 64))},
		{"SHARD", "k/n with k from 0 to n-1 and n up to 1048576, such as 0/4", func(v string) (err error) {
			e.Shard, e.Shards, err = parseShard(v)
			return err
		}},
	}
}

// into stores a parsed value in a field.
func into[T any](field *T, parse func(string) (T, error)) func(string) error {
	return func(v string) (err error) {
		*field, err = parse(v)
		return err
	}
}

// optional is into for a field that is nil unless its variable is set.
func optional[T any](field **T, parse func(string) (T, error)) func(string) error {
	return func(v string) error {
		value, err := parse(v)
		*field = &value
		return err
	}
}

// forTestBinary accepts any value of a variable that package testbinary reads.
func forTestBinary(string) error { return nil }

func anyText(v string) (string, error) { return v, nil }

// within limits a parser to the values from least to most.
func within[T cmp.Ordered](parse func(string) (T, error), least, most T) func(string) (T, error) {
	return func(v string) (T, error) {
		n, err := parse(v)
		if err == nil && (n < least || n > most) {
			err = fmt.Errorf("out of range")
		}
		return n, err
	}
}

func parsePositive(v string) (time.Duration, error) {
	d, err := time.ParseDuration(v)
	if err == nil && d <= 0 {
		err = fmt.Errorf("not positive")
	}
	return d, err
}

// parseDelay returns a negative duration for 0, because 0 means that a variable is not set.
func parseDelay(v string) (time.Duration, error) {
	d, err := time.ParseDuration(v)
	if err == nil && d < 0 {
		err = fmt.Errorf("negative")
	}
	return cmp.Or(d, -1), err
}

func parseBaseSeed(v string) (uint64, error) {
	base, err := artifact.ParseRun(v)
	switch {
	case err == nil && base.Guided() != "":
		err = fmt.Errorf("it is a guided run")
	case err == nil && base.Seed == 0:
		err = fmt.Errorf("0 means no base seed")
	}
	return base.Seed, err
}

func parseSites(v string) (string, error) {
	if v != SitesOff && v != SitesAll && v != SitesEveryCall {
		return "", fmt.Errorf("unknown")
	}
	return v, nil
}

func parseSwitch(v string) (bool, error) {
	switch v {
	case "1", "true", "on", "yes":
		return true, nil
	case "0", "false", "off", "no":
		return false, nil
	}
	return false, fmt.Errorf("neither")
}

func parseShard(v string) (k, n int, err error) {
	first, second, ok := strings.Cut(v, "/")
	if !ok {
		return 0, 0, fmt.Errorf("there is no /")
	}
	if k, err = strconv.Atoi(first); err == nil {
		n, err = strconv.Atoi(second)
	}
	if err == nil && (n < 1 || n > 1<<20 || k < 0 || k >= n) {
		err = fmt.Errorf("out of range")
	}
	return k, n, err
}

// Read reads variables given as NAME=value. The error names the first invalid one; unknown
// FAULTLINE_ names become warnings.
func Read(vars []string) (*Settings, error) {
	e := &Settings{}
	vars = slices.Clone(vars)
	slices.Sort(vars)
	for _, kv := range vars {
		name, value, _ := strings.Cut(kv, "=")
		short, ours := strings.CutPrefix(name, Prefix)
		value = strings.TrimSpace(value)
		if !ours || value == "" {
			continue
		}
		if err := e.set(short, value); err != nil {
			return nil, err
		}
	}
	return e, e.checkConflicts()
}

func (e *Settings) set(short, value string) error {
	for _, s := range e.variables() {
		if s.name != short {
			continue
		}
		if err := s.apply(value); err != nil {
			return fmt.Errorf("faultline: %s%s=%q is not valid (%w); it takes %s", Prefix, short, value, err, s.takes)
		}
		e.Used = append(e.Used, Prefix+short+"="+value)
		return nil
	}
	e.Warnings = append(e.Warnings, fmt.Sprintf("%s%s is not known and has no effect; %s", Prefix, short, e.hintFor(short)))
	return nil
}

// checkConflicts reports variables that exclude each other: only one may say what to run, and
// a sweep time needs the test's own list of seeds.
func (e *Settings) checkConflicts() error {
	var set []string
	for name, on := range map[string]bool{
		"SEED": e.Run != nil, "SEED_LIST": e.SeedList != nil, "RECHECK": e.Recheck != "",
		"SCHEDULE": e.Schedule != "", "REPLAY": e.Replay != "", "COVERAGE_MERGE": e.CoverageMerge != "",
		"BATCH": e.Batch != nil,
	} {
		if on {
			set = append(set, Prefix+name)
		}
	}
	slices.Sort(set)
	namesOneRun := e.Run != nil || e.Schedule != "" || e.Replay != ""
	switch {
	case len(set) == 1 && e.Shards > 0 && namesOneRun:
		return fmt.Errorf("faultline: %sSHARD shares a list of seeds among processes, and %s names one run; unset one of them", Prefix, set[0])
	case e.Batch != nil && (e.Shards > 0 || e.Sites != ""):
		return fmt.Errorf("faultline: %sBATCH says all that is to run; unset %[1]sSHARD and %[1]sSITES", Prefix)
	case len(set) == 0:
		return nil // those that are left go together
	}
	for name, on := range map[string]bool{"EXPLORE": e.Explore, "FOR": e.SweepTime > 0, "FROM": e.From != nil} {
		if on {
			set = append(set, Prefix+name)
		}
	}
	if len(set) < 2 {
		return nil
	}
	slices.Sort(set)
	return fmt.Errorf("faultline: %s say different things about what to run; set one of them", strings.Join(set, " and "))
}

// OwnSeeds reports whether a test runs its own list of seeds, and not what a variable names.
func (e *Settings) OwnSeeds() bool {
	return e.Run == nil && e.SeedList == nil && e.Schedule == "" && e.Replay == "" && e.Recheck == "" &&
		e.ShrinkDir == "" && e.CoverageMerge == ""
}

// hintFor suggests the known name that is closest to an unknown name, unless more than half of the letters differ.
func (e *Settings) hintFor(name string) string {
	hint, least := "docs/reference/environment.md lists the variables", len(name)/2+1
	for _, s := range e.variables() {
		if d := editDistance(name, s.name); d < least {
			hint, least = "did you mean "+Prefix+s.name+"?", d
		}
	}
	return hint
}

func editDistance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diag := row[0]
		row[0] = i + 1
		for j := range len(b) {
			cost := diag
			if a[i] != b[j] {
				cost = 1 + min(diag, row[j], row[j+1])
			}
			diag, row[j+1] = row[j+1], cost
		}
	}
	return row[len(b)]
}

// RerunMode says which passing seeds run a second time, to check determinism.
type RerunMode uint8

// The rerun modes.
const (
	RerunFirst RerunMode = iota // the first seed: most nondeterminism shows in every seed
	RerunAll                    // every seed
	RerunNone                   // no seed
)
