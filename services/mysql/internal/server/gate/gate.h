// The gate is preloaded into an unmodified MySQL or MariaDB, and puts it in lock step with a
// simulation. ../../../README.md explains the design.
//
//   control.c  serves the requests of the test's process
//   threads.c  runs all threads of the server as coroutines of one kernel thread
//   waits.c    replaces the functions in which a thread can block
//   sockets.c  replaces the sockets of sessions with buffers
//   machine.c  replaces the clocks, the random bytes and the identity of the machine
//   files.c    lets a forked server use a restored data directory
//   outside.c  refuses writes and connections outside the server's directory
//   server.c   has all that the gate knows about the internals of the two servers
#undef _FORTIFY_SOURCE // It would define some of the replaced functions.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <ucontext.h>
#include <unistd.h>

// REAL is the function that the gate has replaced.
#define REAL(f) ({ static typeof(f) *real; if (!real) real = dlsym(RTLD_NEXT, #f); real; })

// Times and durations are nanoseconds.
#define MICROSECOND INT64_C(1000)
#define MILLISECOND INT64_C(1000000)
#define SECOND INT64_C(1000000000)
#define NEVER INT64_MAX

// A state says what a thread waits for. State in ../session_linux.go has the same values.
enum state { STALLED, READING, ROW_LOCK, OTHER_LOCK, SLEEPING, COMMITTING, EXITED };

// A refusal says why the gate has ended the server. ../control_linux.go has the same values.
enum refusal_kind { FEATURE = 1, OUTSIDE_PATH, OUTSIDE_PEER };

struct buffer {
	char *bytes;
	size_t length, capacity;
};

struct session {
	struct session *next;
	int64_t id;
	int fd;                // It is -1 until the server accepts the connection, and after it closes it.
	struct thread *thread; // It is NULL until a thread uses the socket, and after that thread ends.
	struct buffer input, output;
	size_t consumed;      // The server has read this much of the input.
	int64_t read_timeout; // A poll has left this timeout to the next read, unless it is 0.
	bool has_timed_out;   // That read has left its result to the next poll.
	bool is_at_end;       // No more input will come.
	bool is_closed;       // The server has closed the socket.
	bool is_aborted;      // Every commit fails.
	bool is_internal;     // The session belongs to faultline, and not to a program.
	bool is_woken;        // The test's process must learn that the session needs a turn.
};

struct thread {
	struct thread *next;
	struct session *session; // It is NULL for a background thread.
	enum state announced;    // The server has said that the thread is about to wait for this.
	bool keeps_time;         // This background thread enforces the timeouts of sessions.

	// These fields describe the current or last wait.
	bool is_waiting, has_timed_out;
	enum state state;
	const void *object;
	uint64_t ticket;  // Waits are numbered in the order in which they begin.
	int64_t deadline; // It is on the monotonic clock.
	int64_t due;      // It is the same deadline in background time.

	// Only threads.c uses these fields.
	pthread_t handle;
	pid_t process; // The donor lives in this process.
	int donor_stage;
	void *thread_pointer, *(*start)(void *), *argument, *result;
	bool is_detached;
	ucontext_t context;
};

#pragma GCC visibility push(hidden)

// control.c
_Noreturn void die(const char *what);
_Noreturn void refuse(enum refusal_kind kind, const char *name);
void *allocate(size_t size);
void append(struct buffer *b, const void *bytes, size_t length);

// threads.c
extern struct thread *threads, *current;
extern int64_t background_time;
void start_scheduler(void (*scheduler)(void));
struct thread *thread_of(pthread_t handle);
bool wait_on(const void *object, int64_t timeout, enum state state);
void wait_for_others(bool is_retry);
void give_way(void);
void use_slice(void);
int wake(const void *object, int most);
void time_out(struct thread *t);
void run_threads(struct session *turn);
bool advance_background(struct session *turn, int64_t limit);

// waits.c
int64_t nanoseconds(const struct timespec *t);
int64_t later(int64_t time, int64_t duration);
int64_t timer_deadline(struct thread *owner);
bool fire_timer(struct thread *owner);

// sockets.c
extern struct session *sessions;
extern struct thread *acceptor;
struct session *open_session(int64_t id);
void free_session(struct session *s);

// machine.c
extern int64_t wall_time, monotonic_time, internal_lead;
extern uint64_t random_state;
int64_t read_clock(clockid_t clock);
uint64_t draw(void);

// files.c
void list_open_files(void);
void reopen_files(void);

// outside.c
void confine_server(void);

// server.c
void prepare_server(void);
void prepare_thread(void *start, void *argument);
void hook_server(void);
void seed_server(void);

#pragma GCC visibility pop
