// Package gofs simulates package os for the programs of simgo. The files that they open, lock, sync
// and map into memory are on their node's simulated disk. [Install] it once for each run.
//
// # How
//
// Package os runs unchanged down to the system calls, and those are answered here, for Linux, from
// package simdisk. golang.org/x/sys/unix and libraries with a libc of their own, such as SQLite
// without cgo, arrive at the same place. Errors match a real system's: a syscall.Errno within an
// *fs.PathError.
//
// A file that is mapped into memory is copied into an anonymous in-memory file, which is then
// mapped. So mappings agree with each other and with writes, a large mapping of a small file costs
// little, and memory that a program changes belongs to the page cache. It outlives a kill, and a
// power loss keeps or loses each sector that no msync or fsync has covered.
//
// # What programs find
//
// Each node has a disk of its own, with /etc, /root, /run, /tmp, /var and /dev/shm on it. The
// working directory is /. Devices, /etc/hosts and the common files of /proc are generated. A few
// files of the real machine can be read: time zones, certificates, MIME types, names of users and
// services. The seed orders what an unsorted read of a directory returns.
//
// Nothing is ever written to the real machine. What is not simulated fails with an error that names
// it and says what to do instead, and [FS.Refused] also says where it was used.
// docs/reference/syscalls.md lists every system call.
//
// # Power losses
//
// Most released programs rely on what the file systems of most machines do: a sync of a
// file keeps its name too, and a power loss leaves the changes of directories in their
// order. So the disks of programs have a journal, see [simdisk.Ordered] and
// [simdisk.Volume.SetJournaled]. [FS.SetCrashProfile] chooses something stricter for a node:
//
//	simdisk.Torn       names and writes are lost independently, and writes torn
//	simdisk.Posix      everything that POSIX leaves open: holes, stale bytes, lost sizes
//	simdisk.Adversary  one step away from losing or keeping everything
//
// A program that survives these works on every file system. They most often find a directory that
// was not synced after a file was made or renamed in it.
//
// # Limits
//
// Linux on amd64 and arm64. Permissions are shown and not enforced. Reading a mapping takes no
// time, and no fault of the disk hits it.
package gofs
