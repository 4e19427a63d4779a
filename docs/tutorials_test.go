package docs

import (
	"flag"
	"fmt"
	"go/format"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
)

var released = flag.Bool("released", false, "tutorials: get the released modules, from the proxy of the environment, in place of this checkout")

// step is a fenced block of a guide: commands and what they print, or a file,
// or a change of one.
type step struct {
	lang, key, value string // of the fence: ```lang key=value
	text             string
	line             int
}

var fence = regexp.MustCompile("(?ms)^```([a-z]+)(?: ([a-z]+)=(\\S+))?\n(.*?)^```$")

func steps(page string) []step {
	var list []step
	for _, m := range fence.FindAllStringSubmatchIndex(page, -1) {
		part := func(i int) string {
			if m[2*i] < 0 {
				return ""
			}
			return page[m[2*i]:m[2*i+1]]
		}
		list = append(list, step{part(1), part(2), part(3), part(4), 1 + strings.Count(page[:m[0]], "\n")})
	}
	return list
}

// follower does what a guide says, in a folder of its own.
type follower struct {
	t     *testing.T
	dir   string // where the guide begins
	temp  string // stands for /tmp
	state string // file with the shell's directory and variables
	env   []string

	module   string // the folder in which the guide saves its files
	baseSeed int    // the last one that was tried; the shell keeps it
}

// The tutorials are followed word for word: their files are saved, their changes made,
// their commands run by a shell, and what those print is compared with what the
// page shows. "…" in an output stands for anything, real times for others.
func TestTutorials(t *testing.T) {
	if os.Getenv("END_TO_END") == "" && !*released {
		t.Skip("END_TO_END=1 builds the command and the simulated runtime, as the tutorials do")
	}
	if runtime.GOOS != "linux" {
		t.Skip("ordinary programs are simulated on Linux only")
	}
	f := newFollower(t)
	if err := os.Symlink(checkoutDir(t), filepath.Join(f.dir, "faultline")); err != nil { // the reader's clone
		t.Fatal(err)
	}
	for _, tutorial := range []struct{ page, module string }{
		{"get-started.md", "kv"},
		{"agents.md", "kv"}, // continues get-started.md
		{clusterTutorial, "store"},
		{"find-a-race.md", "stock"},
		{"test-a-service.md", "cards"},
		{"ci.md", "cards"}, // builds on the two before it
	} {
		t.Run(tutorial.page, func(t *testing.T) {
			if tutorial.page == clusterTutorial && os.Getenv("THOROUGH") == "" {
				t.Skip("downloads hashicorp/raft, and searches for minutes; THOROUGH=1 runs it")
			}
			f.t, f.module = t, tutorial.module
			f.follow(read(t, tutorial.page))
		})
	}
}

const clusterTutorial = "test-a-cluster.md"

// getFromClone matches a passage that adds a module from a clone. scripts/release replaces it with go get.
var getFromClone = regexp.MustCompile(`(?s)<!-- unreleased: get (\S+) -->.*?<!-- end -->`)

// follow does what a page says, in a new shell.
func (f *follower) follow(page string) {
	if *released {
		page = getFromClone.ReplaceAllString(page, "```sh\ngo get github.com/hmdsefi/faultline/${1}@"+faultline.Version+"\n```")
	}
	f.write(filepath.Base(f.state), "")
	list := steps(page)
	ran := 0
	for i, s := range list {
		switch {
		case s.lang == "sh":
			ran++
			var shown step
			if i+1 < len(list) && list[i+1].lang == "text" {
				shown = list[i+1]
			}
			f.run(s, shown)
		case s.key == "save" && s.lang == "go":
			f.save(s)
		case s.key == "save" && s.lang == "diff":
			f.change(s)
		case s.lang == "yaml": // TestWorkflows runs whole jobs
			for _, m := range testStep.FindAllStringSubmatch(s.text, -1) {
				// The race detector would need another build of the whole service.
				if !strings.Contains(page, "\n"+m[1]+"\n") && !strings.Contains(m[1], onlyRaces) {
					f.t.Errorf("line %d: the page never runs the job's command %s", s.line, m[1])
				}
			}
		case s.lang != "text" && s.lang != "markdown":
			f.t.Errorf("line %d: what is a block of %s %s?", s.line, s.lang, s.key)
		}
	}
	if ran < 4 {
		f.t.Errorf("only %d blocks of commands were found; the pattern may be wrong", ran)
	}
}

// onlyRaces selects the races of all scenarios.
const onlyRaces = "-run /pairs"

// testStep matches a step of a workflow that runs tests.
var testStep = regexp.MustCompile(`- run: (.* test .*)`)

