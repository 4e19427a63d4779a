// The gate looks up symbols by name. Each lookup touches the tables of many libraries, which is slow in a new process.
// So the linker collects all lookups in one section, and the launcher makes them before its first fork.
//
// This file is a part of gate.c.

struct lookup {
	void *scope;
	const char *name;
	void *address;
	bool is_done;
};

extern struct lookup __start_lookups[], __stop_lookups[];

static void *look_up(struct lookup *l) {
	if (!l->is_done) l->address = dlsym(l->scope, l->name);
	l->is_done = true;
	return l->address;
}

static void look_up_all(void) {
	for (struct lookup *l = __start_lookups; l < __stop_lookups; l++) look_up(l);
}

static void *required(void *address, const char *name) {
	if (!address) {
		fprintf(stderr, "this build of PostgreSQL does not export %s\n", name);
		_exit(2);
	}
	return address;
}

#define LOOK_UP(scope, name) \
	({ static struct lookup l __attribute__((section("lookups"), aligned(sizeof(void *)))) = {scope, name}; look_up(&l); })

// REAL is the function that the gate's function of the same name hides.
#define REAL(f) ((typeof(f) *)LOOK_UP(RTLD_NEXT, #f))

// SYMBOL is the address of a function or a variable of the server. OPTIONAL_SYMBOL may be NULL.
#define OPTIONAL_SYMBOL(name) LOOK_UP(RTLD_DEFAULT, name)
#define SYMBOL(name) required(OPTIONAL_SYMBOL(name), name)
