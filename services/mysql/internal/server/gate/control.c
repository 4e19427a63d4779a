// The scheduler starts the server, and then serves the requests of the test's process. No thread of
// the server runs between two requests. The process exits when its control socket is closed.
#include "gate.h"

#include <sys/socket.h>
#include <sys/wait.h>

// The server inherits these descriptors.
enum { LIBRARY = 3, CONTROL };

// ../control_linux.go has the same types and constants, and documents them.
struct request {
	int64_t kind, session, wall_time, elapsed, value, input_length;
};
struct response {
	int64_t state, timeout, woken_count, output_length, refusal;
};
enum { OPEN, TURN, SEED, FREEZE };
enum { IS_INTERNAL = 1, IS_AT_END = 2, IS_ABORTED = 4 };

void die(const char *what) {
	fprintf(stderr, "[ERROR] faultline's gate: %s (last error: %m)\n", what);
	_exit(1);
}

void *allocate(size_t size) {
	void *p = calloc(1, size);
	if (!p) die("out of memory");
	return p;
}

// extend adds room to the end of a buffer, and returns that room.
static char *extend(struct buffer *b, size_t length) {
	b->length += length;
	if (b->length > b->capacity) {
		b->capacity = 2 * b->length;
		if (!(b->bytes = realloc(b->bytes, b->capacity))) die("out of memory");
	}
	return b->bytes + b->length - length;
}

void append(struct buffer *b, const void *bytes, size_t length) {
	if (length) memcpy(extend(b, length), bytes, length);
}

static void receive(void *bytes, size_t length) {
	for (size_t done = 0; done < length;) {
		ssize_t n = read(CONTROL, (char *)bytes + done, length - done);
		if (n > 0) done += n;
		else if (n == 0 || errno != EINTR) _exit(0);
	}
}

// respond sends a response, the IDs of the woken sessions, and the output.
static void respond(struct response r, const char *output) {
	static struct buffer message;
	message.length = 0;
	extend(&message, sizeof r);
	for (struct session *s = sessions; s; s = s->next) {
		if (!s->is_woken) continue;
		s->is_woken = false;
		append(&message, &s->id, sizeof s->id);
		r.woken_count++;
	}
	append(&message, output, r.output_length);
	memcpy(message.bytes, &r, sizeof r);
	for (size_t done = 0; done < message.length;) {
		ssize_t n = write(CONTROL, message.bytes + done, message.length - done);
		if (n >= 0) done += n;
		else if (errno != EINTR) _exit(0);
	}
}

// refuse ends the server, because a session has reached a feature, a path or a peer that it must not use.
void refuse(enum refusal_kind kind, const char *name) {
	respond((struct response){.refusal = kind, .output_length = strlen(name)}, name);
	_exit(0);
}

static enum state state_of(struct session *s) {
	if (s->thread) return s->thread->state;
	return s->is_closed ? EXITED : STALLED;
}

static bool waits_in_statement(struct session *s) {
	enum state state = state_of(s);
	return state == ROW_LOCK || state == OTHER_LOCK || state == SLEEPING;
}

// fire_timeouts wakes the threads that may end the statement of a waiting session, if they are due.
static bool fire_timeouts(struct session *s) {
	bool has_fired = fire_timer(s->thread);
	for (struct thread *t = threads; t; t = t->next) {
		if (!t->keeps_time || t->deadline > monotonic_time) continue;
		time_out(t);
		has_fired = true;
	}
	return has_fired;
}

// A stalled session gets this much background time in a turn. If that does not help, the session
// waits for a latch of another session or for the clock, and it tries again after the interval.
#define STALL_LIMIT (5 * SECOND)
#define STALL_INTERVAL (10 * MILLISECOND)

// run_session runs a session until it waits for something that only the simulation can supply.
static void run_session(struct session *s) {
	struct thread *t = s->thread;
	if (t && t->is_waiting && (t->state == COMMITTING || t->deadline <= monotonic_time)) time_out(t);
	int64_t limit = background_time + STALL_LIMIT;
	for (bool can_go_on = true; can_go_on;) {
		run_threads(s);
		if (waits_in_statement(s)) can_go_on = fire_timeouts(s);
		else can_go_on = state_of(s) == STALLED && advance_background(s, limit);
	}
	s->is_woken = false;
}

