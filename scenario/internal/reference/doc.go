// Package reference makes runs without faults. They show what a sequence of steps should do, and which calls a trial
// can strike. The processes of a test share the results.
package reference
