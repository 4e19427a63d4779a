// The C library as the driver sees it. On a node these functions ask Go, and elsewhere they call the real
// function. imports.go lists them.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include "call.h"

#define OUR(name) faultline_sqlite_##name

// Files. On amd64 and arm64, the C library has the kernel's structs, and a variadic argument is passed like any other.

int *OUR(__errno_location)(void) { return running ? &running->call->error : &errno; }

static long set_errno(long result) {
	if (result >= 0) return result;
	running->call->error = -result;
	return -1;
}

#define SYSCALL(name, ...) set_errno(ASK(SYSTEM_CALL, SYS_##name, __VA_ARGS__))

int OUR(open)(const char *path, int flags, int mode) {
	if (!running) return open(path, flags, mode);
	if ((flags & O_TMPFILE) == O_TMPFILE) return set_errno(-EOPNOTSUPP); // SQLite then creates a file and removes it
	if (!strcmp(path, "/dev/urandom")) ASK(DRAW_RANDOM, 0);
	return SYSCALL(openat, AT_FDCWD, (long)path, flags, mode);
}

int OUR(close)(int fd) { return running ? SYSCALL(close, fd) : close(fd); }
int OUR(fsync)(int fd) { return running ? SYSCALL(fsync, fd) : fsync(fd); }
int OUR(fdatasync)(int fd) { return running ? SYSCALL(fdatasync, fd) : fdatasync(fd); }
int OUR(ftruncate)(int fd, off_t size) { return running ? SYSCALL(ftruncate, fd, size) : ftruncate(fd, size); }
int OUR(fstat)(int fd, struct stat *st) { return running ? SYSCALL(fstat, fd, (long)st) : fstat(fd, st); }
int OUR(fchmod)(int fd, mode_t mode) { return running ? SYSCALL(fchmod, fd, mode) : fchmod(fd, mode); }
int OUR(fchown)(int fd, uid_t u, gid_t g) { return running ? SYSCALL(fchown, fd, u, g) : fchown(fd, u, g); }
int OUR(fcntl)(int fd, int op, long arg) { return running ? SYSCALL(fcntl, fd, op, arg) : fcntl(fd, op, arg); }
off_t OUR(lseek)(int fd, off_t to, int from) { return running ? SYSCALL(lseek, fd, to, from) : lseek(fd, to, from); }
ssize_t OUR(read)(int fd, void *p, size_t n) { return running ? SYSCALL(read, fd, (long)p, n) : read(fd, p, n); }
ssize_t OUR(write)(int fd, void *p, size_t n) { return running ? SYSCALL(write, fd, (long)p, n) : write(fd, p, n); }

ssize_t OUR(pread)(int fd, void *p, size_t n, off_t at) {
	return running ? SYSCALL(pread64, fd, (long)p, n, at) : pread(fd, p, n, at);
}

ssize_t OUR(pwrite)(int fd, void *p, size_t n, off_t at) {
	return running ? SYSCALL(pwrite64, fd, (long)p, n, at) : pwrite(fd, p, n, at);
}

int OUR(posix_fallocate)(int fd, off_t at, off_t n) {
	return running ? -ASK(SYSTEM_CALL, SYS_fallocate, fd, 0, at, n) : posix_fallocate(fd, at, n);
}

int OUR(access)(const char *path, int mode) {
	return running ? SYSCALL(faccessat, AT_FDCWD, (long)path, mode) : access(path, mode);
}

int OUR(stat)(const char *path, struct stat *st) {
	return running ? SYSCALL(newfstatat, AT_FDCWD, (long)path, (long)st) : stat(path, st);
}

int OUR(lstat)(const char *path, struct stat *st) {
	return running ? SYSCALL(newfstatat, AT_FDCWD, (long)path, (long)st, AT_SYMLINK_NOFOLLOW) : lstat(path, st);
}

ssize_t OUR(readlink)(const char *path, char *to, size_t n) {
	return running ? SYSCALL(readlinkat, AT_FDCWD, (long)path, (long)to, n) : readlink(path, to, n);
}

int OUR(mkdir)(const char *path, mode_t mode) {
	return running ? SYSCALL(mkdirat, AT_FDCWD, (long)path, mode) : mkdir(path, mode);
}

int OUR(unlink)(const char *path) { return running ? SYSCALL(unlinkat, AT_FDCWD, (long)path) : unlink(path); }
int OUR(rmdir)(const char *path) { return running ? SYSCALL(unlinkat, AT_FDCWD, (long)path, AT_REMOVEDIR) : rmdir(path); }

