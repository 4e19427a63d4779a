// This stands for package sqlite, and calls driver.c as two processes.

#include "../c/libc.c"

#include <assert.h>

void **go_entries;
void crosscall2(void (*fn)(void *), void *frame, int size, size_t context) {}

int count(void *), is_stepping(void *), sync_file(void *), grow(void *);

static void *no_object;

static struct message start(struct process *p, int (*fn)(void *), void *frame) {
	struct message m = {.process = p, .fn = fn, .frame = frame};
	resume(&m);
	return m;
}

static long count_in(struct process *p) { return start(p, count, &no_object).args[0]; }

static int natively(int (*fn)(void *)) { return call_natively(&(struct message){.fn = fn, .frame = &no_object}); }

int main(void) {
	// Each process has its own variables.
	assert(natively(count) == 102);
	struct process *a = new_process(), *b = new_process();
	assert(count_in(a) == 102 && count_in(a) == 104 && count_in(b) == 102);
	assert(natively(count) == 104 && count_in(a) == 106);

	// A call has the connection in whichever thread it runs.
	assert(start(a, is_stepping, &no_object).args[0] == 1);

	// A system call suspends its call, except outside of a node.
	struct message first = start(a, sync_file, &no_object), second = start(b, sync_file, &no_object);
	assert(first.request == SYSTEM_CALL && first.args[0] == SYS_fsync && first.args[1] == 1234);
	assert(natively(sync_file) == EBADF);
	first.answer = -EIO;
	resume(&first);
	assert(first.request == RETURNED && first.args[0] == EIO);

	// The keys of the driver have the same addresses, whatever else a process has allocated.
	heap_allocate(&a->heap, 100);
	assert((uint32_t)(uintptr_t)heap_allocate(&a->heap, 1) == (uint32_t)(uintptr_t)heap_allocate(&b->heap, 1));

	// A process can end in a call. Its memory is freed, and is still known as foreign.
	char *block = NULL;
	assert(start(b, grow, &block).args[0] == 1);
	end_process(&second);
	assert(second.call == unused_calls && *block == 0);
	assert(start(a, count, &block).request == BELONGS_TO_OTHER);

	// Its place is used again, with new variables.
	for (int i = 0; i < QUARANTINE; i++) free_process(new_process());
	assert(new_process() == b && count_in(b) == 102);
	assert(start(a, count, &block).request == BELONGS_TO_OTHER);
	return 0;
}
