package main

import (
	"regexp"
	"slices"
	"strings"
)

// simulatorShare profiles the test of a job, and splits its CPU time.
func (b *bench) simulatorShare(j job, results samples) error {
	stacks, err := b.profile(j)
	if err != nil {
		return err
	}
	var all, simulator, variables float64
	for _, s := range stacks {
		all += s.ms
		if slices.ContainsFunc(s.functions, swapsVariables.MatchString) {
			variables += s.ms
		}
		if isSimulators(s.functions) {
			simulator += s.ms
		}
	}
	for m, ms := range map[metric]float64{inSimulator: simulator, inVariables: variables} {
		results.add(key{j.name, "ours", m}, ms)
		results.add(key{j.name, "base", m}, all)
	}
	return nil
}

var (
	// simulates matches the modules of the simulator, and the functions that it adds to the standard library.
	simulates      = regexp.MustCompile(`github.com/hmdsefi/faultline/(kernel|simnet|simdisk|simgo|fault|faultline|internal|history)\b|^\w[\w/]*\.(\(\*)?sim[A-Z]`)
	swapsVariables = regexp.MustCompile(`^runtime\.(\(\*sim(Variables|Pages)\)|sim\w*Variables)`)
	// helpers are the packages whose time belongs to their caller.
	helpers = []string{"runtime.", "internal/", "syscall.", "sync.", "bytes.", "slices.", "crypto/internal", "crypto/sha256"}
)

// isSimulators reports whether the time of a stack is the simulator's. The innermost function that is
// no helper decides. Stacks of the runtime alone, such as the garbage collector's, are not.
func isSimulators(stack []string) bool {
	for _, function := range stack {
		if simulates.MatchString(function) {
			return true
		}
		if strings.Contains(function, ".") && !slices.ContainsFunc(helpers, func(p string) bool { return strings.HasPrefix(function, p) }) {
			break
		}
	}
	return false
}
