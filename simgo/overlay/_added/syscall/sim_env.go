//go:build unix

package syscall

import _ "unsafe" // for linkname

// Most processes begin with the same environment and never change it, so they share one copy. Each
// process has its own variables whose names begin with env.

// envIsShared says that envs and env are those of simShared.
var envIsShared bool

// simShared is the environment with which the latest process has begun.
var simShared struct {
	list  []string
	index map[string]int
}

// simSetEnvironment sets the environment of the calling process. The list must not be empty, and must never change.
//
//go:linkname simSetEnvironment
var simSetEnvironment = func(list []string) {
	copyenv() // not later
	if len(list) != len(simShared.list) || &list[0] != &simShared.list[0] {
		simShared.list, simShared.index = list, simIndexOf(list)
	}
	envs, env, envIsShared = list, simShared.index, true
}

// simOwnEnvironment is called before the environment changes.
func simOwnEnvironment() {
	if envIsShared {
		envs, env, envIsShared = append([]string(nil), envs...), simIndexOf(envs), false
	}
}

// simIndexOf returns where each name first occurs in an environment.
func simIndexOf(list []string) map[string]int {
	index := make(map[string]int, len(list))
	for i, pair := range list {
		for j := range len(pair) {
			if pair[j] == '=' {
				if _, twice := index[pair[:j]]; !twice {
					index[pair[:j]] = i
				}
				break
			}
		}
	}
	return index
}

// SimEnvironment returns the environment of the calling process. It takes no lock, at which a goroutine could stall.
//
//go:norace
func SimEnvironment() []string { return envs }