// newFollower makes an empty folder outside the workspace, and installs the command.
func newFollower(t *testing.T) *follower {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	f := &follower{t: t, dir: usersDir(t), temp: dir}
	f.state = filepath.Join(f.dir, "state")
	for _, v := range os.Environ() {
		name, _, _ := strings.Cut(v, "=")
		switch {
		case strings.HasPrefix(name, "FAULTLINE_"), strings.HasPrefix(name, "GITHUB_"):
		case name == "PWD", name == "GOWORK", name == "GIT_DIR", name == "GIT_INDEX_FILE", name == "GIT_WORK_TREE":
		default:
			f.env = append(f.env, v)
		}
	}
	bin := filepath.Join(dir, "bin")
	f.write("gitconfig", "[user]\nname = test\nemail = test@example.com\n")
	f.env = append(f.env,
		"TMPDIR="+dir,
		"STATE="+f.state,
		"GOBIN="+bin,
		"PATH="+bin+":"+os.Getenv("PATH"),
		"GIT_CONFIG_GLOBAL="+filepath.Join(f.dir, "gitconfig"),
		"FAULTLINE_SHRINK=5m", // a busy machine needs longer for the same shrunk run
	)
	install := installs
	if !*released {
		install = "go install -C '" + checkoutDir(t) + "' ./cmd-faultline/faultline"
	}
	f.run(step{text: install}, step{})
	return f
}

func (f *follower) write(name, text string) {
	f.t.Helper()
	if err := os.WriteFile(filepath.Join(f.dir, name), []byte(text), 0o644); err != nil {
		f.t.Fatal(err)
	}
}

// save writes a file of the guide's module.
func (f *follower) save(s step) {
	f.t.Helper()
	f.write(filepath.Join(f.module, s.value), s.text)
	if formatted, err := format.Source([]byte(s.text)); err != nil || string(formatted) != s.text {
		f.t.Errorf("line %d: %s is not formatted: %v", s.line, s.value, err)
	}
}

// change applies a diff to a file: the lines that it has must be there, once.
func (f *follower) change(s step) {
	f.t.Helper()
	var old, changed strings.Builder
	for line := range strings.Lines(s.text) {
		if line[0] != '+' {
			old.WriteString(line[1:])
		}
		if line[0] != '-' {
			changed.WriteString(line[1:])
		}
	}
	name := filepath.Join(f.module, s.value)
	text := read(f.t, filepath.Join(f.dir, name))
	if n := strings.Count(text, old.String()); n != 1 {
		f.t.Fatalf("line %d: %s has %d times\n%s", s.line, s.value, n, old.String())
	}
	f.write(name, strings.Replace(text, old.String(), changed.String(), 1))
}

// shell goes on where the block before has ended.
const shell = `if [ -f "$STATE" ]; then . "$STATE"; fi
trap 'export -p >"$STATE"; echo "cd \"$PWD\"" >>"$STATE"' EXIT
set -ae
`

// run runs a block of commands. It must fail if the guide shows a failure, and only then.
//
// A block with "search=any" shows what some search prints. So the commands get other seeds until they print it, with any values.
func (f *follower) run(s, shown step) {
	f.t.Helper()
	const mostSearches = 10
	mismatch := f.try(s.text, shown)
	for n := 1; mismatch != nil && shown.key == "search" && n < mostSearches; n++ {
		f.baseSeed++
		mismatch = f.try(fmt.Sprintf("FAULTLINE_BASE_SEED=%d\n%s", f.baseSeed, s.text), shown)
	}
	if mismatch != nil {
		f.t.Fatalf("line %d: %v", s.line, mismatch)
	}
}

// try runs commands once, and says how their result differs from what the guide shows.
func (f *follower) try(commands string, shown step) error {
	f.t.Helper()
	cmd := exec.Command("sh", "-c", shell+strings.ReplaceAll(commands, "/tmp/faultline/", f.temp+"/faultline/"))
	cmd.Dir, cmd.Env = f.dir, f.env
	out, err := cmd.CombinedOutput()
	got := ownSettings.ReplaceAllString(strings.ReplaceAll(string(out), f.temp+"/faultline/", "/tmp/faultline/"), "")
	got = progress.ReplaceAllString(got, "")
	f.t.Logf("%s%s", commands, got)
	if fails := strings.Contains(shown.text, "--- FAIL"); (err != nil) != fails {
		return fmt.Errorf("the commands\n%shave failed: %v, and the guide shows a failure: %v", commands, err != nil, fails)
	}
	want := shown.text
	if shown.key == "search" {
		got, want = withoutValues(got), withoutValues(want)
	}
	if missing := lacks(got, want, shown.key == "numbers"); missing != "" {
		return fmt.Errorf("the output lacks this line of the guide, or has it elsewhere:\n%s", missing)
	}
	return nil
}