int OUR(utimes)(const char *path, const struct timeval t[2]) {
	if (!running) return utimes(path, t);
	if (!t) return SYSCALL(utimensat, AT_FDCWD, (long)path);
	struct timespec times[2] = {{t[0].tv_sec, t[0].tv_usec * 1000}, {t[1].tv_sec, t[1].tv_usec * 1000}};
	return SYSCALL(utimensat, AT_FDCWD, (long)path, (long)times);
}

char *OUR(getcwd)(char *to, size_t n) {
	if (!running) return getcwd(to, n);
	return SYSCALL(getcwd, (long)to, n) < 0 ? NULL : to;
}

void *OUR(mmap)(void *at, size_t n, int access, int flags, int fd, off_t offset) {
	if (!running) return mmap(at, n, access, flags, fd, offset);
	return (void *)SYSCALL(mmap, (long)at, n, access, flags, fd, offset);
}

void *OUR(mremap)(void *at, size_t old, size_t n, int flags) {
	return running ? (void *)SYSCALL(mremap, (long)at, old, n, flags) : mremap(at, old, n, flags);
}

int OUR(munmap)(void *at, size_t n) { return running ? SYSCALL(munmap, (long)at, n) : munmap(at, n); }

// Memory.

static struct heap *lock_heap(void) {
	if (running) return &running->process->heap;
	pthread_mutex_lock(&real_lock);
	return &real_process.heap;
}

static void unlock_heap(void) {
	if (!running) pthread_mutex_unlock(&real_lock);
}

void *OUR(malloc)(size_t size) {
	void *p = heap_allocate(lock_heap(), size);
	unlock_heap();
	return p;
}

// free leaves the memory of another heap to the end of its process.
void OUR(free)(void *p) {
	struct heap *h = lock_heap();
	if (heap_contains(h, p)) heap_free(h, p);
	unlock_heap();
}

size_t OUR(malloc_usable_size)(void *p) { return p ? block_of(p)->size : 0; }

void *OUR(calloc)(size_t count, size_t size) {
	void *p = __builtin_mul_overflow(count, size, &size) ? NULL : OUR(malloc)(size);
	return p ? memset(p, 0, size) : NULL;
}

void *OUR(realloc)(void *old, size_t size) {
	if (!old) return OUR(malloc)(size);
	if (size <= block_of(old)->size) return old;
	void *p = OUR(malloc)(size);
	if (!p) return NULL;
	memcpy(p, old, block_of(old)->size);
	OUR(free)(old);
	return p;
}

// The process.

pid_t OUR(getpid)(void) { return running ? SYSCALL(getpid, 0) : getpid(); }
uid_t OUR(geteuid)(void) { return running ? SYSCALL(geteuid, 0) : geteuid(); }
long OUR(sysconf)(int name) { return running && name == _SC_PAGESIZE ? 4096 : sysconf(name); }

// SQLite only looks up directories, so an empty value is as good as none.
char *OUR(getenv)(const char *name) {
	if (!running) return getenv(name);
	char value[PATH_MAX];
	long length = ASK(LOOK_UP_ENV, (long)name, strlen(name), (long)value, sizeof value);
	char *kept = length ? OUR(calloc)(length + 1, 1) : NULL;
	return kept ? memcpy(kept, value, length) : NULL;
}

// A shared library would call the real C library, and all processes would share its variables.
void *OUR(dlopen)(const char *path, int flags) {
	if (!running) return dlopen(path, flags);
	ASK(LOAD_EXTENSION, (long)path, strlen(path));
	return NULL;
}

char *OUR(dlerror)(void) {
	if (!running) return dlerror();
	return "not simulated: a loaded SQLite extension; use a build tag of the driver, or functions in Go";
}

// Time.

int OUR(gettimeofday)(struct timeval *t, void *zone) {
	if (!running) return gettimeofday(t, zone);
	long microseconds = ASK(READ_CLOCK, 0);
	*t = (struct timeval){microseconds / 1000000, microseconds % 1000000};
	return 0;
}

time_t OUR(time)(time_t *to) {
	struct timeval t;
	OUR(gettimeofday)(&t, NULL);
	if (to) *to = t.tv_sec;
	return t.tv_sec;
}

struct tm *OUR(localtime_r)(const time_t *t, struct tm *to) {
	if (!running) return localtime_r(t, to);
	time_t local = *t + ASK(ZONE_OFFSET, *t);
	return gmtime_r(&local, to);
}

