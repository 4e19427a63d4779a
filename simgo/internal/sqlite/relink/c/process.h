// Each process has its own copy of SQLite's variables, and its own heap. The variables of the process that has
// last called SQLite are where the linker has put them.

#include <pthread.h>
#include <stdlib.h>

#include "heap.h"

// The C linker defines these for the sections that object.go has named.
extern char __start_faultline_sqlite_data[], __stop_faultline_sqlite_data[];
extern char __start_faultline_sqlite_bss[], __stop_faultline_sqlite_bss[];

#define DATA_SIZE (__stop_faultline_sqlite_data - __start_faultline_sqlite_data)
#define BSS_SIZE (__stop_faultline_sqlite_bss - __start_faultline_sqlite_bss)

struct process {
	struct heap heap;
	char *variables;
	struct process *next; // in the list of all processes
	long ended;           // how many processes had ended with this one, or 0 while it lives
};

static struct process real_process; // makes all calls outside of nodes
static struct process *processes = &real_process;
static struct process *in_place = &real_process; // or NULL
static char *initial_variables;

// A node holds this lock alone while its C code runs. The threads of the real process share it. They can call
// SQLite during a simulation, such as in a finalizer.
static pthread_rwlock_t variables_lock = PTHREAD_RWLOCK_INITIALIZER;

// Those threads hold this lock while they use their heap, or put their variables in place.
static pthread_mutex_t real_lock = PTHREAD_MUTEX_INITIALIZER;

static void save_variables(char *to) {
	memcpy(to, __start_faultline_sqlite_data, DATA_SIZE);
	memcpy(to + DATA_SIZE, __start_faultline_sqlite_bss, BSS_SIZE);
}

static void put_in_place(struct process *p) {
	if (in_place == p) return;
	if (in_place) save_variables(in_place->variables);
	memcpy(__start_faultline_sqlite_data, p->variables, DATA_SIZE);
	memcpy(__start_faultline_sqlite_bss, p->variables + DATA_SIZE, BSS_SIZE);
	in_place = p;
}

static void init_real_process(void) {
	initial_variables = malloc(DATA_SIZE + BSS_SIZE);
	real_process.variables = malloc(DATA_SIZE + BSS_SIZE);
	save_variables(initial_variables);
	heap_init(&real_process.heap); // without a heap, SQLite reports that it is out of memory
}

static __thread int in_real_process; // this thread has a share of variables_lock

static void enter_real_process(void) {
	pthread_rwlock_rdlock(&variables_lock);
	pthread_mutex_lock(&real_lock);
	put_in_place(&real_process);
	pthread_mutex_unlock(&real_lock);
	in_real_process = 1;
}

static void leave_real_process(void) {
	in_real_process = 0;
	pthread_rwlock_unlock(&variables_lock);
}

// The addresses of a process stay unused until so many more processes have ended. A connection that has outlived
// its process is recognized by everybody but the process that gets those addresses.
#define QUARANTINE 128

static long ended_processes;

// longest_ended returns the process that has ended first, or NULL.
static struct process *longest_ended(void) {
	struct process *first = NULL;
	for (struct process *p = processes; p; p = p->next) {
		if (p->ended && (!first || p->ended < first->ended)) first = p;
	}
	return first;
}

// add_process returns a process with new addresses, or NULL.
static struct process *add_process(void) {
	struct process *p = calloc(1, sizeof *p + DATA_SIZE + BSS_SIZE);
	if (!p || !heap_init(&p->heap)) {
		free(p);
		return NULL;
	}
	p->variables = (char *)(p + 1);
	p->next = processes;
	return processes = p;
}

static struct process *new_process(void) {
	struct process *old = longest_ended();
	struct process *p = old && ended_processes - old->ended >= QUARANTINE ? old : add_process();
	if (!p) p = old; // addresses are scarce on this machine
	if (!p) return NULL;
	heap_reset(&p->heap);
	p->ended = 0;
	memcpy(p->variables, initial_variables, DATA_SIZE + BSS_SIZE);
	return p;
}

static void free_process(struct process *p) {
	if (in_place == p) in_place = NULL;
	heap_discard(&p->heap);
	p->ended = ++ended_processes;
}

// owner_of returns the process in whose heap an argument points, or else the caller.
static struct process *owner_of(struct process *caller, void *argument) {
	if ((uintptr_t)argument <= INT32_MAX || heap_contains(&caller->heap, argument)) return caller;
	for (struct process *p = processes; p; p = p->next) {
		if (heap_contains(&p->heap, argument)) return p;
	}
	return caller;
}

// owner_of_call returns the process whose memory a call is about. SQLite's functions take their connection or
// statement first, so it is the first word of cgo's frame.
static struct process *owner_of_call(struct process *caller, void *frame) { return owner_of(caller, *(void **)frame); }
