package gonet

// Refusal is a call of programs that the simulation has refused.
type Refusal struct {
	Why   string // what is not simulated, and what to do
	At    string // the place in the program that asked first, such as store.go:139
	Times int    // how often it was refused

	Server string // the address of the server on the real machine that was dialed; empty for other refusals
}
