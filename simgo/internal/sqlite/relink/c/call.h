// A call from a node runs on a stack of its own, and returns to Go for each request. Package sqlite has the other
// half, and describes the requests and the message.

#include "process.h"
#include "stack.h"

enum request {
	RETURNED,
	BELONGS_TO_TEST,
	BELONGS_TO_OTHER,
	OUT_OF_MEMORY,

	SYSTEM_CALL,
	CALL_GO,
	WAIT_FOR_MUTEX,
	WAKE_WAITERS,
	COMPUTED,
	DRAW_RANDOM,
	READ_CLOCK,
	ZONE_OFFSET,
	LOOK_UP_ENV,
	LOAD_EXTENSION,
	START_THREAD,
};

struct message {
	struct process *process;
	struct call *call;
	long goroutine;
	int (*fn)(void *);
	void *frame;

	long request;
	long args[7];
	long answer;
	long locks;
};

// A call lies at the top of its stack.
struct call {
	void *stack_pointer;
	int error;               // errno, which cannot be the thread's, because the call can continue on another thread
	struct process *process; // NULL while the stack is unused
	struct call *next, *next_unused;
} __attribute__((aligned(16)));

#define STACK_SIZE (8ul << 20) // as for a thread
#define STACK_GUARD (64ul << 10)

static struct call *calls, *unused_calls;

// running is the message of the node's call that runs now, or NULL. Go moves the message between two requests.
static struct message *running;
static void *thread_stack_pointer;

// ask suspends the running call until Go has answered a request.
static long ask(enum request request, const long args[7]) {
	running->request = request;
	memcpy(running->args, args, sizeof running->args);
	switch_stack(&running->call->stack_pointer, thread_stack_pointer);
	return running->answer;
}

#define ASK(request, ...) ask(request, (long[7]){__VA_ARGS__})

static void run_call(void) { ASK(RETURNED, running->fn(running->frame)); }

static struct call *unused_call(void) {
	struct call *c = unused_calls;
	if (c) {
		unused_calls = c->next_unused;
		return c;
	}
	char *stack = reserve(STACK_SIZE);
	if (!stack || mprotect(stack + STACK_GUARD, STACK_SIZE - STACK_GUARD, PROT_READ | PROT_WRITE)) return NULL;
	c = (struct call *)(stack + STACK_SIZE) - 1;
	c->next = calls;
	return calls = c;
}

static void free_call(struct call *c) {
	c->process = NULL;
	c->next_unused = unused_calls;
	unused_calls = c;
}

// begin gives a message its call, or else a request that says why it has none.
static void begin(struct message *m) {
	m->request = OUT_OF_MEMORY;
	if (!m->process) m->process = new_process();
	if (!m->process) return;
	struct process *owner = owner_of_call(m->process, m->frame);
	if (owner != m->process) {
		m->request = owner == &real_process ? BELONGS_TO_TEST : BELONGS_TO_OTHER;
		return;
	}
	m->call = unused_call();
	if (!m->call) return;
	m->call->process = m->process;
	m->call->error = 0;
	m->call->stack_pointer = new_stack(m->call, run_call);
}

// resume runs a call until its next request.
static void resume(struct message *m) {
	pthread_rwlock_wrlock(&variables_lock);
	if (!m->call) begin(m);
	if (m->call) {
		put_in_place(m->process);
		m->locks = 0;
		running = m;
		switch_stack(&thread_stack_pointer, m->call->stack_pointer);
		running = NULL;
		if (m->request == RETURNED) free_call(m->call);
	}
	pthread_rwlock_unlock(&variables_lock);
}

// end_process frees a process, and the calls that a kill or a panic has left unfinished.
static void end_process(struct message *m) {
	pthread_rwlock_wrlock(&variables_lock);
	for (struct call *c = calls; c; c = c->next) {
		if (c->process == m->process) free_call(c);
	}
	free_process(m->process);
	pthread_rwlock_unlock(&variables_lock);
}

// native is the message of this thread's latest call in the real process. It is valid until that call calls Go.
static __thread struct message *native;

static int call_natively(struct message *m) {
	int result = 0;
	enter_real_process();
	if (owner_of_call(&real_process, m->frame) == &real_process) {
		native = m;
		result = m->fn(m->frame);
	} else {
		m->request = BELONGS_TO_OTHER;
	}
	leave_real_process();
	return result;
}

extern void **go_entries __asm__("runtime.simSQLiteEntries");

__attribute__((constructor)) static void install(void) {
	static void *entries[] = {resume, end_process, call_natively};
	init_real_process();
	go_entries = entries;
}
