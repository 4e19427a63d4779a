// A private server may change files only in its own directory, which is the working directory in
// which it starts. It may start no program, because that program could write anywhere. It may connect
// only to the sockets in its directory, and it may look up no name.
//
// This file is a part of each gate. It replaces the functions of libc that create, write, rename,
// link or remove a path, or change its mode, owner or times. It also replaces those that take the
// name or the address of a peer. It catches mistakes, and is no sandbox: an extension in C can make
// its own system calls.
//
// The gate defines REAL and these functions. It also decides what fork does.
static _Noreturn void refuse_write(const char *path);
static _Noreturn void refuse_program(const char *command);
static _Noreturn void refuse_peer(const char *address);

#include <arpa/inet.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <netdb.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>
#include <utime.h>

static char own_directory[PATH_MAX];

// confine must be called before the main function of the server.
static void confine(void) {
	if (getcwd(own_directory, sizeof own_directory)) return;
	perror("faultline's gate: getcwd");
	_exit(2);
}

// Paths

static bool read_link(const char *path, char target[PATH_MAX]) {
	ssize_t length = readlink(path, target, PATH_MAX - 1);
	if (length > 0) target[length] = '\0';
	return length > 0;
}

// path_of finds the path of a descriptor, which may be AT_FDCWD.
static bool path_of(int fd, char path[PATH_MAX]) {
	if (fd == AT_FDCWD) return getcwd(path, PATH_MAX);
	char link[32];
	snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
	return read_link(link, path);
}

static void remove_last_name(char *path) {
	char *slash = strrchr(path, '/');
	if (slash) *slash = '\0';
}

// A call acts on the file to which a symbolic link leads, or on the directory's entry for that link.
enum subject { TARGET, ENTRY };

// resolve finds the absolute path that a call acts on, without links and dots. Unlike realpath, it
// accepts a path that does not exist. An empty path stands for the descriptor itself.
static bool resolve(int dir, const char *path, enum subject subject, char resolved[PATH_MAX]) {
	enum { MAX_LINKS = 40 }; // Linux follows no more.
	char pending[PATH_MAX], target[PATH_MAX];
	if (strlen(path) >= sizeof pending) return false;
	strcpy(pending, path);
	resolved[0] = '\0';
	if (path[0] != '/' && !path_of(dir, resolved)) return false;
	if (strcmp(resolved, "/") == 0) resolved[0] = '\0';

	int links = 0;
	for (char *name, *rest = pending; (name = strsep(&rest, "/"));) {
		if (!name[0] || strcmp(name, ".") == 0) continue;
		if (strcmp(name, "..") == 0) {
			remove_last_name(resolved);
			continue;
		}
		if (strlen(resolved) + 1 + strlen(name) >= PATH_MAX) return false;
		strcat(strcat(resolved, "/"), name);
		if ((!rest && subject == ENTRY) || !read_link(resolved, target)) continue;

		// The target of the link takes the place of its name.
		if (++links > MAX_LINKS || (rest && strlen(target) + 1 + strlen(rest) >= PATH_MAX)) return false;
		if (rest) strcat(strcat(target, "/"), rest);
		remove_last_name(resolved);
		if (target[0] == '/') resolved[0] = '\0';
		rest = strcpy(pending, target);
	}
	if (!resolved[0]) strcpy(resolved, "/");
	return true;
}

static bool is_within(const char *resolved, const char *directory) {
	size_t length = strlen(directory);
	return strncmp(resolved, directory, length) == 0 && (resolved[length] == '/' || !resolved[length]);
}

// Checks

// is_outside reports whether a call would act outside the server's directory, and finds that path.
static bool is_outside(int dir, const char *path, enum subject subject, char resolved[PATH_MAX]) {
	int old_errno = errno;
	if (!path) path = "";
	if (!resolve(dir, path, subject, resolved)) refuse_write(path);
	errno = old_errno;
	return !is_within(resolved, own_directory);
}

