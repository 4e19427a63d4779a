// This program is confined like a server. It makes each kind of call to the peer in its arguments, and
// prints lines as calls.c does. libc is a mock here, so no call leaves the process, whatever the gate decides.
#undef _FORTIFY_SOURCE
#define _GNU_SOURCE
#include <sys/wait.h>

static _Noreturn void allow(void);
#define REAL(f) (allow(), (typeof(f) *)0)

#include "../gate/confine.h"

static void refuse_peer(const char *address) {
	dprintf(STDOUT_FILENO, "%s\n", address);
	_exit(0);
}

static void allow(void) { refuse_peer(""); }
static void refuse_write(const char *path) { _exit(1); }
static void refuse_program(const char *command) { _exit(1); }

#define TRY(call) \
	dprintf(STDOUT_FILENO, "%s\t", #call); \
	if (fork() == 0) { \
		(void)!(call); \
		_exit(1); \
	} \
	wait(NULL)

static void try_address(void *address, socklen_t length) {
	struct msghdr message = {.msg_name = address, .msg_namelen = length};
	TRY(connect(-1, (struct sockaddr *)address, length));
	TRY(sendto(-1, "", 0, 0, (struct sockaddr *)address, length));
	TRY(sendmsg(-1, &message, 0));
}

int main(int count, char **arguments) {
	confine();
	char *kind = arguments[1], *peer = arguments[2];
	if (strcmp(kind, "name") == 0) {
		struct addrinfo *found;
		TRY(getaddrinfo(peer, NULL, NULL, &found));
		TRY(gethostbyname(peer));
		TRY(gethostbyname2(peer, AF_INET));
	} else if (strcmp(kind, "ipv4") == 0) {
		struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7)};
		inet_pton(AF_INET, peer, &address.sin_addr);
		try_address(&address, sizeof address);
	} else if (strcmp(kind, "ipv6") == 0) {
		struct sockaddr_in6 address = {.sin6_family = AF_INET6, .sin6_port = htons(7)};
		inet_pton(AF_INET6, peer, &address.sin6_addr);
		try_address(&address, sizeof address);
	} else if (strcmp(kind, "unix") == 0) {
		struct sockaddr_un address = {.sun_family = AF_UNIX};
		snprintf(address.sun_path, sizeof address.sun_path, "%s", peer);
		if (peer[0] == '@') address.sun_path[0] = '\0';
		try_address(&address, offsetof(struct sockaddr_un, sun_path) + strlen(peer));
	}
}
