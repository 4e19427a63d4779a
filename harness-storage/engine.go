package storage

import "time"

// Dir is the directory in which a store keeps its files.
const Dir = "/data/store"

// Engine is a kind of store, with the options that were drawn for a seed.
type Engine struct {
	// Options describes the options for the report of a failing seed.
	Options string
	// Open opens the store in [Dir], recovering it after a crash.
	Open func() (Store, error)
	// Lazy says that transactions need not be durable before the next sync of the store,
	// which must be a [Syncer].
	Lazy bool
	// Torn says that a crash during a commit can leave a part of the transaction, because the log
	// of the store does not say where a transaction ends.
	Torn bool
	// FailStop says that the program must exit after a store error, and then reopen the store.
	FailStop bool
	// Expires says that keys can have a time to live.
	Expires bool
}

// Store is an open store. Several goroutines call it.
type Store interface {
	// Commit makes all changes in one transaction.
	Commit(changes []Change) error
	// Load reads everything in one transaction.
	Load() (map[string]string, error)
	// Verify runs the store's own integrity checks.
	Verify() error
}

// Change sets a key, or deletes it if Value is "".
type Change struct {
	// Key is never "".
	Key string
	// Value is a text, or "" to delete the key.
	Value string
	// For, if not 0, is how long the key lives. It is 0 unless [Engine.Expires].
	For time.Duration
}

// Syncer is a store that can make all earlier transactions durable at once.
type Syncer interface {
	// Sync returns when all transactions that were committed before are durable.
	Sync() error
}

// Aborter is a store that can roll back a transaction.
type Aborter interface {
	// Abort makes all changes in one transaction, and rolls it back.
	Abort(changes []Change) error
}