static void check_at(int dir, const char *path, enum subject subject) {
	char resolved[PATH_MAX];
	if (is_outside(dir, path, subject, resolved)) refuse_write(resolved);
}

static void check(const char *path, enum subject subject) { check_at(AT_FDCWD, path, subject); }
static void check_descriptor(int fd) { check_at(fd, "", TARGET); }
static enum subject subject_of(int flags) { return flags & AT_SYMLINK_NOFOLLOW ? ENTRY : TARGET; }

// may_open checks a call that opens a file. For the kernel's own files it only sets errno, because
// a server tries them by itself and can do without. MariaDB asks for events of memory pressure there.
static bool may_open(int dir, const char *path, int flags) {
	char resolved[PATH_MAX];
	bool writes = flags & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC);
	if (!writes || !is_outside(dir, path, TARGET, resolved) || strcmp(resolved, "/dev/null") == 0) return true;
	if (!is_within(resolved, "/sys") && !is_within(resolved, "/proc")) refuse_write(resolved);
	errno = EACCES;
	return false;
}

static bool may_open_stream(int dir, const char *path, const char *mode) {
	return may_open(dir, path, mode[0] == 'r' && !strchr(mode, '+') ? O_RDONLY : O_WRONLY);
}

// Opening a file

// MODE_AFTER is the optional last argument of open.
#define MODE_AFTER(flags) ({ \
	va_list list; \
	va_start(list, flags); \
	mode_t mode = (flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(list, mode_t) : 0; \
	va_end(list); \
	mode; \
})

// In glibc, each of these functions has a second name that ends with 64.
#define DEFINE_FILE_FUNCTIONS(suffix) \
	int open##suffix(const char *path, int flags, ...) { \
		if (!may_open(AT_FDCWD, path, flags)) return -1; \
		return REAL(open##suffix)(path, flags, MODE_AFTER(flags)); \
	} \
	int openat##suffix(int dir, const char *path, int flags, ...) { \
		if (!may_open(dir, path, flags)) return -1; \
		return REAL(openat##suffix)(dir, path, flags, MODE_AFTER(flags)); \
	} \
	int creat##suffix(const char *path, mode_t mode) { \
		if (!may_open(AT_FDCWD, path, O_CREAT)) return -1; \
		return REAL(creat##suffix)(path, mode); \
	} \
	FILE *fopen##suffix(const char *path, const char *mode) { \
		if (!may_open_stream(AT_FDCWD, path, mode)) return NULL; \
		return REAL(fopen##suffix)(path, mode); \
	} \
	FILE *freopen##suffix(const char *path, const char *mode, FILE *stream) { \
		if (!may_open_stream(path ? AT_FDCWD : fileno(stream), path, mode)) return NULL; \
		return REAL(freopen##suffix)(path, mode, stream); \
	} \
	int truncate##suffix(const char *path, off##suffix##_t length) { \
		check(path, TARGET); \
		return REAL(truncate##suffix)(path, length); \
	} \
	int mkstemp##suffix(char *pattern) { \
		check(pattern, ENTRY); \
		return REAL(mkstemp##suffix)(pattern); \
	} \
	int mkostemp##suffix(char *pattern, int flags) { \
		check(pattern, ENTRY); \
		return REAL(mkostemp##suffix)(pattern, flags); \
	} \
	int mkstemps##suffix(char *pattern, int kept) { \
		check(pattern, ENTRY); \
		return REAL(mkstemps##suffix)(pattern, kept); \
	} \
	int mkostemps##suffix(char *pattern, int kept, int flags) { \
		check(pattern, ENTRY); \
		return REAL(mkostemps##suffix)(pattern, kept, flags); \
	}

DEFINE_FILE_FUNCTIONS()

#if defined(__GLIBC__) && !defined(__USE_FILE_OFFSET64)
DEFINE_FILE_FUNCTIONS(64)

