// Package breach turns a promise that a judge has found broken into the failure of a run. It names the damage, and
// adds the wordings that older pins and accepted entries have.
package breach
