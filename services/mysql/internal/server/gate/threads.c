// All threads of the server are coroutines of one kernel thread. Real time has no say in their
// order, and a fork of the process copies all of them.
//
// Each coroutine borrows the stack and the thread-local storage of a real thread, its donor. The
// donor sleeps until the coroutine has ended.
#include "gate.h"

#include <linux/futex.h>

#if defined(__x86_64__)
#include <asm/prctl.h>
static void *get_thread_pointer(void) {
	void *p;
	__asm__ volatile("mov %%fs:0, %0" : "=r"(p));
	return p;
}
static void set_thread_pointer(void *p) { REAL(syscall)(SYS_arch_prctl, ARCH_SET_FS, p); }
#elif defined(__aarch64__)
static void *get_thread_pointer(void) { return __builtin_thread_pointer(); }
static void set_thread_pointer(void *p) { __asm__ volatile("msr tpidr_el0, %0" : : "r"(p) : "memory"); }
#else
#error "MySQL is simulated on amd64 and arm64 only"
#endif

static struct thread main_thread;
struct thread *threads = &main_thread, *current = &main_thread;

// Background time orders the timeouts of background threads. It passes only while a session waits
// for those threads, and no clock shows it. So an idle server costs nothing.
int64_t background_time;

static ucontext_t scheduler_context;
static bool has_progressed; // A thread has done more than retry a lock.
static const char others;   // Threads wait on this object until they can retry a lock.

// start_scheduler makes the caller a coroutine. The scheduler begins when the caller first waits.
void start_scheduler(void (*scheduler)(void)) {
	static char stack[256 << 10];
	main_thread.handle = pthread_self();
	main_thread.thread_pointer = get_thread_pointer();
	getcontext(&scheduler_context);
	scheduler_context.uc_stack = (stack_t){.ss_sp = stack, .ss_size = sizeof stack};
	makecontext(&scheduler_context, scheduler, 0);
}

struct thread *thread_of(pthread_t handle) {
	struct thread *t = threads;
	while (t && t->handle != handle) t = t->next;
	return t;
}

static void switch_to_scheduler(void) {
	int saved = errno; // The scheduler shares it with the main thread.
	swapcontext(&current->context, &scheduler_context);
	errno = saved;
}

static bool suspend(const void *object, int64_t timeout, enum state state) {
	static uint64_t tickets;
	struct thread *t = current;
	if (!t) die("a destructor of thread-local data has to wait");
	t->is_waiting = true;
	t->has_timed_out = false;
	t->state = state;
	t->object = object;
	t->ticket = ++tickets;
	// Every wait takes some time, or a thread that polls would starve the other threads.
	t->deadline = later(monotonic_time, timeout > 0 ? timeout : 1);
	t->due = later(background_time, timeout > MILLISECOND ? timeout : MILLISECOND);
	switch_to_scheduler();
	return !t->has_timed_out;
}

// wait_on suspends the current thread until the object is woken. It returns false after a timeout.
bool wait_on(const void *object, int64_t timeout, enum state state) {
	has_progressed = true;
	return suspend(object, timeout, state);
}

// wait_for_others suspends the current thread until another thread may have released a lock.
void wait_for_others(bool is_retry) {
	has_progressed |= !is_retry;
	suspend(&others, NEVER, STALLED);
}

// give_way lets the other threads run, although the current thread could go on.
void give_way(void) {
	if (!current || !threads->next) return;
	has_progressed = true;
	switch_to_scheduler();
}

// A thread may lock this many mutexes before it gives way. The number is prime, so that a loop is
// not always preempted while it holds the same lock.
#define SLICE 10007
static int slice_used;

// use_slice preempts a thread that does not wait. It may be polling for the work of a background
// thread, as MariaDB does when its redo log is full.
void use_slice(void) {
	if (++slice_used >= SLICE) give_way();
}

// wake ends the oldest waits on an object, and returns their number.
int wake(const void *object, int most) {
	int count = 0;
	for (; count < most; count++) {
		struct thread *oldest = NULL;
		for (struct thread *t = threads; t; t = t->next) {
			if (t->is_waiting && t->object == object && (!oldest || t->ticket < oldest->ticket)) oldest = t;
		}
		if (!oldest) break;
		oldest->is_waiting = false;
		// Stalled sessions poll. Otherwise two of them could wake each other forever in one instant.
		if (oldest->session && oldest->state != STALLED) oldest->session->is_woken = true;
	}
	return count;
}

void time_out(struct thread *t) {
	t->is_waiting = false;
	t->has_timed_out = true;
}

// These are the stages of a donor.
enum { STARTING, LENDING, RELEASED };

static void set_stage(struct thread *t, int stage) {
	__atomic_store_n(&t->donor_stage, stage, __ATOMIC_RELEASE);
	REAL(syscall)(SYS_futex, &t->donor_stage, FUTEX_WAKE_PRIVATE, 1);
}

