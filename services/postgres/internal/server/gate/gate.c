// The gate is preloaded into an unmodified PostgreSQL server and puts its backends in lock-step
// with the simulation.
//
// A client attaches its backend by passing a socket and a pipe with its first bytes. From then on the
// backend runs only during a turn that arrives on that pipe, and takes its clocks, timers and
// random bytes from the turn. It ends the turn wherever it would wait, before each statement, and
// before each commit.
//
// The gate needs no PostgreSQL headers. It interposes functions of libc and looks up a few symbols
// of the server by name. backend_linux.go has the other end of the protocol.
#undef _FORTIFY_SOURCE // It would define some of the replaced functions.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <malloc.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "symbols.h"

#define SECOND 1000000000LL
#define NEVER INT64_MAX
#define POSTGRES_EPOCH (946684800 * SECOND) // January 1, 2000

// The kinds of frames that a backend sends. The first six end its turn.
enum {
	ATTACHED = 'A',
	WAITING = 'W',       // value: the deadline; detail: PostgreSQL's wait event
	STARTING = 'S',      // a statement has its snapshot; value: the deadline
	BETWEEN = 'E',       // a query of a function or a script has run; value: the deadline
	COMMITTING = 'P',    // a transaction that has written is about to commit; value: the deadline
	BARRIER = 'B',       // the backend waits until all processes have handled its signals
	COMMITTED = 'C',     // that transaction has committed
	DATA = 'D',          // value: the number of bytes for the client that follow
	INNER = 'Q',         // value: the number of bytes that follow; they are the query of a function that has run
	SIGNALED = 'K',      // value: the process; detail: the signal
	KEEPALIVE = 'T',     // the session's TCP settings follow, because they have changed
};

// Where a backend pauses, besides commits. backend_linux.go explains them.
enum { BEFORE_QUERIES, AFTER_INNER_QUERIES, AFTER_QUERIES };

static struct { int64_t wall, monotonic, signal, hold, pauses, seed, ticks; } turn;
static int gate = -1, turns = -1, client = -1;
static bool simulated; // clocks and random bytes are not the machine's
static bool signaled;  // other processes have got signals since the last barrier
static int64_t alarm_at = NEVER;
static uint64_t random_state;

// Symbols of the server.
static uint32_t **wait_event;
static volatile sig_atomic_t *interrupt_pending;
static void (*process_interrupts)(void);
static uint32_t (*transaction_id)(void);
static void (*start_executor)(void *, int);
static void (*run_executor)(void *, int, uint64_t, bool);
static bool (*in_foreign_key_check)(void);
static const char **client_query;
static const char *(*wait_event_name)(uint32_t);
static int *tcp_settings[4];

// Process IDs

// The children of the postmaster are numbered in the order of their creation, so that SQL sees the
// same process IDs in every run. The numbers are above those of Linux.
#define FIRST_PID 5000000
#define MAX_PIDS (1 << 20)
static pid_t *real_pids; // by number; shared among all processes
static pid_t own_pid;
static int children;       // how many the postmaster has started
static _Atomic int living; // how many of them it has not yet waited for

#define LAUNCHER 4 // the descriptor of a socket; launcher_linux.go has its other end

#include "outside.h"
#include "rewind.h"

// use_huge_pages lets the heap of a new process grow into huge pages. That saves half of a backend's page faults.
static void use_huge_pages(void) {
#ifdef __GLIBC__
	enum { HUGE_PAGE = 2 << 20 };
	mallopt(M_MMAP_THRESHOLD, 8 * HUGE_PAGE);
	mallopt(M_TRIM_THRESHOLD, 8 * HUGE_PAGE);
	static char *volatile padding;
	if (!(padding = malloc(3 * HUGE_PAGE))) return;
	size_t size = HUGE_PAGE - (uintptr_t)padding % HUGE_PAGE;
	madvise(padding + size, 2 * HUGE_PAGE, MADV_HUGEPAGE);
	padding = realloc(padding, size); // The next allocations begin where the padding ends.
#endif
}

