package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// stack is the time that a profile has found in a chain of calls.
type stack struct {
	ms        float64
	functions []string // the innermost first
}

// profile runs the test of a job with a CPU profile.
func (b *bench) profile(j job) ([]stack, error) {
	file := filepath.Join(b.dir, "cpu")
	env := []string{"FAULTLINE_SEEDS=" + j.work, "FAULTLINE_SITES=off", "FAULTLINE_PARALLEL=1", "FAULTLINE_CHECK_DETERMINISM=0"}
	run := b.command(j.pkg, env, b.binary(j), "-test.run=^"+j.test+"$", "-test.cpuprofile="+file)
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
