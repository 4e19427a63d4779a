// Package strategy is the search of trials. It names their runs, orders them in rounds, and says what they have covered.
// It makes no run.
package strategy