struct tm *OUR(localtime)(const time_t *t) {
	static struct tm result; // SQLite copies it before its next request
	return running ? OUR(localtime_r)(t, &result) : localtime(t);
}

int OUR(nanosleep)(const struct timespec *t, struct timespec *left) {
	return running ? SYSCALL(nanosleep, (long)t) : nanosleep(t, left);
}

int OUR(usleep)(useconds_t microseconds) {
	struct timespec t = {microseconds / 1000000, microseconds % 1000000 * 1000};
	return OUR(nanosleep)(&t, NULL);
}

// Threads. On a node, a mutex belongs to a goroutine. It is always recursive, which SQLite allows.

union mutex {
	pthread_mutex_t real; // its static initializer is all zeros
	struct {
		long goroutine;
		int depth, has_waiters;
	};
};

int OUR(pthread_mutex_init)(union mutex *m, const pthread_mutexattr_t *attributes) {
	if (!running) return pthread_mutex_init(&m->real, attributes);
	memset(m, 0, sizeof *m);
	return 0;
}

int OUR(pthread_mutex_destroy)(union mutex *m) { return running ? 0 : pthread_mutex_destroy(&m->real); }

int OUR(pthread_mutex_trylock)(union mutex *m) {
	if (!running) return pthread_mutex_trylock(&m->real);
	if (m->depth && m->goroutine != running->goroutine) return EBUSY;
	m->goroutine = running->goroutine;
	m->depth++;
	running->locks++;
	return 0;
}

int OUR(pthread_mutex_lock)(union mutex *m) {
	if (!running) return pthread_mutex_lock(&m->real);
	while (OUR(pthread_mutex_trylock)(m)) {
		m->has_waiters = 1;
		ASK(WAIT_FOR_MUTEX, (long)m);
	}
	return 0;
}

int OUR(pthread_mutex_unlock)(union mutex *m) {
	if (!running) return pthread_mutex_unlock(&m->real);
	if (--m->depth == 0 && m->has_waiters) {
		m->has_waiters = 0;
		ASK(WAKE_WAITERS, (long)m);
	}
	return 0;
}

// SQLite starts threads only if the user asks for them. It sorts without them if it gets none.
int OUR(pthread_create)(pthread_t *id, const pthread_attr_t *attributes, void *(*main)(void *), void *arg) {
	if (!running) return pthread_create(id, attributes, main, arg);
	ASK(START_THREAD, 0);
	return EAGAIN;
}

// Functions that are not in the C library.

extern void crosscall2(void (*fn)(void *), void *frame, int size, size_t context);

// cgo calls Go through crosscall2.
void OUR(crosscall2)(void (*fn)(void *), void *frame, int size, size_t context) {
	if (running) {
		ASK(CALL_GO, (long)fn, (long)frame);
	} else if (in_real_process) {
		leave_real_process(); // the function can wait for a node, or panic
		crosscall2(fn, frame, size, context);
		enter_real_process();
	} else { // on a thread that C code has started
		crosscall2(fn, frame, size, context);
	}
}

extern int sqlite3_open_v2(const char *name, void **db, int flags, const char *vfs);
extern void sqlite3_progress_handler(void *db, int instructions, int (*handler)(void *), void *arg) __attribute__((weak));

#define PROGRESS_INSTRUCTIONS 10000

static int report_progress(void *unused) { return ASK(COMPUTED, PROGRESS_INSTRUCTIONS); }

// A connection on a node reports its progress, so that time passes and other goroutines run during a long statement.
int OUR(sqlite3_open_v2)(const char *name, void **db, int flags, const char *vfs) {
	int error = sqlite3_open_v2(name, db, flags, vfs);
	if (running && !error && sqlite3_progress_handler) {
		sqlite3_progress_handler(*db, PROGRESS_INSTRUCTIONS, report_progress, NULL);
	}
	return error;
}

extern void *sqlite3_backup_init(void *to, const char *to_name, void *from, const char *from_name) __attribute__((weak));

// This function takes a second connection, which owner_of_call does not see.
void *OUR(sqlite3_backup_init)(void *to, const char *to_name, void *from, const char *from_name) {
	struct process *caller = running ? running->process : &real_process;
	if (owner_of(caller, from) == caller) return sqlite3_backup_init(to, to_name, from, from_name);
	if (running) ASK(BELONGS_TO_OTHER, 0); // does not return
	native->request = BELONGS_TO_OTHER;
	return NULL;
}
