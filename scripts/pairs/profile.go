package main

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/scripts/internal/workspace"
)

// profiles says where our side of each row spends its time, as a table in Markdown.
func profiles(w *workspace.Workspace, rows []row) (string, error) {
	dir, err := os.MkdirTemp("", "faultline-profile-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	samples := filepath.Join(dir, "cpu")
	text := "| row | where the time goes |\n|---|---|\n"
	for _, r := range rows {
		if r.name == twoProcesses {
			text += fmt.Sprintf("| %s | other processes, which the profile does not cover |\n", r.name)
			continue
		}
		binary, err := build(w, r.module, dir)
		if err != nil {
			return "", err
		}
		test := exec.Command(binary, "-test.run=^$", "-test.bench=^BenchmarkPair$/^"+regexp.QuoteMeta(r.name)+"$/^ours$",
			"-test.benchtime=3s", "-test.cpuprofile="+samples)
		test.Dir = filepath.Join(w.Root, r.module)
		// Preemption would be seen where much of the time goes, on a busy machine.
		test.Env = append(w.Env(), "GODEBUG=asyncpreemptoff=1")
		if out, err := test.CombinedOutput(); err != nil {
			return "", fmt.Errorf("profile %s: %w\n%s", r.name, err, out)
		}
		traces, err := exec.Command("go", "tool", "pprof", "-traces", "-unit=ms", binary, samples).Output()
		if err != nil {
			return "", fmt.Errorf("read the profile of %s: %w", r.name, err)
		}
		text += fmt.Sprintf("| %s | %s |\n", r.name, shares(string(traces), r.module))
	}
	return text, nil
}

// ours is what the paths of the repository's packages begin with.
const ours = "github.com/hmdsefi/faultline/"

// sample matches the first line of a stack in the output of pprof -traces.
var sample = regexp.MustCompile(`^\s*([\d.]+)ms\s+(\S.*)$`)

// shares adds up the stacks that pprof -traces lists, by the part that the time belongs to.
func shares(traces, module string) string {
	spent, total := map[string]float64{}, 0.0
	for stack := range strings.SplitSeq(traces, "-----------+") {
		_, stack, _ = strings.Cut(stack, "\n")
		first, callers, _ := strings.Cut(stack, "\n")
		m := sample.FindStringSubmatch(first)
		if m == nil {
			continue // the head of the output
		}
		ms, _ := strconv.ParseFloat(m[1], 64) // the pattern allows nothing else
		spent[part(append([]string{m[2]}, strings.Split(callers, "\n")...), module)] += ms
		total += ms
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
		function, _, _ = strings.Cut(strings.TrimSpace(function), " ") // without "(inline)"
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
