// A server that is rewound begins again from a snapshot of its shared memory, which is much cheaper than a new start.
// rewind_linux.go has the other end of the protocol, and restores the files.
//
// The private memory of the background processes cannot be rewound. So those processes are parked where they first wait.
// If a session needs one of them, as for a checkpoint, they all go on, and the server can no longer be rewound.
//
// This file is a part of gate.c.
#include <poll.h>
#include <sys/prctl.h>

enum { SNAPSHOT = 1, REWIND = 2 }; // the requests on LAUNCHER
enum { DONE = 0, REFUSED = -1 };   // the replies

enum { FUTEX_WAIT = 0, FUTEX_WAKE = 1 };

#define BACKGROUND_PROCESSES 3 // the checkpointer, the background writer and the WAL writer

// background is shared among all processes of a server. It is NULL if the server is never rewound.
static struct {
	_Atomic int parked;
	_Atomic int needed; // the processes run
	_Atomic pid_t checkpointer;
} *background;

// Only the postmaster uses these.
static int memory_file = -1;
static char *memory, *snapshot;
static size_t memory_size;
static int children_at_snapshot;

static void *map(void *address, size_t size, int protection, int flags, int fd, off_t offset) {
	return (void *)syscall(SYS_mmap, address, size, (long)protection, (long)flags, (long)fd, offset);
}

static void allow_rewinding(void) {
	background = map(NULL, sizeof *background, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (background == MAP_FAILED) background = NULL;
}

// The server's shared memory is a file, because a file tells which of its pages are in use.
void *mmap(void *address, size_t size, int protection, int flags, int fd, off_t offset) {
	bool is_main = background && !memory && !own_pid && (flags & MAP_SHARED) && (flags & MAP_ANONYMOUS);
	if (!is_main || (memory_file = memfd_create("postgres", MFD_CLOEXEC)) < 0) return map(address, size, protection, flags, fd, offset);
	if (ftruncate(memory_file, size) < 0) return MAP_FAILED;
	memory_size = size;
	return memory = map(NULL, size, protection, MAP_SHARED, memory_file, 0);
}

#if defined(__GLIBC__) && !defined(__USE_FILE_OFFSET64)
// A server that was built with -D_FILE_OFFSET_BITS=64 calls mmap by this name.
void *mmap64(void *address, size_t size, int protection, int flags, int fd, off64_t offset) {
	return mmap(address, size, protection, flags, fd, offset);
}
#endif

// copy_used copies the pages that are in use. The others have only zeros.
static bool copy_used(char *to, const char *from) {
	for (off_t begin, end = 0; (begin = lseek(memory_file, end, SEEK_DATA)) >= 0;) {
		if ((end = lseek(memory_file, begin, SEEK_HOLE)) < 0) return false;
		memcpy(to + begin, from + begin, end - begin);
	}
	return errno == ENXIO;
}

static bool take_snapshot(void) {
	if (!memory) return false;
	snapshot = map(NULL, memory_size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (snapshot == MAP_FAILED) return false;
	madvise(snapshot, memory_size, MADV_DONTFORK); // each fork would be slower
	return copy_used(snapshot, memory);
}

static void answer(char request) {
	int32_t reply = REFUSED;
	if (request == SNAPSHOT) {
		children_at_snapshot = --children; // the session that has filled the caches takes no number
		if (!background->needed && take_snapshot()) reply = DONE;
	} else if (!background->needed && copy_used(memory, snapshot)) {
		children = children_at_snapshot;
		reply = DONE;
	}
	sendto(LAUNCHER, &reply, sizeof reply, MSG_NOSIGNAL, NULL, 0);
}

// await_event waits in the postmaster until the descriptor of its main loop is ready or the time is over. A signal makes it
// return false. It answers a request as soon as only the parked processes are left.
static bool await_event(int fd, int milliseconds) {
	static char request;
	static int socket = LAUNCHER;
	for (;;) {
		bool is_still = living == BACKGROUND_PROCESSES && background->parked == BACKGROUND_PROCESSES;
		if (request && (is_still || background->needed)) {
			answer(request);
			request = 0;
		}
		struct pollfd fds[2] = {{.fd = socket, .events = POLLIN}, {.fd = fd, .events = POLLIN}};
		int ready = poll(fds, 2, request ? 1 : milliseconds);
		if (ready < 0) return false;
		if (ready == 0 && !request) return true;
		if (fds[0].revents && read(socket, &request, 1) != 1) socket = -1; // the test has ended
		if (fds[1].revents) return true;
	}
}

pid_t waitpid(pid_t pid, int *status, int options) {
	pid_t ended = REAL(waitpid)(pid, status, options);
	if (ended > 0) living--;
	return ended;
}

// park stops a background process until it is needed.
static void park(const char *event) {
	if (background->needed) return;
	sigset_t all, old;
	sigfillset(&all);
	sigdelset(&all, SIGQUIT);
	sigprocmask(SIG_BLOCK, &all, &old);
	prctl(PR_SET_PDEATHSIG, SIGQUIT);
	if (strncmp(event, "Checkpointer", 12) == 0) background->checkpointer = own_pid;
	background->parked++;
	while (!background->needed) syscall(SYS_futex, &background->needed, FUTEX_WAIT, 0, NULL);
	sigprocmask(SIG_SETMASK, &old, NULL);
}

// note_signal lets the background processes go on if a signal asks one of them, or the postmaster, for something. The
// writers also get SIGURG to do what a backend otherwise does itself. Nobody waits for that.
static void note_signal(pid_t target, int signal) {
	if (!background || background->needed || !signal || target == getpid()) return;
	bool is_session = target > FIRST_PID + BACKGROUND_PROCESSES; // the startup process has had a number too
	bool is_writer = target >= FIRST_PID && !is_session && target != background->checkpointer;
	if (is_session || (is_writer && signal == SIGURG)) return;
	background->needed = 1;
	syscall(SYS_futex, &background->needed, FUTEX_WAKE, BACKGROUND_PROCESSES);
}