static void await_end_of_stage(struct thread *t, int stage) {
	while (__atomic_load_n(&t->donor_stage, __ATOMIC_ACQUIRE) == stage) {
		REAL(syscall)(SYS_futex, &t->donor_stage, FUTEX_WAIT_PRIVATE, stage, NULL);
	}
}

// A donor keeps this much of its stack for itself.
#define DONOR_STACK (16 << 10)

static void *lend(void *thread) {
	struct thread *t = thread;
	stack_t *stack = &t->context.uc_stack;
	pthread_attr_t attributes;
	if (pthread_getattr_np(pthread_self(), &attributes)) die("pthread_getattr_np");
	pthread_attr_getstack(&attributes, &stack->ss_sp, &stack->ss_size);
	pthread_attr_destroy(&attributes);
	stack->ss_size = (char *)__builtin_frame_address(0) - DONOR_STACK - (char *)stack->ss_sp;
	t->thread_pointer = get_thread_pointer();
	set_stage(t, LENDING);
	await_end_of_stage(t, LENDING);
	return NULL;
}

static void begin_thread(void) { pthread_exit(current->start(current->argument)); }

int pthread_create(pthread_t *handle, const pthread_attr_t *wanted, void *(*start)(void *), void *argument) {
	prepare_thread(start, argument);
	pthread_attr_t attributes;
	size_t size;
	int detach_state;
	pthread_attr_init(&attributes);
	pthread_attr_getstacksize(wanted ? wanted : &attributes, &size);
	pthread_attr_getdetachstate(wanted ? wanted : &attributes, &detach_state);
	pthread_attr_setstacksize(&attributes, size + DONOR_STACK);

	struct thread *t = allocate(sizeof *t);
	t->start = start;
	t->argument = argument;
	t->process = REAL(getpid)();
	t->is_detached = detach_state == PTHREAD_CREATE_DETACHED;
	getcontext(&t->context);
	// A limit of the machine must not look like an error of the simulated server.
	if ((errno = REAL(pthread_create)(&t->handle, &attributes, lend, t))) die("pthread_create");
	pthread_attr_destroy(&attributes);
	await_end_of_stage(t, STARTING);
	makecontext(&t->context, begin_thread, 0);

	struct thread **end = &threads;
	while (*end) end = &(*end)->next;
	*end = t;
	*handle = t->handle;
	return 0;
}

void pthread_exit(void *result) {
	current->result = result;
	if (current->session) current->session->thread = NULL;
	current->session = NULL;
	wake(current, 1);
	for (;;) wait_on(NULL, NEVER, EXITED);
}

int pthread_detach(pthread_t handle) {
	struct thread *t = thread_of(handle);
	if (!t) return ESRCH;
	t->is_detached = true;
	return 0;
}

int pthread_join(pthread_t handle, void **result) {
	struct thread *t = thread_of(handle);
	if (!t) return ESRCH;
	if (t->is_detached) return EINVAL;
	while (t->state != EXITED) wait_on(t, NEVER, STALLED);
	if (result) *result = t->result;
	t->is_detached = true;
	return 0;
}

// free_ended_threads lets the donors of ended threads destroy their thread-local data and exit.
static void free_ended_threads(void) {
	for (struct thread **link = &main_thread.next, *t; (t = *link);) {
		if (t->state != EXITED || !t->is_detached) {
			link = &t->next;
			continue;
		}
		*link = t->next;
		if (t->process == REAL(getpid)()) { // A fork copies no donor.
			set_stage(t, RELEASED);
			REAL(pthread_join)(t->handle, NULL);
		}
		free(t);
	}
}

static bool may_run(struct thread *t, struct session *turn) { return !t->session || t->session == turn; }

// run_threads runs the background threads and one session until all of them wait.
void run_threads(struct session *turn) {
	for (bool has_run = true; has_run;) {
		has_run = has_progressed = false;
		for (struct thread *t = threads; t; t = t->next) {
			if (t->is_waiting || !may_run(t, turn)) continue;
			has_run = true;
			current = t;
			slice_used = 0;
			set_thread_pointer(t->thread_pointer);
			swapcontext(&scheduler_context, &t->context);
			set_thread_pointer(main_thread.thread_pointer);
		}
		current = NULL;
		free_ended_threads();
		if (has_progressed) wake(&others, INT32_MAX);
	}
}

// advance_background ends the wait that is due next. It returns false if none is due before the limit.
bool advance_background(struct session *turn, int64_t limit) {
	struct thread *next = NULL;
	for (struct thread *t = threads; t; t = t->next) {
		if (t->is_waiting && may_run(t, turn) && t->due < (next ? next->due : limit)) next = t;
	}
	if (!next) return false;
	if (next->due > background_time) background_time = next->due;
	time_out(next);
	return true;
}
