// The test's process restores the data directory before each fork. The forked server must not
// notice that its files are new.
#include "gate.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <sys/mman.h>
#include <sys/stat.h>

static struct open_file {
	struct open_file *next;
	int fd, flags;
	off_t offset;
	char path[]; // It is empty for a temporary file without a name.
} *open_files;

// list_open_files notes the open files of a process that becomes a snapshot.
void list_open_files(void) {
	open_files = NULL;
	DIR *dir = opendir("/proc/self/fd");
	if (!dir) die("/proc/self/fd");
	for (struct dirent *entry; (entry = readdir(dir));) {
		int fd = atoi(entry->d_name);
		struct stat info;
		if (fd <= STDERR_FILENO || fstat(fd, &info) || !S_ISREG(info.st_mode)) continue;
		char path[PATH_MAX];
		ssize_t length = info.st_nlink ? readlinkat(dirfd(dir), entry->d_name, path, sizeof path) : 0;
		if (length < 0) die("readlinkat");
		struct open_file *f = allocate(sizeof *f + length + 1);
		*f = (struct open_file){open_files, fd, fcntl(fd, F_GETFL), lseek(fd, 0, SEEK_CUR)};
		memcpy(f->path, path, length);
		open_files = f;
	}
	closedir(dir);
}

// reopen_files points the descriptors of a forked server at the restored files.
void reopen_files(void) {
	for (struct open_file *f = open_files; f; f = f->next) {
		if (f->path[0]) {
			int fd = REAL(open)(f->path, f->flags);
			if (fd < 0 || dup2(fd, f->fd) < 0) die(f->path);
			close(fd);
		}
		lseek(f->fd, f->offset, SEEK_SET);
	}
}

// A snapshot must hold no locks on the files that its forks use.
int fcntl(int fd, int command, ...) {
	va_list list;
	va_start(list, command);
	void *argument = va_arg(list, void *);
	va_end(list);
	return command == F_SETLK || command == F_SETLKW ? 0 : REAL(fcntl)(fd, command, argument);
}

int fcntl64(int fd, int command, ...) __attribute__((alias("fcntl")));

// A shared mapping would keep an old file. MariaDB tries to map its redo log, and can do without.
void *mmap64(void *address, size_t length, int protection, int flags, int fd, off64_t offset) {
	if (fd >= 0 && flags & MAP_SHARED && protection & PROT_WRITE) return errno = ENODEV, MAP_FAILED;
	return mmap(address, length, protection, flags, fd, offset);
}

// The files do not outlive the test.
int fsync(int fd) { return 0; }
int fdatasync(int fd) { return 0; }

// Directories are read in sorted order, because MariaDB lists tables in the order of their files.

static struct listing {
	struct listing *next;
	DIR *dir;
	struct dirent64 **entries;
	int count, position;
} *listings;

static struct listing **link_to_listing(DIR *dir) {
	struct listing **link = &listings;
	while (*link && (*link)->dir != dir) link = &(*link)->next;
	return link;
}

struct dirent64 *readdir64(DIR *dir) {
	struct listing **link = link_to_listing(dir), *l = *link;
	if (!l) {
		l = *link = allocate(sizeof *l);
		l->dir = dir;
		l->count = scandirat64(dirfd(dir), ".", &l->entries, NULL, alphasort64);
	}
	return l->position < l->count ? l->entries[l->position++] : NULL;
}

int closedir(DIR *dir) {
	struct listing **link = link_to_listing(dir), *l = *link;
	if (l) {
		*link = l->next;
		for (int i = 0; i < l->count; i++) free(l->entries[i]);
		free(l->entries);
		free(l);
	}
	return REAL(closedir)(dir);
}
