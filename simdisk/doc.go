// Package simdisk simulates the disks of the nodes of a kernel.Sim: a file system for each node, with a
// page cache, the guarantees of syncs, and the states that a crash may leave of unsynced data.
//
// # Use
//
//	disks, err := simdisk.New(sim, simdisk.Config{})
//	vol, err := disks.Attach(node)   // one volume for each node
//	f, err := vol.Create("log")      // at once, for callbacks and setup
//	f, err := vol.In(p).Create("log") // takes time, for a proc
//	f.SyncThen(func(err error) { … }) // takes time, calls back
//
// A [Volume] looks like an os.Root, a [File] like an os.File, and their errors are those of package os.
// Where os.Root and the function of the same name return different errors, as Link and MkdirAll do when a
// file is in the place of a directory, a volume returns the function's error. All three calling styles
// reach the same files. An operation changes the page cache when it starts, and returns after its latency.
// A sync changes the device when it returns. Instant operations take no time, so nothing can happen while
// they run, but faults and hooks still apply.
//
// # What is durable
//
//   - [File.Sync] makes the data and size of the file durable as they were when
//     it was called. It does not make the file's name durable, not even that of
//     a new file.
//   - [Volume.SyncDir], or [File.Sync] of an open directory, makes the entries of
//     one directory durable: files made, renamed and removed in it. It makes neither
//     their content durable nor the directory's own name in the directory above.
//   - Close makes nothing durable. Nothing is written back in the background.
//   - Changes to different files are unordered, unless a sync returned between them.
//
// This is the minimum that POSIX guarantees. It promises nothing about unsynced data, and says that the
// operations of a failed sync may be incomplete (IEEE Std 1003.1, fsync). Real file systems guarantee more,
// each in its own way (Pillai et al., All File Systems Are Not Created Equal, OSDI 2014).
//
// # Crashes
//
// When a node is killed its handles die and everything written stays in the page cache; a sync in
// flight is finished by the device. When it loses power, whether its process is up or not, the page
// cache is lost. What is left is the durable state and a legal subset of the pending operations,
// chosen as the [Profile] says. In every profile:
//
//   - Directory operations are atomic. An operation is kept only if its dependencies are kept. These are
//     all earlier operations on the same names; for the removal of a directory, the operations in it; and
//     for a move into another directory, the operations on the names of that directory and its ancestors.
//     So a name goes through a prefix of its history, different names do so independently, and moving
//     something that is durable never loses it. File systems with a journal leave less, see [Ordered]; in
//     the study above ext2 and btrfs were seen to reorder directory operations.
//   - Writes reach the device in sectors. A write that is kept brings its sectors as the page cache
//     held them when it was made, with what earlier writes had put there. So each sector goes
//     through its history without gaps, and is never torn itself, but sectors of one write can be
//     apart. Missing sectors have their old content, or zeros.
//   - Files and directories do not depend on each other: a name may be kept
//     without the content, and the content without the name, in which case it
//     cannot be reached and is gone.
//
// All profiles but [Posix], [Ordered] and [Adversary] follow two more rules. A torn write keeps its first
// sectors, and the file ends there unless something else extends it. If a change of size is lost, so are
// all later changes to the file.
//
// [Volume.SetJournaled] adds a guarantee that most file systems give and released programs rely on: any
// sync makes earlier directory operations durable, in order.
//
// A sync in flight at a power loss promises nothing yet: its data is still pending.
//
// # Choices
//
// Each decision is a choice of its own in the sense of kernel.Choice, with the
// default 0:
//
//	disk/<node>/crash/name/<path>  a directory operation: 1 kept
//	disk/<node>/crash/data/<path>  a write: 1 kept, 2+k torn after k sectors, 1<<40 and more scattered;
//	                               a change of size: 1 kept
//	disk/<node>/sync-fail          a sync: the FailMode
//	disk/<node>/write-fail         a write: the WriteMode
//	disk/<node>/read-fail          a read: 1 failed
//	disk/<node>/corrupt            a bit, sector or end of Damage: 1 + its place in the region
//
// The path is the target of a directory operation (a rename's new name), or the path at which the file was
// created. Occurrences are counted per path over the whole run, so operations on one file do not change the
// fates of another. An operation's latency is keyed by its kind, file and approximate time; see
// [kernel.Namer]. Faults are numbered by the volume's operations of that kind. The value of a scattered
// write has bit 40 set. Bit 39 means that the file has its new length. Bit 38 means that missing bytes at
// the end read as the stale byte 0xDB instead of zeros. The low bits mark the surviving sectors, from the
// first; a write of more than 30 sectors is divided into 30 groups. If given choices are inconsistent,
// operations that depend on a lost operation are lost too.
//
// # Without a run
//
// [Volume.CrashStates] lists what a power loss may leave at some moment. [CrashTest] tests storage code
// alone: the code must recover from every such state, at every step of its work, and from crashes during
// recovery.
//
// # Faults and checks
//
// These put an [Effect] on the volume that can be undone and counts what it changed:
//
//   - [Volume.FailSync]: syncs fail, in each of the ways of [FailMode];
//   - [Volume.FailWritesAs]: writes fail, are cut short, or are answered and never
//     reach their place on the device ([WriteMode]); [Volume.FailReads];
//   - [Volume.Damage]: bits flip, sectors are zero or cannot be read, files lose
//     their end;
//   - [Volume.Full], FullInodes and ReadOnly;
//   - [Volume.Slow], Jitter and Stall.
//
// [Volume.Wipe] and [Disks.Swap] are about whole disks. [Volume.OnOp] calls a hook
// before and after each operation, which may crash the node there.
// [Volume.Durable] shows what would survive, [Volume.Indeterminate] and
// [Volume.Injected] what faults have done.
//
// # Trace
//
// Each operation leaves a record disk/<kind> with file, offset, length, a digest of the bytes (of
// the first 4 KiB for a read), and its outcome when that is not success; a sync shows how many
// pending operations it covered. A power loss leaves a disk/fate for each pending operation and a
// disk/crash with the sums. Operations of an incarnation that has crashed leave inert.
// disk/corrupt, disk/wipe and disk/swap record changes to data at rest.
//
// # Limits
//
// Permissions are shown and not enforced, locks are advisory. Permissions and times outlive a power loss
// without a sync; reads do not change the time of access. Files end at 512 GiB. A hole in a file costs no
// memory, but counts as used space. The content of a file is held twice, in the cache and on the device,
// and pending writes a third time: a program that never syncs uses memory for each operation. Syncs of
// directories cannot drop names. If a failed sync drops pages, it drops all of them. Writes on the device
// never overtake a sync. A misdirected write stays within its file, and counts as an ordinary write in
// [Volume.CrashStates].
package simdisk
