// Package strategy orders the runs of all trials in rounds, and says what the search has covered. It makes no run.
package strategy