pid_t fork(void) {
	if (own_pid) refuse_fork();
	if (!real_pids) real_pids = map(NULL, MAX_PIDS * sizeof(pid_t), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (real_pids == MAP_FAILED) return -1;
	int number = children++ % MAX_PIDS;
	pid_t pid = REAL(fork)();
	if (pid > 0) living++;
	if (pid == 0) {
		if (background) close(LAUNCHER);
		real_pids[number] = syscall(SYS_getpid);
		own_pid = FIRST_PID + number;
		use_huge_pages();
	}
	return pid;
}

pid_t getpid(void) { return own_pid ? own_pid : syscall(SYS_getpid); }

// Starting a server

// Loading the server's libraries is a third of its start. So the process that the test starts never gets to main. It
// forks a server for each zero byte that it reads, and sends the server's process ID, first at its start and then at its end.
__attribute__((constructor)) static void launch(void) {
	confine();
	if (!getenv("GATE_LAUNCHER")) return;
	unsetenv("GATE_LAUNCHER");
	look_up_all();
	wait_event = SYMBOL("my_wait_event_info");
	wait_event_name = SYMBOL("pgstat_get_wait_event");
	for (char request; read(LAUNCHER, &request, 1) == 1;) {
		if (request) continue; // it was for a server that has ended
		pid_t server = REAL(fork)();
		if (server == 0) {
			if (getenv("GATE_REWIND")) allow_rewinding();
			if (!background) close(LAUNCHER);
			return;
		}
		if (server < 0) break;
		if (sendto(LAUNCHER, &server, sizeof server, MSG_NOSIGNAL, NULL, 0) < 0) syscall(SYS_kill, server, SIGQUIT);
		REAL(waitpid)(server, NULL, 0);
		sendto(LAUNCHER, &server, sizeof server, MSG_NOSIGNAL, NULL, 0);
	}
	_exit(0);
}

// Turns

// leave ends a session whose run is over. An orderly exit lets the server go on.
static void leave(void) {
	close(gate);
	gate = -1;
	((void (*)(int))SYMBOL("proc_exit"))(0);
}

// The frames of a turn are sent together, because each write wakes up the simulation.
static char frames[16384];
static size_t frames_size;

static void block_signals(sigset_t *old) {
	sigset_t all;
	sigfillset(&all);
	sigdelset(&all, SIGQUIT);
	sigprocmask(SIG_BLOCK, &all, old);
}

static void send_frames(void) {
	for (size_t sent = 0; sent < frames_size;) {
		ssize_t n = write(gate, frames + sent, frames_size - sent);
		if (n < 0 && errno != EINTR) _exit(2);
		if (n > 0) sent += n;
	}
	frames_size = 0;
}

static void add_to_frames(const char *data, size_t size) {
	while (size > 0) {
		if (frames_size == sizeof frames) send_frames();
		size_t room = sizeof frames - frames_size, n = size < room ? size : room;
		memcpy(frames + frames_size, data, n);
		frames_size += n, data += n, size -= n;
	}
}

static void say(int64_t kind, int64_t value, int64_t detail, const void *data, size_t size) {
	int64_t head[3] = {kind, value, detail};
	add_to_frames((const char *)head, sizeof head);
	add_to_frames(data, size);
}

// report_tcp_settings sends the values that the server has parsed, from whatever source.
static void report_tcp_settings(void) {
	static int32_t reported[4] = {-1};
	int32_t current[4];
	for (int i = 0; i < 4; i++) current[i] = *tcp_settings[i];
	if (memcmp(current, reported, sizeof current) == 0) return;
	memcpy(reported, current, sizeof current);
	say(KEEPALIVE, 0, 0, current, sizeof current);
}

// yield ends the turn and waits for the next one. Signal handlers run only during a turn.
static void yield(int64_t kind, int64_t value, int64_t detail) {
	sigset_t old;
	block_signals(&old);
	if (kind != ATTACHED) report_tcp_settings();
	say(kind, value, detail, NULL, 0);
	send_frames();
	bool is_over = read(turns, &turn, sizeof turn) != sizeof turn;
	sigprocmask(SIG_SETMASK, &old, NULL);
	if (is_over) leave();
	if (turn.signal) raise(turn.signal);
	if (turn.monotonic >= alarm_at) {
		alarm_at = NEVER;
		raise(SIGALRM);
	}
}

// work lets virtual time pass for as long as the simulation holds the backend. A timeout or a
// cancellation ends it with an error, which jumps out of this function.
static void work(int64_t kind) {
	do {
		yield(kind, alarm_at, 0);
		if (*interrupt_pending) process_interrupts();
	} while (turn.hold);
}

// A function or a trigger can run thousands of statements. Only the first ones take time.
#define MAX_PAUSES 8
static int pauses; // since the client last sent something

static void on_statement(void *query, int flags) {
	if (gate >= 0 && turn.pauses == BEFORE_QUERIES && pauses++ < MAX_PAUSES) work(STARTING);
	start_executor(query, flags);
}

// PostgreSQL 18 has dropped the last parameter.
static void on_run(void *query, int direction, uint64_t count, bool once) {
	run_executor(query, direction, count, once);
	if (gate < 0 || turn.pauses == BEFORE_QUERIES || pauses >= MAX_PAUSES || in_foreign_key_check()) return;
	const char *text = ((struct { int operation; void *plan; const char *text; } *)query)->text; // of QueryDesc
	bool is_inner = text && *client_query && strcmp(text, *client_query) != 0;
	if (is_inner) say(INNER, strlen(text), 0, text, strlen(text));
	if (is_inner || turn.pauses == AFTER_QUERIES) pauses++, work(BETWEEN);
}

static void on_transaction(int event, void *unused) {
	enum { EVENT_COMMIT = 0, EVENT_PRE_COMMIT = 5 }; // of XactEvent
	(void)unused;
	if (gate < 0 || !transaction_id()) return; // it leaves, or has written nothing
	if (event == EVENT_PRE_COMMIT) work(COMMITTING);
	if (event == EVENT_COMMIT) say(COMMITTED, 0, 0, NULL, 0);
}

int RAND_bytes(unsigned char *bytes, int size) {
	if (!simulated) return syscall(SYS_getrandom, bytes, size, 0) == size;
	for (int i = 0; i < size; i++) { // SplitMix64
		uint64_t z = random_state += 0x9e3779b97f4a7c15;
		z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
		z = (z ^ z >> 27) * 0x94d049bb133111eb;
		bytes[i] = z ^ z >> 31;
	}
	return 1;
}

// The gate replaces OpenSSL's generator, so a new backend need not seed that generator.
int RAND_poll(void) { return 1; }
int RAND_status(void) { return 1; }

// The extension uuid-ossp takes its UUIDs from libuuid, which reads the machine's entropy and clock.
void uuid_generate_random(unsigned char uuid[16]) {
	RAND_bytes(uuid, 16);
	uuid[6] = (uuid[6] & 0x0f) | 0x40; // version
	uuid[8] = (uuid[8] & 0x3f) | 0x80; // variant
}

void uuid_generate_time(unsigned char uuid[16]) {
	static const int shifts[8] = {24, 16, 8, 0, 40, 32, 56, 48};
	static uint64_t last;
	uint64_t now = turn.wall / 100 + 0x01b21dd213814000; // in 100 ns since October 15, 1582
	last = now > last ? now : last + 1;
	uuid_generate_random(uuid);
	for (int i = 0; i < 8; i++) uuid[i] = last >> shifts[i];
	uuid[6] |= 0x10; // version
}

// A query takes no virtual time while it runs, but programs order rows by clock_timestamp() and loop until it has moved.
// So each call takes a microsecond, and the backend waits for the clock before it answers.
#define MICROSECOND 1000
static int64_t last_timestamp; // on the monotonic clock

static uint64_t advancing_timestamp(void *call) {
	(void)call;
	last_timestamp = (last_timestamp > turn.monotonic ? last_timestamp : turn.monotonic) + MICROSECOND;
	return (turn.wall + last_timestamp - turn.monotonic - POSTGRES_EPOCH) / MICROSECOND;
}

static void await_last_timestamp(void) {
	while (turn.monotonic < last_timestamp) yield(WAITING, last_timestamp, 0);
}

// replace_clock_timestamp changes the server's table of built-in functions. Its own readings of the clock stay free.
static void replace_clock_timestamp(void) {
	enum { CLOCK_TIMESTAMP = 2649 }; // its OID
	struct { uint32_t oid; int16_t arguments; bool strict, is_set; const char *name; void *function; } *builtins;
	builtins = SYMBOL("fmgr_builtins");
	void **function = &builtins[((uint16_t *)SYMBOL("fmgr_builtin_oid_index"))[CLOCK_TIMESTAMP]].function;
	void *page = (void *)((uintptr_t)function & -sysconf(_SC_PAGESIZE));
	if (*function == SYMBOL("clock_timestamp") && mprotect(page, 1, PROT_READ | PROT_WRITE) == 0) *function = advancing_timestamp;
}

// simulate replaces what the backend has taken from the machine before its first message.
static void simulate(uint64_t seed) {
	simulated = true;
	random_state = seed;
	srandom(seed);
	void *generator = OPTIONAL_SYMBOL("pg_global_prng_state"); // since PostgreSQL 15
	if (generator) RAND_bytes(generator, 16);
	*(int64_t *)SYMBOL("MyStartTime") = turn.wall / SECOND;
	*(int64_t *)SYMBOL("MyStartTimestamp") = (turn.wall - POSTGRES_EPOCH) / 1000;
	*(int64_t *)SYMBOL("PgStartTime") = *(int64_t *)SYMBOL("PgReloadTime") = (turn.wall - turn.monotonic - POSTGRES_EPOCH) / 1000;
}

static void attach(int socket, int pipe) {
	setitimer(ITIMER_REAL, &(struct itimerval){0}, NULL); // the timeout for authentication
	tcp_settings[0] = SYMBOL("tcp_keepalives_idle");
	tcp_settings[1] = SYMBOL("tcp_keepalives_interval");
	tcp_settings[2] = SYMBOL("tcp_keepalives_count");
	tcp_settings[3] = SYMBOL("tcp_user_timeout");
	interrupt_pending = SYMBOL("InterruptPending");
	process_interrupts = SYMBOL("ProcessInterrupts");
	transaction_id = SYMBOL("GetTopTransactionIdIfAny");
	void (**hook)(void *, int) = SYMBOL("ExecutorStart_hook");
	start_executor = *hook ? *hook : SYMBOL("standard_ExecutorStart");
	*hook = on_statement;
	void (**run_hook)(void *, int, uint64_t, bool) = SYMBOL("ExecutorRun_hook");
	run_executor = *run_hook ? *run_hook : SYMBOL("standard_ExecutorRun");
	*run_hook = on_run;
	in_foreign_key_check = SYMBOL("InNoForceRLSOperation");
	client_query = SYMBOL("debug_query_string");
	void (*register_callback)(void (*)(int, void *), void *) = SYMBOL("RegisterXactCallback");
	register_callback(on_transaction, NULL);
	gate = socket, turns = pipe;
	yield(ATTACHED, own_pid, 0);
	simulate(turn.seed);
	if (turn.ticks) replace_clock_timestamp();
}

// Functions of libc

ssize_t recv(int fd, void *buffer, size_t size, int flags) {
	pauses = 0;
	if (client >= 0 || !own_pid) return REAL(recv)(fd, buffer, size, flags);
	union { struct cmsghdr header; char room[CMSG_SPACE(2 * sizeof(int))]; } control;
	struct iovec part = {buffer, size};
	struct msghdr message = {.msg_iov = &part, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = sizeof control};
	ssize_t got = recvmsg(fd, &message, flags);
	if (got <= 0) return got;
	client = fd;
	if (message.msg_controllen > 0 && control.header.cmsg_type == SCM_RIGHTS) {
		int passed[2];
		memcpy(passed, CMSG_DATA(&control.header), sizeof passed);
		attach(passed[0], passed[1]);
	} else {
		// The client applies the schema. It needs no turns, but the data that it leaves must be the
		// same in every process, so the clock moves only while the backend sleeps.
		const char *seconds = getenv("GATE_SCHEMA_TIME");
		turn.wall = seconds ? atoll(seconds) * SECOND : POSTGRES_EPOCH;
		simulate(own_pid);
	}
	return got;
}

ssize_t send(int fd, const void *data, size_t size, int flags) {
	if (gate < 0 || fd != client) return REAL(send)(fd, data, size, flags);
	await_last_timestamp();
	say(DATA, size, 0, data, size);
	return size;
}

// A backend waits here for everything: its client, a lock, a notification, pg_sleep.
int epoll_wait(int fd, struct epoll_event *events, int most, int milliseconds) {
	int64_t timeout = milliseconds * (SECOND / 1000);
	if (gate < 0) {
		enum { MAIN_LOOP = 0x05 }; // the class of wait events of idle background processes
		if (background && own_pid && **wait_event >> 24 == MAIN_LOOP) park(wait_event_name(**wait_event));
		if (background && !own_pid) { // the main loop of the postmaster since PostgreSQL 16
			if (!await_event(fd, milliseconds)) return -1;
			milliseconds = 0;
		}
		int ready = REAL(epoll_wait)(fd, events, most, milliseconds);
		if (ready == 0) turn.wall += timeout, turn.monotonic += timeout;
		return ready;
	}
	int64_t until = timeout < 0 ? NEVER : turn.monotonic + timeout;
	const char *event = wait_event_name(**wait_event);
	bool at_barrier = event && strcmp(event, "ProcSignalBarrier") == 0;
	if (at_barrier && signaled) {
		signaled = false;
		yield(BARRIER, alarm_at, 0);
	}
	// Background processes run in real time. All other backends stand still meanwhile, so the result is always the same.
	if (at_barrier || (event && strncmp(event, "Checkpoint", 10) == 0)) return REAL(epoll_wait)(fd, events, most, milliseconds);
	for (;;) {
		int ready = REAL(epoll_wait)(fd, events, most, 0);
		if (ready != 0 || turn.monotonic >= until) return ready;
		yield(WAITING, until < alarm_at ? until : alarm_at, **wait_event);
	}
}

// A backend sleeps this long between two looks at the other sessions of a database that it drops or copies.
// Sleeps of other lengths wait for a spinlock, which only a background process can hold.
#define POLL_INTERVAL (SECOND / 10)

static int sleep_between_polls(void) {
	for (int64_t until = turn.monotonic + POLL_INTERVAL; turn.monotonic < until;) yield(WAITING, until, 0);
	return 0;
}

// pg_usleep calls select up to PostgreSQL 15, and nanosleep since then.
int select(int count, fd_set *reads, fd_set *writes, fd_set *errors, struct timeval *t) {
	if (gate >= 0 && count == 0 && t && t->tv_sec * SECOND + t->tv_usec * 1000 == POLL_INTERVAL) return sleep_between_polls();
	if (background && !own_pid && reads && t) { // the main loop of the postmaster up to PostgreSQL 15, which has one socket
		if (!await_event(count - 1, t->tv_sec * 1000)) return -1;
		*t = (struct timeval){0};
	}
	return REAL(select)(count, reads, writes, errors, t);
}

int nanosleep(const struct timespec *t, struct timespec *left) {
	if (gate >= 0 && t->tv_sec * SECOND + t->tv_nsec == POLL_INTERVAL) return sleep_between_polls();
	return REAL(nanosleep)(t, left);
}

int kill(pid_t pid, int signal) {
	pid_t target = abs(pid), real = target; // a negative number is a process group
	if (real_pids && target >= FIRST_PID && target < FIRST_PID + MAX_PIDS) real = real_pids[target - FIRST_PID];
	if (target && !real) return errno = ESRCH, -1;
	note_signal(target, signal);
	int result = syscall(SYS_kill, pid < 0 ? -real : real, signal);
	if (gate >= 0 && result == 0 && signal && target != own_pid) say(SIGNALED, target, signal, NULL, 0);
	signaled = signaled || signal == SIGUSR1;
	return result;
}

// The exit handlers of the server's libraries only free memory, which makes the kernel copy those pages first.
void exit(int code) {
	if (gate >= 0) send_frames();
	if (!own_pid || !*(bool *)SYMBOL("proc_exit_inprogress")) REAL(exit)(code);
	fflush(NULL);
	_exit(code);
}

// After a PANIC, the client must still get the error.
void abort(void) {
	if (gate >= 0) send_frames();
	REAL(abort)();
	_exit(2);
}

#ifndef __GLIBC__
typedef int __itimer_which_t;
#endif

int setitimer(__itimer_which_t which, const struct itimerval *to, struct itimerval *old) {
	if (gate < 0) return REAL(setitimer)(which, to, old);
	int64_t delay = to->it_value.tv_sec * SECOND + to->it_value.tv_usec * 1000;
	alarm_at = delay ? turn.monotonic + delay : NEVER;
	return 0;
}

int clock_gettime(clockid_t clock, struct timespec *t) {
	if (!simulated) return REAL(clock_gettime)(clock, t);
	int64_t now = clock == CLOCK_REALTIME ? turn.wall : turn.monotonic;
	*t = (struct timespec){now / SECOND, now % SECOND};
	return 0;
}

int gettimeofday(struct timeval *t, void *zone) {
	(void)zone;
	struct timespec now;
	clock_gettime(CLOCK_REALTIME, &now);
	*t = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
	return 0;
}
