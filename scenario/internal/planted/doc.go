// Package planted has only tests. They search small services with a planted bug, and the same services without it.
package planted
