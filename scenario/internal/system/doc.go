// Package system is the simulated world of one run, as the customer's node observes and controls it. It tells the
// time, waits, restarts servers, and says what the faults have done and what the servers hold. It knows no scenario.
package system
