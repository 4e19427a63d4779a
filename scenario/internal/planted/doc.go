// Package planted tests package scenario from end to end. Its tests search small services with a planted bug,
// and the same services without it.
package planted
