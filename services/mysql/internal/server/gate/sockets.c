// The server listens on a Unix socket, but accepts only the sessions that the test's process opens.
// Their bytes are in buffers, so a write never blocks and a fork shares no connection.
#include "gate.h"

#include <net/if.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

struct session *sessions;
struct thread *acceptor; // It is NULL until the server is ready for connections.

static int listener = -1;
static struct session *unaccepted;

struct session *open_session(int64_t id) {
	struct session *s = allocate(sizeof *s);
	*s = (struct session){.next = sessions, .id = id, .fd = -1};
	wake(&listener, 1);
	return sessions = unaccepted = s;
}

void free_session(struct session *s) {
	struct session **link = &sessions;
	while (*link != s) link = &(*link)->next;
	*link = s->next;
	free(s->input.bytes);
	free(s->output.bytes);
	free(s);
}

static struct session *session_at(int fd) {
	struct session *s = fd < 0 ? NULL : sessions;
	while (s && s->fd != fd) s = s->next;
	return s;
}

static size_t unread(struct session *s) { return s->input.length - s->consumed; }
static bool is_readable(struct session *s) { return unread(s) > 0 || s->is_at_end; }

int listen(int fd, int backlog) {
	listener = fd;
	return 0;
}

int accept4(int fd, __SOCKADDR_ARG address, socklen_t *length, int flags) {
	struct session *s = unaccepted;
	if (!s) return errno = EAGAIN, -1;
	unaccepted = NULL;
	if ((s->fd = socket(AF_UNIX, SOCK_STREAM | flags, 0)) < 0) die("socket");
	if (length) getsockname(s->fd, address, length);
	return s->fd;
}

int accept(int fd, __SOCKADDR_ARG address, socklen_t *length) { return accept4(fd, address, length, 0); }

ssize_t send(int fd, const void *bytes, size_t length, int flags) {
	struct session *s = session_at(fd);
	if (!s) return REAL(send)(fd, bytes, length, flags);
	if (!s->thread && current != acceptor) { // The thread of a session begins with the greeting.
		s->thread = current;
		current->session = s;
	}
	append(&s->output, bytes, length);
	return length;
}

ssize_t recv(int fd, void *bytes, size_t length, int flags) {
	struct session *s = session_at(fd);
	if (!s) return REAL(recv)(fd, bytes, length, flags);
	int64_t timeout = s->read_timeout;
	s->read_timeout = 0;
	if (!is_readable(s)) {
		if (!timeout) return errno = EAGAIN, -1; // The server polls next.
		s->has_timed_out = !wait_on(s, s->is_internal ? NEVER : timeout, READING);
		if (s->has_timed_out) return errno = EAGAIN, -1;
	}
	if (length > unread(s)) length = unread(s);
	if (length) memcpy(bytes, s->input.bytes + s->consumed, length);
	if (!(flags & MSG_PEEK)) s->consumed += length;
	if (!unread(s)) s->consumed = s->input.length = 0;
	return length;
}

// poll_session leaves the wait to the read that follows. In MySQL, KILL spins until its target has
// left poll, and a spinning coroutine would never let the target run.
static int poll_session(struct session *s, struct pollfd *p, int64_t timeout) {
	if (!(p->events & POLLOUT) && !is_readable(s)) {
		s->read_timeout = s->has_timed_out ? 0 : timeout;
		s->has_timed_out = false;
		if (!s->read_timeout) return 0;
	}
	p->revents = p->events & (POLLIN | POLLOUT);
	return 1;
}

static int poll_for(struct pollfd *list, nfds_t count, int64_t timeout) {
	for (nfds_t i = 0; i < count; i++) list[i].revents = 0;
	for (struct pollfd *p = list; p < list + count; p++) {
		struct session *s = session_at(p->fd);
		if (s) return poll_session(s, p, timeout);
		if (p->fd < 0 || p->fd != listener) continue;
		acceptor = current;
		while (!unaccepted) wait_on(&listener, NEVER, STALLED);
		p->revents = POLLIN;
		return 1;
	}
	if (timeout) wait_on(NULL, timeout, STALLED); // Nothing outside the simulation becomes ready.
	return 0;
}

int poll(struct pollfd *list, nfds_t count, int millis) {
	return poll_for(list, count, millis < 0 ? NEVER : millis * MILLISECOND);
}

int __poll_chk(struct pollfd *list, nfds_t count, int millis, size_t size) { return poll(list, count, millis); }

int ppoll(struct pollfd *list, nfds_t count, const struct timespec *timeout, const sigset_t *mask) {
	return poll_for(list, count, nanoseconds(timeout));
}

int shutdown(int fd, int how) {
	struct session *s = session_at(fd);
	if (!s) return REAL(shutdown)(fd, how);
	s->is_at_end = true;
	wake(s, 1);
	return 0;
}

int close(int fd) {
	struct session *s = session_at(fd);
	if (s) {
		shutdown(fd, SHUT_RDWR);
		s->fd = -1;
		s->is_closed = true;
	}
	return REAL(close)(fd);
}

int ioctl(int fd, unsigned long request, ...) {
	va_list list;
	va_start(list, request);
	void *argument = va_arg(list, void *);
	va_end(list);
	struct session *s = session_at(fd);
	if (s && request == FIONREAD) {
		*(int *)argument = unread(s);
		return 0;
	}
	if (request == SIOCGIFHWADDR) { // The address is a part of each UUID.
		uint64_t address = draw();
		memcpy(((struct ifreq *)argument)->ifr_hwaddr.sa_data, &address, IFHWADDRLEN);
		return 0;
	}
	return REAL(ioctl)(fd, request, argument);
}
