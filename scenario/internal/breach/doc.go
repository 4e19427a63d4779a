// Package breach turns a promise that a judge has found broken into the failure of a run. It names the damage.
package breach
