// Each process has a heap of its own in one range of addresses. So the heap can be freed at once, an address
// tells its process, and the order of addresses is the same in every run. SQLite locks shared caches in that order.

#include <stdint.h>
#include <string.h>
#include <sys/mman.h>

#define HEAP_SIZE (16ul << 30)
#define HEAP_STEP (1ul << 20) // a multiple of every page size
#define SIZE_CLASSES 128

// The driver allocates single bytes as keys of a map, and loops over that map. They lie at the start of the heap, so
// that their addresses do not depend on other sizes, such as the length of the working directory.
#define KEYS_SIZE (512ul << 10)

// A block precedes the memory that malloc returns.
struct block {
	size_t size; // of that memory
	struct block *next_free;
};

struct heap {
	char *start;
	size_t used, writable;
	size_t used_by_keys; // of the first KEYS_SIZE bytes
	struct block *free[SIZE_CLASSES];
};

static size_t round_up(size_t n, size_t step) { return (n + step - 1) & -step; }

// reserve returns addresses that take no memory yet, or NULL.
static char *reserve(size_t size) {
	char *at = mmap(NULL, size, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (at == MAP_FAILED) return NULL;
	madvise(at, size, MADV_NOHUGEPAGE);
	return at;
}

// heap_reset makes a heap empty. Its memory must be new or discarded.
static void heap_reset(struct heap *h) {
	h->used = KEYS_SIZE;
	h->used_by_keys = 0;
	memset(h->free, 0, sizeof h->free);
}

// heap_init reports whether there is room for a heap. The lower half of its first address is always the same,
// and the runtime hashes only that half when the driver uses a C pointer as a key. It is INT_MIN, so that a small
// int with any padding behind it does not look like a pointer into the heap. See owner_of.
static int heap_init(struct heap *h) {
	char *at = reserve(HEAP_SIZE + (1ul << 32));
	if (!at) return 0;
	h->start = at + (uint32_t)(0x80000000 - (uintptr_t)at);
	heap_reset(h);
	return 1;
}

// heap_contains also knows the addresses from before a reset.
static int heap_contains(struct heap *h, void *p) { return (uintptr_t)p - (uintptr_t)h->start < h->writable; }

// size_class rounds a size up and returns its class. There are four classes for each power of two.
static int size_class(size_t *size) {
	if (*size == 1) return 0;
	if (*size <= 64) {
		*size = round_up(*size ? *size : 1, 16);
		return *size / 16;
	}
	int shift = 61 - __builtin_clzl(*size - 1);
	*size = round_up(*size, 1ul << shift);
	return 4 * (shift - 4) + (*size >> shift);
}

static struct block *block_of(void *p) { return (struct block *)p - 1; }

static void *heap_allocate(struct heap *h, size_t size) {
	if (size > HEAP_SIZE || !h->start) return NULL;
	int class = size_class(&size);
	struct block *b = h->free[class];
	if (b) {
		h->free[class] = b->next_free;
		return b + 1;
	}
	size_t *end = size == 1 && h->used_by_keys < KEYS_SIZE ? &h->used_by_keys : &h->used;
	size_t used = *end + sizeof *b + round_up(size, 16);
	if (used > h->writable) {
		size_t writable = round_up(used, HEAP_STEP);
		if (writable > HEAP_SIZE || mprotect(h->start, writable, PROT_READ | PROT_WRITE)) return NULL;
		h->writable = writable;
	}
	b = (struct block *)(h->start + *end);
	b->size = size;
	*end = used;
	return b + 1;
}

static void heap_free(struct heap *h, void *p) {
	struct block *b = block_of(p);
	if (b->size >= 4 * HEAP_STEP) { // a growing value would leave a large block in each class
		madvise((void *)round_up((uintptr_t)p, HEAP_STEP), b->size - HEAP_STEP, MADV_DONTNEED);
	}
	int class = size_class(&b->size);
	b->next_free = h->free[class];
	h->free[class] = b;
}

// heap_discard gives the memory back to the real machine.
static void heap_discard(struct heap *h) { madvise(h->start, h->writable, MADV_DONTNEED); }
