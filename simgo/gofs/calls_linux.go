//go:build amd64 || arm64

package gofs

import (
	"syscall"

	"github.com/hmdsefi/faultline/simgo/internal/linux"
)

// row returns the row of the table for calls about files. In a run without this package, the real
// machine answers them.
func row(names string, level linux.Level, f func(call) (int, syscall.Errno), note ...string) linux.Syscall {
	return linux.Row(names, level, func(c *linux.Call) (int, syscall.Errno) {
		if c.Files == nil {
			return c.Real()
		}
		return f(callOf(c))
	}, note...)
}

type arguments = [6]uintptr

// older returns the row for an old call, which is a newer one with other arguments.
func older(name string, newer linux.Syscall, convert func(a arguments) arguments) linux.Syscall {
	return linux.Row(name, newer.Level, func(c *linux.Call) (int, syscall.Errno) {
		if c.Files == nil {
			return c.Real()
		}
		c.Args = convert(c.Args)
		return newer.Run(c)
	}, newer.Note)
}

func init() {
	const cwd, create = ^uintptr(99), syscall.O_CREAT | syscall.O_WRONLY | syscall.O_TRUNC
	var (
		open    = row("openat", linux.Partial, call.open, "No O_TMPFILE. O_DIRECT checks the offset and length, not the address.")
		stat    = row("newfstatat", linux.Full, call.stat)
		access  = row("faccessat faccessat2", linux.Full, call.access)
		mkdir   = row("mkdirat", linux.Full, call.mkdir)
		mknod   = row("mknodat", linux.Partial, call.mknod, "No devices.")
		unlink  = row("unlinkat", linux.Full, call.unlink)
		rename  = row("renameat", linux.Full, call.rename)
		link    = row("linkat", linux.Full, call.link)
		symlink = row("symlinkat", linux.Full, call.symlink)
		target  = row("readlinkat", linux.Full, call.readlink)
		chmod   = row("fchmodat fchmodat2", linux.Full, call.chmod)
		chown   = row("fchownat", linux.Full, call.chown)
		watch   = row("inotify_init1", linux.Full, call.inotifyInit)
	)
	inCwd := func(a arguments) arguments { return arguments{cwd, a[0], a[1], a[2]} }
	two := func(a arguments) arguments { return arguments{cwd, a[0], cwd, a[1]} }
	linux.Register(
		open, older("open", open, inCwd), older("creat", open, func(a arguments) arguments { return arguments{cwd, a[0], create, a[1]} }),
		stat, older("stat", stat, func(a arguments) arguments { return arguments{cwd, a[0], a[1]} }),
		older("lstat", stat, func(a arguments) arguments { return arguments{cwd, a[0], a[1], atNoFollow} }),
		access, older("access", access, inCwd),
		mkdir, older("mkdir", mkdir, inCwd),
		mknod, older("mknod", mknod, inCwd),
		unlink, older("unlink", unlink, func(a arguments) arguments { return arguments{cwd, a[0]} }),
		older("rmdir", unlink, func(a arguments) arguments { return arguments{cwd, a[0], atRemoveDir} }),
		rename, older("rename", rename, two),
		row("renameat2", linux.Partial, call.rename, "Of the flags, only RENAME_NOREPLACE."),
		link, older("link", link, two),
		symlink, older("symlink", symlink, func(a arguments) arguments { return arguments{a[0], cwd, a[1]} }),
		target, older("readlink", target, inCwd),
		chmod, older("chmod", chmod, inCwd),
		chown, older("chown", chown, inCwd),
		older("lchown", chown, func(a arguments) arguments { return arguments{cwd, a[0], a[1], a[2], atNoFollow} }),
		row("utimensat", linux.Full, call.setTimes),
		row("utimes", linux.Full, call.setOldTimes),
		row("truncate", linux.Full, call.truncate),
		row("statfs fstatfs", linux.Full, call.statFS),
		row("chdir", linux.Full, call.chdir),
		row("fchdir", linux.Full, call.chdirFile),
		row("getcwd", linux.Full, call.getcwd),
		row("umask", linux.Full, call.setUmask),

		row("pread64 preadv", linux.Full, call.readAt),
		row("pwrite64 pwritev", linux.Full, call.writeAt),
		row("lseek", linux.Partial, call.seek, "SEEK_HOLE finds only the end of the file."),
		row("fsync fdatasync", linux.Full, call.sync),
		row("sync syncfs", linux.Full, call.syncAll),
		row("ftruncate", linux.Full, call.truncateFile),
		row("fallocate", linux.Partial, call.allocate, "A punched hole is zeroed and frees no space. No collapse or insert."),
		row("getdents64", linux.Full, call.list),
		row("flock", linux.Full, call.flock),
		row("fchmod", linux.Full, call.chmodFile),
		row("fchown", linux.Full, call.chownFile),
		row("fadvise64 readahead sync_file_range", linux.NoEffect, call.advise),

		watch, older("inotify_init", watch, func(arguments) arguments { return arguments{} }),
		row("inotify_add_watch", linux.Full, call.addWatch),
		row("inotify_rm_watch", linux.Full, call.removeWatch),

		row("mmap", linux.Partial, call.mmap, "Mapped memory takes no time, and no disk fault hits it before it is synced."),
		row("munmap", linux.Full, call.munmap),
		row("mremap", linux.Full, call.mremap),
		row("msync", linux.Full, call.msync),
		row("mprotect", linux.Full, call.mprotect),
		row("madvise", linux.Full, call.madvise),
		row("mincore", linux.Partial, call.mincore, "Every mapped page is resident."),
		row("mlock mlock2 munlock mlockall munlockall", linux.NoEffect, func(call) (int, syscall.Errno) { return 0, 0 }),

		row("getxattr lgetxattr fgetxattr listxattr llistxattr flistxattr setxattr lsetxattr fsetxattr removexattr lremovexattr fremovexattr",
			linux.Refused, call.refuseAttributes, withoutAttributes),
	)
}

const withoutAttributes = "use what the program does on a file system without them"

func (c call) refuseAttributes() (int, syscall.Errno) {
	return 0, c.Refuse(syscall.EOPNOTSUPP, "extended attributes", withoutAttributes)
}
