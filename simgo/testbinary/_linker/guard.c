// The linker adds this file to every test binary with C code. Its functions take the place of the C
// library's, for shared libraries too. On a node they refuse to write files, use sockets and start
// processes. Everywhere else they call the real function.
//
// Each function takes seven integers, which fits every prototype on amd64 and arm64. So the headers
// that declare these functions must not be included.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <sys/syscall.h>

// state is simC in the simulated runtime.
extern struct {
	void (*enter)(void *pc);
	void *refused;
	char call[256];
} state __asm__("runtime.simC");

// caller is the Go function of a node that this thread works for, or 0.
static __thread void *caller;

static void enter(void *pc) { caller = pc; }

__attribute__((constructor)) static void install(void) { state.enter = enter; }

static int refuse(const char *name, long path) {
	if (!state.refused) {
		__builtin_snprintf(state.call, sizeof state.call, path ? "%s(\"%s\")" : "%s", name, (char *)path);
		__atomic_store_n(&state.refused, caller, __ATOMIC_RELEASE);
	}
	return errno = EPERM;
}

static int is_null_device(long path) { return path && !__builtin_strcmp((char *)path, "/dev/null"); }

// The bits are O_WRONLY, O_RDWR, O_CREAT and O_TRUNC.
static int writes(long path, long flags) { return flags & 01103 && !is_null_device(path); }

static int mode_writes(long path, long mode) { return __builtin_strpbrk((char *)mode, "wa+") && !is_null_device(path); }

// is_file reports whether a descriptor is neither a standard stream nor the null device.
static int is_file(int fd) {
	extern long readlink(const char *, char *, unsigned long);
	char link[32], to[16] = "";
	__builtin_snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
	return fd > 2 && (readlink(link, to, sizeof to - 1) < 0 || !is_null_device((long)to));
}

static int call_writes(long number, long a, long b, long c) {
	switch (number) {
#ifdef SYS_open
	case SYS_open:
		return writes(a, b);
#endif
	case SYS_openat:
		return writes(b, c);
	case SYS_write: case SYS_pwrite64: case SYS_writev:
		return is_file(a);
	}
	return number == SYS_socket || number == SYS_unlinkat || number == SYS_mkdirat || number == SYS_renameat2;
}

#define GUARD(name, refused, path, failure) \
	__attribute__((weak)) long guard_##name(long, long, long, long, long, long, long) __asm__(#name); \
	long guard_##name(long a, long b, long c, long d, long e, long f, long g) { \
		static long (*real)(long, ...); \
		if (caller && (refused)) return refuse(#name, path), failure; \
		if (!real && !(real = dlsym(RTLD_NEXT, #name))) return errno = ENOSYS, failure; \
		return real(a, b, c, d, e, f, g); \
	}
#define GUARD64(name, refused, path, failure) GUARD(name, refused, path, failure) GUARD(name##64, refused, path, failure)
#define REFUSE(name, path) GUARD(name, 1, path, -1)

GUARD64(open, writes(a, b), a, -1) GUARD(__open_2, writes(a, b), a, -1) GUARD(__open64_2, writes(a, b), a, -1)
GUARD64(openat, writes(b, c), b, -1) GUARD(__openat_2, writes(b, c), b, -1) GUARD(__openat64_2, writes(b, c), b, -1)
GUARD64(fopen, mode_writes(a, b), a, 0) GUARD64(freopen, mode_writes(a, b), a, 0) GUARD(fdopen, is_file(a) && mode_writes(0, b), 0, 0)
GUARD64(creat, 1, a, -1) GUARD64(tmpfile, 1, 0, 0) GUARD(mkdtemp, 1, a, 0) GUARD(shm_open, writes(a, b), a, -1)
GUARD64(mkstemp, 1, a, -1) GUARD64(mkostemp, 1, a, -1) GUARD64(mkstemps, 1, a, -1) GUARD64(mkostemps, 1, a, -1)

REFUSE(mkdir, a) REFUSE(mkdirat, b) REFUSE(mkfifo, a) REFUSE(mknod, a) REFUSE(rmdir, a) REFUSE(remove, a)
REFUSE(unlink, a) REFUSE(unlinkat, b) REFUSE(rename, a) REFUSE(renameat, b) REFUSE(renameat2, b)
REFUSE(link, b) REFUSE(linkat, d) REFUSE(symlink, b) REFUSE(symlinkat, c) GUARD64(truncate, 1, a, -1)
REFUSE(chmod, a) REFUSE(fchmod, 0) REFUSE(fchmodat, b) REFUSE(chown, a) REFUSE(fchown, 0) REFUSE(fchownat, b)
REFUSE(utime, a) REFUSE(utimes, a) REFUSE(utimensat, b) REFUSE(setxattr, a)

// A descriptor from Go is the node's. To the real system its number means another file.
GUARD(write, is_file(a), 0, -1) GUARD(writev, is_file(a), 0, -1) GUARD64(pwrite, is_file(a), 0, -1) GUARD64(pwritev, is_file(a), 0, -1)
GUARD64(ftruncate, 1, 0, -1) GUARD64(fallocate, 1, 0, -1) GUARD(fsync, is_file(a), 0, -1) GUARD(fdatasync, is_file(a), 0, -1)

REFUSE(socket, 0) REFUSE(bind, 0) REFUSE(connect, 0) REFUSE(send, 0) REFUSE(sendto, 0) REFUSE(sendmsg, 0)
REFUSE(getaddrinfo, a) GUARD(gethostbyname, 1, a, 0)
REFUSE(fork, 0) REFUSE(system, a) REFUSE(posix_spawn, b) REFUSE(posix_spawnp, b) GUARD(popen, 1, a, 0)
GUARD(syscall, call_writes(a, b, c, d), 0, -1)

// A thread that C code starts works for the same caller.
struct thread {
	void *(*main)(void *), *arg, *caller;
};

static void *start_thread(void *p) {
	struct thread t = *(struct thread *)p;
	__builtin_free(p);
	caller = t.caller;
	return t.main(t.arg);
}

__attribute__((weak)) int pthread_create(void *id, void *attributes, void *(*main)(void *), void *arg) {
	int (*real)(void *, void *, void *(*)(void *), void *) = dlsym(RTLD_NEXT, "pthread_create");
	if (!caller) return real(id, attributes, main, arg);
	struct thread *t = __builtin_malloc(sizeof *t);
	if (!t) return EAGAIN;
	*t = (struct thread){main, arg, caller};
	int err = real(id, attributes, start_thread, t);
	if (err) __builtin_free(t);
	return err;
}
