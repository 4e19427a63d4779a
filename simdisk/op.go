package simdisk

import (
	"io/fs"
	"time"

	"github.com/hmdsefi/faultline/kernel/fact"
)

// Kind is what an operation does.
type Kind uint8

// The kinds of operation.
const (
	Open     Kind = iota // open or make the file at Path, with Flag
	Close                // close File; never syncs
	Read                 // fill Data from File at Off
	Write                // write Data to File at Off
	Append               // write Data at the end of File
	Truncate             // set the size of File to Size
	Allocate             // make File at least Size bytes long
	Sync                 // make data and size of File durable
	SyncDir              // make the entries of the directory at Path durable
	Rename               // give what is at Path the name To
	Remove               // remove the file or empty directory at Path
	Mkdir                // make the directory Path
	ReadDir              // list the directory at Path
	Stat                 // describe what is at Path
	Link                 // give the file at Path another name, To
	Lock                 // lock File for its handle alone, or with Shared for all that share
	Unlock               // give up the lock of File
	Symlink              // make a symbolic link to To at Path
	Chmod                // set the permissions of File, or of the file at Path, to Mode
	Chtimes              // set the modification time of File, or of the file at Path, to Time
	kinds
)

// rareKinds is the first kind whose word in the trace is defined when it is used.
const rareKinds = Link

// kindNames are the words of the trace and of errors.
var kindNames = [kinds]string{
	"open", "close", "read", "write", "append", "truncate", "allocate",
	"sync", "sync-dir", "rename", "remove", "mkdir", "read-dir", "stat", "link", "lock", "unlock",
	"symlink", "chmod", "chtimes",
}

// String returns the kind as the trace shows it, such as "sync-dir".
func (k Kind) String() string {
	if k >= kinds {
		return "unknown"
	}
	return kindNames[k]
}

// onHandle reports whether the kind works on a File and not on a Path.
func (k Kind) onHandle() bool { return k >= Close && k <= Sync || k == Lock || k == Unlock }

// takes reports whether an operation of the kind can be asked for with f, which may
// be nil.
func (k Kind) takes(f *File) bool {
	return k == Chmod || k == Chtimes || k.onHandle() == (f != nil)
}

// changes reports whether the kind changes what is on the volume; see [Op.changes]
// for opening.
func (k Kind) changes() bool {
	switch k {
	case Write, Append, Truncate, Allocate, Sync, SyncDir, Rename, Remove, Mkdir, Link, Symlink, Chmod, Chtimes:
		return true
	}
	return false
}

// The classes of operations that share a latency.
const (
	metaClass = iota
	readClass
	writeClass
	syncClass
	classes
)

func (k Kind) class() int {
	switch k {
	case Read:
		return readClass
	case Write, Append, Truncate, Allocate:
		return writeClass
	case Sync, SyncDir:
		return syncClass
	}
	return metaClass
}

// Op is one operation. Which fields count depends on its Kind.
type Op struct {
	Kind Kind   // what it does
	File *File  // the handle, for kinds on an open file
	Path string // slash-separated; for kinds on a handle the name it was opened by
	To   string // new name, for Rename and Link; the target of a Symlink
	Flag int    // the os.O_ flags, for Open
	Off  int64  // offset in bytes, for Read and Write, and for a Sync with a Size
	Size int64  // in bytes, for Truncate and Allocate; for a Sync of a range only
	Data []byte // what to write; or where to read to

	Mode fs.FileMode // permissions: for Chmod, or of what Open and Mkdir make; 0 for the usual ones
	Time time.Time   // for Chtimes; the zero time changes nothing

	AccessTime time.Time // the same for the time of access
	// Owner is the owner of the file that Open, Mkdir or Symlink creates. With an Owner, Mode is used
	// exactly and can create a socket or a named pipe, Chmod sets the owner instead of the
	// permissions, and Chmod and Chtimes do not follow a symbolic link.
	Owner *Owner

	All bool // lets a SyncDir make everything on the volume durable

	Shared bool // for Lock
	// Replace lets a Rename of a directory replace an empty one, as rename(2) does.
	// os.Rename refuses that.
	Replace bool

	// By is the call site, such as store.go:139. It annotates the trace and is not hashed.
	By string
	// Goroutine is the caller. It annotates the trace too, unless it is zero.
	Goroutine fact.Goroutine
	// For is the request that the caller serves, likewise. It may be nil.
	For *fact.Task
	// From is the code of the caller, likewise. It may be nil.
	From *fact.Caller
}

// Result is the outcome of an operation.
type Result struct {
	N       int           // bytes read or written, also when Err is not nil
	Off     int64         // where an Append has written
	File    *File         // what Open opened
	Info    fs.FileInfo   // what Stat found
	Entries []fs.DirEntry // what ReadDir found, sorted by name
	Err     error         // nil, io.EOF of a Read, an *fs.PathError, or an *os.LinkError of a Rename or Link
}

// When says whether a hook runs before or after an operation.
type When uint8

// The two sides.
const (
	Before When = iota // nothing has happened yet
	After              // the effect has happened, its caller does not know yet
)

// String returns "before" or "after".
func (w When) String() string { return [...]string{"before", "after"}[w&1] }
