// Package mutate says how strong a test is. It plants mistakes in the code under test, one at a time, and counts those that
// the test catches.
//
//  1. Find. load.go checks the types of the packages, and operators.go picks their mutants.
//  2. Build. rewrite.go puts each mutant behind a switch, and build.go makes one binary that has them all.
//  3. Record. reference.go runs each test with all switches off, and learns which runs reach which switch.
//  4. Compare. compare.go repeats single runs in the processes of repeater.go, and finds the mutants that have an effect.
//  5. Judge. judge.go runs the test with each of those mutants, and group.go with all others at once. The runner skips
//     the runs that would not change.
//  6. Report. summary.go, page.go and json.go write the verdicts.
//
// The package knows a test only as a process, see protocol.Mutation.
//
// # Rules
//
// A switch adds no line and no interleaving point. A mutant that would change no value and no branch in the recorded runs costs
// no run. No run of a scenario is skipped.
//
// In an ordinary program even a logger's lock changes the order of goroutines. So a difference is an effect only if it also shows
// in the default order, in some run of the test.
//
// Each mutant gets its first run alone. Those that change nothing there are switched on together, in each other run and in a
// whole search. A group that differs or fails is split, so only a search with one mutant catches it. A mutant that another has
// kept from being reached is tried again without that one.
//
// A run is ended after ten times the time or the memory of the most expensive run without a mutant, but no sooner than at 2s
// or 1 GiB.
//
// # Limits
//
// Two mutants have "no effect" if each changes only later runs, and the other undoes exactly that change. If callbacks keep a
// result in a package variable from one run to the next, a mutant in that code can be skipped in the later runs.
package mutate