static int64_t earlier(int64_t a, int64_t b) { return a < b ? a : b; }

// timeout_of returns how long a session can do without a turn, unless it is woken.
static int64_t timeout_of(struct session *s) {
	if (state_of(s) == STALLED) return STALL_INTERVAL;
	int64_t deadline = s->thread ? s->thread->deadline : NEVER;
	if (waits_in_statement(s)) {
		deadline = earlier(deadline, timer_deadline(s->thread));
		for (struct thread *t = threads; t; t = t->next) {
			if (t->keeps_time) deadline = earlier(deadline, t->deadline);
		}
	}
	return deadline == NEVER ? NEVER : deadline - monotonic_time;
}

static void serve_turn(const struct request *r) {
	struct session *s = r->kind == OPEN ? open_session(r->session) : sessions;
	while (s->id != r->session) s = s->next;
	receive(extend(&s->input, r->input_length), r->input_length);
	s->is_internal = r->value & IS_INTERNAL;
	s->is_aborted = r->value & IS_ABORTED;
	if (r->value & IS_AT_END) s->is_at_end = true;
	if (r->input_length || s->is_at_end) wake(s, 1);
	if (s->is_internal) internal_lead += SECOND;
	run_session(s);
	respond((struct response){state_of(s), timeout_of(s), .output_length = s->output.length}, s->output.bytes);
	s->output.length = 0;
	if (state_of(s) == EXITED) free_session(s);
}

static int receive_descriptor(void) {
	_Alignas(struct cmsghdr) char rights[CMSG_SPACE(sizeof(int))];
	char byte;
	struct msghdr message = {
		.msg_iov = &(struct iovec){&byte, 1},
		.msg_iovlen = 1,
		.msg_control = rights,
		.msg_controllen = sizeof rights,
	};
	if (TEMP_FAILURE_RETRY(recvmsg(CONTROL, &message, 0)) <= 0) _exit(0);
	if (!CMSG_FIRSTHDR(&message)) die("no descriptor has arrived");
	int fd;
	memcpy(&fd, CMSG_DATA(CMSG_FIRSTHDR(&message)), sizeof fd);
	return fd;
}

// freeze makes the process a snapshot, which forks for each control socket that it receives.
// The function returns in those forks.
static void freeze(void) {
	list_open_files();
	respond((struct response){0}, NULL);
	for (;;) {
		int control = receive_descriptor();
		while (waitpid(-1, NULL, WNOHANG) > 0) continue;
		// After the fork of the C library, new threads would reuse the stacks of the donors.
		long child = syscall(SYS_clone, SIGCHLD, 0, 0, 0, 0);
		if (child < 0) die("fork");
		if (child == 0) dup2(control, CONTROL);
		close(control);
		if (child == 0) break;
	}
	reopen_files();
}

// step_startup lets the clocks follow background time up to the next timeout before a limit.
static bool step_startup(int64_t limit) {
	int64_t before = background_time;
	if (!advance_background(NULL, limit)) return false;
	wall_time += background_time - before;
	monotonic_time += background_time - before;
	run_threads(NULL);
	return true;
}

static void start_server(void) {
	run_threads(NULL);
	while (!acceptor) {
		if (!step_startup(600 * SECOND)) die("the server does not begin to accept connections");
	}
	// The background threads finish the work of the start now, and not in every fork.
	for (int64_t limit = background_time + STALL_LIMIT; step_startup(limit);) continue;
	hook_server();
}

static void serve(void) {
	start_server();
	for (;;) {
		struct request r;
		receive(&r, sizeof r);
		wall_time = r.wall_time;
		monotonic_time += r.elapsed;
		switch (r.kind) {
		case SEED:
			random_state = r.value;
			seed_server();
			respond((struct response){0}, NULL);
			break;
		case FREEZE:
			freeze();
			break;
		default:
			serve_turn(&r);
		}
	}
}

__attribute__((constructor)) static void load(void) {
	confine_server();
	close(LIBRARY);
	prepare_server();
	start_scheduler(serve);
}
