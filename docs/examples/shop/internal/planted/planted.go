// Package planted switches on the bugs of the example.
package planted

import "os"

// Bug is the name of a planted bug.
type Bug string

// The bugs.
const (
	DropRequests Bug = "DropRequests" // a server closes its connections at SIGTERM, without draining them
	LoseJob      Bug = "LoseJob"      // the worker acknowledges a job that its shutdown has interrupted
	CacheAddress Bug = "CacheAddress" // the API resolves the ledger's name only once
	NewFormat    Bug = "NewFormat"    // the ledger writes a format that the previous release cannot read
)

// On reports whether the environment variable BUG names the bug.
func (b Bug) On() bool { return os.Getenv("BUG") == string(b) }
