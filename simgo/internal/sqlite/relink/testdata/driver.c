// This stands for the driver.

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int in_data = 100, in_bss;

int count(void *frame) { return ++in_data + ++in_bss; }

static __thread int _sqlite3_stepping;

// is_stepping is what a thread finds that has ended a step which another thread had begun.
int is_stepping(void *frame) { return --_sqlite3_stepping > 0; }

int sync_file(void *frame) { return fsync(1234) ? errno : 0; }

// grow reports whether blocks of all sizes keep their contents. It leaves the last block in its frame.
int grow(void *frame) {
	char *p = NULL;
	for (size_t size = 1, old = 0; size < 20 << 20; old = size, size += size / 7 + 1) {
		p = realloc(p, size);
		char *volatile other = memset(malloc(size), 0xff, size);
		free(other);
		for (size_t i = 0; i < old; i += old / 64 + 1) {
			if (p[i] != 1 || p[old - 1] != 1) return 0;
		}
		memset(p, 1, size);
	}
	*(char **)frame = p;
	return 1;
}

int sqlite3_open_v2(const char *name, void **db, int flags, const char *vfs) { return 0; }