// A server that was built with _FORTIFY_SOURCE calls open by these names.
int __open_2(const char *path, int flags) { return open(path, flags, 0); }
int __open64_2(const char *path, int flags) { return open64(path, flags, 0); }
int __openat_2(int dir, const char *path, int flags) { return openat(dir, path, flags, 0); }
int __openat64_2(int dir, const char *path, int flags) { return openat64(dir, path, flags, 0); }
#endif

// CHECKED defines a function that makes its checks, and then calls the function of libc.
#define CHECKED(name, parameters, arguments, ...) \
	int name parameters { \
		__VA_ARGS__; \
		return REAL(name) arguments; \
	}

// Creating an entry. A symbolic link may lead anywhere, because each write through it is checked.

CHECKED(mkdir, (const char *path, mode_t mode), (path, mode), check(path, ENTRY))
CHECKED(mkdirat, (int dir, const char *path, mode_t mode), (dir, path, mode), check_at(dir, path, ENTRY))
CHECKED(mkfifo, (const char *path, mode_t mode), (path, mode), check(path, ENTRY))
CHECKED(mkfifoat, (int dir, const char *path, mode_t mode), (dir, path, mode), check_at(dir, path, ENTRY))
CHECKED(mknod, (const char *path, mode_t mode, dev_t device), (path, mode, device), check(path, ENTRY))
CHECKED(mknodat, (int dir, const char *path, mode_t mode, dev_t device), (dir, path, mode, device),
	check_at(dir, path, ENTRY))
CHECKED(symlink, (const char *target, const char *path), (target, path), check(path, ENTRY))
CHECKED(symlinkat, (const char *target, int dir, const char *path), (target, dir, path), check_at(dir, path, ENTRY))

char *mkdtemp(char *pattern) {
	check(pattern, ENTRY);
	return REAL(mkdtemp)(pattern);
}

#ifdef __GLIBC__
#define ADDRESS __CONST_SOCKADDR_ARG
#define PLAIN(address) address.__sockaddr__
#else
#define ADDRESS const struct sockaddr *
#define PLAIN(address) address
#endif

// socket_file finds the path of a Unix socket. An abstract socket has no file.
static bool socket_file(const struct sockaddr *address, socklen_t length, char path[PATH_MAX]) {
	size_t offset = offsetof(struct sockaddr_un, sun_path);
	if (length <= offset || length > sizeof(struct sockaddr_un) || address->sa_family != AF_UNIX) return false;
	snprintf(path, PATH_MAX, "%.*s", (int)(length - offset), (const char *)address + offset);
	return path[0];
}

int bind(int fd, ADDRESS address, socklen_t length) {
	char path[PATH_MAX];
	if (socket_file(PLAIN(address), length, path)) check(path, ENTRY);
	return REAL(bind)(fd, address, length);
}

// Moving or removing an entry. A hard link would make a file outside look like the server's own.

CHECKED(link, (const char *from, const char *to), (from, to), check(from, ENTRY), check(to, ENTRY))
CHECKED(linkat, (int from_dir, const char *from, int to_dir, const char *to, int flags),
	(from_dir, from, to_dir, to, flags),
	check_at(from_dir, from, flags & AT_SYMLINK_FOLLOW ? TARGET : ENTRY), check_at(to_dir, to, ENTRY))
CHECKED(rename, (const char *from, const char *to), (from, to), check(from, ENTRY), check(to, ENTRY))
CHECKED(renameat, (int from_dir, const char *from, int to_dir, const char *to), (from_dir, from, to_dir, to),
	check_at(from_dir, from, ENTRY), check_at(to_dir, to, ENTRY))
CHECKED(renameat2, (int from_dir, const char *from, int to_dir, const char *to, unsigned flags),
	(from_dir, from, to_dir, to, flags), check_at(from_dir, from, ENTRY), check_at(to_dir, to, ENTRY))