var (
	// wordWithDigit matches a time, a seed, a key, a value, the name of a server, or a line of a file.
	wordWithDigit = regexp.MustCompile(`[\w.:-]*\d([\w.-]*\w)?`)
	spaces        = regexp.MustCompile(`[ \t]+`)
)

// withoutValues replaces the words that depend on the seed, and the padding around them. Lines of files stay.
func withoutValues(text string) string {
	return wordWithDigit.ReplaceAllStringFunc(spaces.ReplaceAllString(text, " "), func(word string) string {
		if strings.Contains(word, ".go:") {
			return word
		}
		return "#"
	})
}

// lacks returns the first line that is shown and not printed in its place. A
// line "…" stands for any lines; without it, lines follow each other. With vary,
// all numbers may be others.
func lacks(printed, shown string, vary bool) string {
	lines := strings.Split(strings.TrimRight(printed, "\n"), "\n")
	anywhere, shrunk := true, false
	for want := range strings.Lines(shown) {
		want = strings.TrimRight(want, " \n")
		if want == "…" {
			anywhere = true
			continue
		}
		switch {
		case strings.Contains(want, "the shrunk run fails in the same way with only"):
			shrunk = true
		case strings.Contains(want, "seed: "):
			shrunk = false
		}
		at := 0
		for anywhere && at < len(lines) && !alike(want, lines[at], vary || shrunk) {
			at++
		}
		if at >= len(lines) || !alike(want, lines[at], vary || shrunk) {
			return want
		}
		lines, anywhere = lines[at+1:], false
	}
	return ""
}

var (
	// realTime matches how long something took.
	realTime = regexp.MustCompile(`\([0-9.]+s\)|\t[0-9.]+s$`)
	// chance matches what a shrunk run may have otherwise.
	chance = regexp.MustCompile(`[0-9]+(\.[0-9]+)?(ms|s)?|alice|bob|crash profile "[a-z-]+"|profile=[a-z-]+|\s+`)
	plural = regexp.MustCompile(`s\b`)
	// progress matches the lines that only a slow machine prints.
	progress = regexp.MustCompile(`(?m)^faultline: (still building|building|waiting|after \d|.* so far).*\n`)
	// ownSettings matches the line that names the time for shrinking, which newFollower sets.
	ownSettings = regexp.MustCompile(`(?m)^.*settings from the environment: FAULTLINE_SHRINK.*\n`)
)

// alike reports whether a printed line is the one that is shown.
func alike(shown, printed string, vary bool) bool {
	shown, printed = realTime.ReplaceAllString(shown, "#"), realTime.ReplaceAllString(strings.TrimRight(printed, " "), "#")
	if vary {
		shown, printed = chance.ReplaceAllString(shown, "#"), chance.ReplaceAllString(printed, "#")
		shown, printed = plural.ReplaceAllString(shown, ""), plural.ReplaceAllString(printed, "")
	}
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(shown), "…", ".*") + "$"
	return regexp.MustCompile(pattern).MatchString(printed)
}

// What stands for anything does, and nothing else.
func TestLacks(t *testing.T) {
	const printed = "a 1.5s\n--- FAIL: TestX (0.12s)\nthe shrunk run fails in the same way with only 1 of 3 faults:\nbob 3\nseed: 7\nok  \tp\t2.000s\n"
	for _, c := range []struct {
		shown string
		vary  bool
		want  string
	}{
		{"", false, ""},
		{"a 1.5s\n--- FAIL: TestX (9.99s)\n…\nok  \tp\t1.234s\n", false, ""},
		{"a 1.6s\n", false, "a 1.6s"},
		{"a 1.6s\n", true, ""},
		{"a 1.5s\nbob 3\n", false, "bob 3"},
		{"a …s\n…\nthe shrunk run fails in the same way with only 2 of 9 faults:\nalice 44\nseed: 7\n", false, ""},
		{"…\nthe shrunk run fails in the same way with only 2 of 9 faults:\nalice 44\nseed: 8\n", false, "seed: 8"},
		{"…\nc\n", true, "c"},
	} {
		if got := lacks(printed, c.shown, c.vary); got != c.want {
			t.Errorf("lacks(…, %q, %v) is %q, want %q", c.shown, c.vary, got, c.want)
		}
	}
	if fmt.Sprint(steps("x\n```sh with=y\nz\n```\n")) != "[{sh with y z\n 2}]" {
		t.Error("the fence is not read")
	}
}

func TestWithoutValues(t *testing.T) {
	got := withoutValues("   4.9s  kv-1 confirmed put(k6 = k6-c3-15z) on 2 of 3 disks (main.go:75)")
	if want := " # # confirmed put(# = #) on # of # disks (main.go:75)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
