// This program is confined like a server. It makes each kind of call on the path in its argument, each
// in a process of its own. It prints one line for a call: its text, a tab, and what was refused.
#undef _FORTIFY_SOURCE
#define _GNU_SOURCE
#include <dlfcn.h>
#include <sys/wait.h>

#define REAL(f) ((typeof(f) *)dlsym(RTLD_NEXT, #f))

#include "../gate/confine.h"

static void refuse_write(const char *path) {
	dprintf(STDOUT_FILENO, "%s\n", path);
	_exit(0);
}

static void refuse_program(const char *command) { refuse_write(command); }
static void refuse_peer(const char *address) { refuse_write(address); }

#define TRY(call) \
	dprintf(STDOUT_FILENO, "%s\t", #call); \
	if (fork() == 0) { \
		(void)!(call); \
		refuse_write(""); \
	} \
	wait(NULL)

int main(int count, char **arguments) {
	confine();
	char *kind = arguments[1], *path = arguments[2];
	int dir = open(".", O_RDONLY), fd = open(path, O_RDONLY);
	if (fd < 0) fd = dir;
	if (chdir("data")) return 1; // The calls that end with "at" must not depend on this.
	char relative[PATH_MAX];
	snprintf(relative, sizeof relative, "%s%s", path[0] == '/' ? "" : "../", path);

	if (strcmp(kind, "read") == 0) {
		TRY(open(relative, O_RDONLY));
		TRY(fopen(relative, "r"));
	} else if (strcmp(kind, "open") == 0) {
		TRY(open(relative, O_WRONLY));
		TRY(open(relative, O_RDONLY | O_TRUNC));
		TRY(open64(relative, O_RDONLY | O_CREAT, 0600));
		TRY(openat(dir, path, O_RDWR));
		TRY(openat64(dir, path, O_RDWR));
		TRY(creat(relative, 0600));
		TRY(fopen(relative, "a"));
		TRY(fopen64(relative, "r+"));
		TRY(freopen(relative, "w", stderr));
	} else if (strcmp(kind, "change") == 0) {
		TRY(truncate(relative, 0));
		TRY(truncate64(relative, 0));
		TRY(chmod(relative, 0700));
		TRY(fchmod(fd, 0700));
		TRY(fchmodat(dir, path, 0700, 0));
		TRY(chown(relative, -1, -1));
		TRY(utime(relative, NULL));
		TRY(utimensat(dir, path, NULL, 0));
	} else if (strcmp(kind, "entry") == 0) {
		TRY(mkdir(relative, 0700));
		TRY(mkdirat(dir, path, 0700));
		TRY(mkstemp(relative));
		TRY(symlink("new", relative));
		TRY(link(relative, "new"));
		TRY(link("new", relative));
		TRY(rename(relative, "new"));
		TRY(renameat(dir, "data/new", dir, path));
		TRY(rmdir(relative));
		TRY(unlink(relative));
		TRY(unlinkat(dir, path, 0));
		TRY(remove(relative));
	} else if (strcmp(kind, "program") == 0) {
		TRY(system(path));
		TRY(popen(path, "r"));
		TRY(execlp(path, path, NULL));
		TRY(posix_spawnp(NULL, path, NULL, NULL, arguments + 2, NULL));
	}
}