CHECKED(unlink, (const char *path), (path), check(path, ENTRY))
CHECKED(unlinkat, (int dir, const char *path, int flags), (dir, path, flags), check_at(dir, path, ENTRY))
CHECKED(rmdir, (const char *path), (path), check(path, ENTRY))
CHECKED(remove, (const char *path), (path), check(path, ENTRY))

// Changing the mode, the owner or the times. That also works through a descriptor that is open only for reading.

CHECKED(chmod, (const char *path, mode_t mode), (path, mode), check(path, TARGET))
CHECKED(lchmod, (const char *path, mode_t mode), (path, mode), check(path, ENTRY))
CHECKED(fchmod, (int fd, mode_t mode), (fd, mode), check_descriptor(fd))
CHECKED(fchmodat, (int dir, const char *path, mode_t mode, int flags), (dir, path, mode, flags),
	check_at(dir, path, subject_of(flags)))
CHECKED(chown, (const char *path, uid_t user, gid_t group), (path, user, group), check(path, TARGET))
CHECKED(lchown, (const char *path, uid_t user, gid_t group), (path, user, group), check(path, ENTRY))
CHECKED(fchown, (int fd, uid_t user, gid_t group), (fd, user, group), check_descriptor(fd))
CHECKED(fchownat, (int dir, const char *path, uid_t user, gid_t group, int flags), (dir, path, user, group, flags),
	check_at(dir, path, subject_of(flags)))
CHECKED(utime, (const char *path, const struct utimbuf *times), (path, times), check(path, TARGET))
CHECKED(utimes, (const char *path, const struct timeval times[2]), (path, times), check(path, TARGET))
CHECKED(lutimes, (const char *path, const struct timeval times[2]), (path, times), check(path, ENTRY))
CHECKED(futimes, (int fd, const struct timeval times[2]), (fd, times), check_descriptor(fd))
CHECKED(futimens, (int fd, const struct timespec times[2]), (fd, times), check_descriptor(fd))
CHECKED(utimensat, (int dir, const char *path, const struct timespec times[2], int flags), (dir, path, times, flags),
	check_at(dir, path, subject_of(flags)))

// Reaching a peer

// describe_peer writes an address that is no file, such as 10.0.0.1:5432.
static void describe_peer(const struct sockaddr *address, socklen_t length, char text[PATH_MAX]) {
	char host[INET6_ADDRSTRLEN];
	size_t abstract_name = offsetof(struct sockaddr_un, sun_path) + 1;
	if (address->sa_family == AF_INET) {
		const struct sockaddr_in *ip = (const void *)address;
		snprintf(text, PATH_MAX, "%s:%d", inet_ntop(AF_INET, &ip->sin_addr, host, sizeof host), ntohs(ip->sin_port));
	} else if (address->sa_family == AF_INET6) {
		const struct sockaddr_in6 *ip = (const void *)address;
		snprintf(text, PATH_MAX, "[%s]:%d", inet_ntop(AF_INET6, &ip->sin6_addr, host, sizeof host), ntohs(ip->sin6_port));
	} else if (address->sa_family == AF_UNIX && length > abstract_name) {
		snprintf(text, PATH_MAX, "@%.*s", (int)(length - abstract_name), (const char *)address + abstract_name);
	} else {
		snprintf(text, PATH_MAX, "an address of family %d", address->sa_family);
	}
}

// is_own_address reports whether a socket has an address itself. PostgreSQL 14 collects its statistics
// through a UDP socket that is connected to itself.
static bool is_own_address(int fd, const struct sockaddr *address, socklen_t length) {
	struct sockaddr_storage own;
	socklen_t own_length = sizeof own;
	return getsockname(fd, (struct sockaddr *)&own, &own_length) == 0 && own_length == length && memcmp(&own, address, length) == 0;
}

// looks_up_users reports whether some code is a module with which libc finds users and groups.
static bool looks_up_users(void *code) {
	Dl_info library;
	return dladdr(code, &library) && strstr(library.dli_fname, "/libnss_");
}

