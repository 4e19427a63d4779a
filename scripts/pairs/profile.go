package main

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// profiles says where our side of each job spends its time, as a table in Markdown.
func (b *bench) profiles(jobs []job) (string, error) {
	text := "| job | where the time goes |\n|---|---|\n"
	for _, j := range jobs {
		if j.method == edited || strings.HasPrefix(j.name, "two-") {
			text += fmt.Sprintf("| %s | other processes, which the profile does not cover |\n", j.name)
			continue
		}
		stacks, err := b.profile(j)
		if err != nil {
			return "", err
		}
		text += fmt.Sprintf("| %s | %s |\n", j.name, shares(stacks, j.pkg))
	}
	return text, nil
}

// stack is the time that a profile has found in a chain of calls.
type stack struct {
	ms        float64
	functions []string // the innermost first
}

// profile runs our side of a job with a CPU profile.
func (b *bench) profile(j job) ([]stack, error) {
	file := filepath.Join(b.dir, "cpu")
	run := b.benchmark(j, "/^ours$", "-test.benchtime=3s", "-test.cpuprofile="+file)
	run.Env = append(run.Env, "GODEBUG=asyncpreemptoff=1") // a busy machine would show preemption as a hot spot
	if j.method == profiled {
		env := []string{"FAULTLINE_SEEDS=" + j.work, "FAULTLINE_PARALLEL=1", "FAULTLINE_CHECK_DETERMINISM=0"}
		run = b.command(j.pkg, env, b.binary(j), "-test.run=^"+j.test+"$", "-test.cpuprofile="+file)
	}
	if _, _, err := output(run); err != nil {
		return nil, err
	}
	traces, _, err := output(b.command(".", nil, "go", "tool", "pprof", "-traces", "-unit=ms", b.binary(j), file))
	stacks := readTraces(traces)
	if err == nil && len(stacks) == 0 {
		err = fmt.Errorf("the profile of %s is empty", j.name)
	}
	return stacks, err
}

// ours is what the paths of the repository's packages begin with.
const ours = "github.com/hmdsefi/faultline/"

// sample matches the start of a stack in the output of pprof -traces. Labels may precede it.
var sample = regexp.MustCompile(`(?m)^\s*([\d.]+)ms\s+`)

// readTraces reads the output of pprof -traces.
func readTraces(traces string) (stacks []stack) {
	for _, block := range strings.Split(traces, "-----------+")[1:] {
		at := sample.FindStringSubmatchIndex(block)
		if at == nil {
			continue // the end of the output
		}
		var s stack
		s.ms, _ = strconv.ParseFloat(block[at[2]:at[3]], 64) // the pattern allows nothing else
		for line := range strings.Lines(block[at[1]:]) {
			function, _, _ := strings.Cut(strings.TrimSpace(line), " ") // without "(inline)"
			s.functions = append(s.functions, function)
		}
		stacks = append(stacks, s)
	}
	return stacks
}

// shares adds up stacks by the part that their time belongs to.
func shares(stacks []stack, module string) string {
	spent, total := map[string]float64{}, 0.0
	for _, s := range stacks {
		spent[part(s.functions, module)] += s.ms
		total += s.ms
	}
	var out []string
	for _, name := range slices.SortedFunc(maps.Keys(spent), func(a, b string) int { return cmp.Compare(spent[b], spent[a]) }) {
		if percent := 100 * spent[name] / total; percent >= 3 {
			out = append(out, fmt.Sprintf("%s %.0f %%", name, percent))
		}
	}
	return strings.Join(out, ", ")
}

// part returns whose time a stack is, the innermost function first: that of the first package
// that is not Go's own. The row's own module is told by type and function. Hashing, net/http and
// switches between coroutines are parts of their own.
func part(stack []string, module string) string {
	for _, function := range stack {
		slash := strings.LastIndexByte(function, '/') + 1
		name, in, _ := strings.Cut(function[slash:], ".")
		name = function[:slash] + name
		switch domain, _, _ := strings.Cut(name, "/"); {
		case strings.HasPrefix(name, "crypto/"):
			return "SHA-256"
		case strings.HasPrefix(function, "runtime.coro"):
			return "coroutine switches"
		case name == "net/http":
			return name
		case name == ours+module:
			in, _, _ = strings.Cut(strings.Trim(in, "(*"), ".")
			return module + "." + strings.TrimSuffix(in, ")")
		case strings.HasPrefix(name, ours):
			return name[len(ours):]
		case strings.Contains(domain, "."): // a library, with all its packages
			return strings.Join(strings.SplitN(name, "/", 4)[:min(3, strings.Count(name, "/")+1)], "/")
		}
	}
	return "Go's runtime"
}