// may_reach checks a call that names a peer. For a daemon that knows the machine's users it only sets
// errno, because libc asks that daemon by itself and can do without.
static bool may_reach(int fd, const struct sockaddr *address, socklen_t length, void *caller) {
	char path[PATH_MAX], peer[PATH_MAX];
	if (!address || length < sizeof address->sa_family || address->sa_family == AF_UNSPEC) return true;
	if (socket_file(address, length, path)) {
		if (!is_outside(AT_FDCWD, path, TARGET, peer)) return true;
	} else {
		if (is_own_address(fd, address, length)) return true;
		describe_peer(address, length, peer);
	}
	if (!looks_up_users(caller)) refuse_peer(peer);
	errno = ENETUNREACH;
	return false;
}

int connect(int fd, ADDRESS address, socklen_t length) {
	if (!may_reach(fd, PLAIN(address), length, __builtin_return_address(0))) return -1;
	return REAL(connect)(fd, address, length);
}

ssize_t sendto(int fd, const void *bytes, size_t size, int flags, ADDRESS address, socklen_t length) {
	if (!may_reach(fd, PLAIN(address), length, __builtin_return_address(0))) return -1;
	return REAL(sendto)(fd, bytes, size, flags, address, length);
}

ssize_t sendmsg(int fd, const struct msghdr *message, int flags) {
	if (!may_reach(fd, message->msg_name, message->msg_namelen, __builtin_return_address(0))) return -1;
	return REAL(sendmsg)(fd, message, flags);
}

// numeric returns a host in a form that needs no resolver, and refuses any other name.
static const char *numeric(const char *host) {
	struct in6_addr parsed;
	if (!host || inet_pton(AF_INET, host, &parsed) == 1 || inet_pton(AF_INET6, host, &parsed) == 1) return host;
	if (strcmp(host, "localhost") == 0) return "127.0.0.1";
	refuse_peer(host);
}

int getaddrinfo(const char *host, const char *service, const struct addrinfo *hints, struct addrinfo **found) {
	bool only_parses = hints && hints->ai_flags & AI_NUMERICHOST;
	if (!only_parses) host = numeric(host);
	return REAL(getaddrinfo)(host, service, hints, found);
}

struct hostent *gethostbyname(const char *host) { return gethostbyname2(host, AF_INET); }

struct hostent *gethostbyname2(const char *host, int family) {
	host = numeric(host);
	return REAL(gethostbyname2)(host, family);
}

CHECKED(gethostbyname_r,
	(const char *host, struct hostent *entry, char *buffer, size_t size, struct hostent **found, int *error),
	(host, entry, buffer, size, found, error), host = numeric(host))

// Starting a program

int system(const char *command) { refuse_program(command ? command : "sh"); }
FILE *popen(const char *command, const char *mode) { refuse_program(command); }
int execl(const char *path, const char *argument, ...) { refuse_program(path); }
int execle(const char *path, const char *argument, ...) { refuse_program(path); }
int execlp(const char *path, const char *argument, ...) { refuse_program(path); }
int execv(const char *path, char *const arguments[]) { refuse_program(path); }
int execvp(const char *path, char *const arguments[]) { refuse_program(path); }
int execve(const char *path, char *const arguments[], char *const environment[]) { refuse_program(path); }
int execvpe(const char *path, char *const arguments[], char *const environment[]) { refuse_program(path); }
pid_t vfork(void) { return fork(); }

int posix_spawn(pid_t *pid, const char *path, const posix_spawn_file_actions_t *actions,
	const posix_spawnattr_t *attributes, char *const arguments[], char *const environment[]) {
	refuse_program(path);
}

int posix_spawnp(pid_t *pid, const char *path, const posix_spawn_file_actions_t *actions,
	const posix_spawnattr_t *attributes, char *const arguments[], char *const environment[]) {
	refuse_program(path);
}
