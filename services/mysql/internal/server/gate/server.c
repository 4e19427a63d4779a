// This file has all that the gate assumes about the internals of MySQL and MariaDB.
// ../probe_linux.go tests those assumptions before a server is used.
#include "gate.h"

#include <execinfo.h>
#include <signal.h>
#include <sys/mman.h>
#include <unwind.h>

static bool is_mariadb;

static void *symbol(const char *name) {
	void *address = dlsym(RTLD_DEFAULT, name);
	if (!address) die(dlerror());
	return address;
}

// Both servers tell a thread pool what a session is about to wait for. The gate poses as a pool.

enum { WAIT_SLEEP = 1, WAIT_ROW_LOCK = 3, WAIT_GLOBAL_LOCK = 4, WAIT_USER_LOCK = 7 };

static void begin_wait(void *thd, int reason) {
	if (reason == WAIT_SLEEP) current->announced = SLEEPING;
	if (reason == WAIT_ROW_LOCK) current->announced = ROW_LOCK;
	if (reason >= WAIT_GLOBAL_LOCK && reason <= WAIT_USER_LOCK) current->announced = OTHER_LOCK;
}

static void end_wait(void *thd) { current->announced = STALLED; }

// One thread of MySQL finds the deadlocks and the lock timeouts.
int pthread_setname_np(pthread_t handle, const char *name) {
	if (!strcmp(name, "ib_srv_lock_to")) thread_of(handle)->keeps_time = true;
	return 0;
}

// Neither server has a hook before a commit. But in both, ha_commit_trans acquires a metadata lock
// if and only if the transaction has written, and the lock's ticket comes from new(std::nothrow).
// So the gate pauses in that allocation. If the allocation fails, the server rolls back.

static struct function {
	char *begin, *end;
} commit, acquire_lock;

// function_at finds the end of a function in the tables of the unwinder, which need no symbol.
static struct function function_at(char *begin) {
	char *end = begin;
	while (_Unwind_FindEnclosingFunction(end + 1) == begin) end++; // It takes a return address.
	return (struct function){begin, end};
}

static struct function function_named(const char *name) { return function_at(symbol(name)); }

static bool contains(struct function f, char *address) { return address > f.begin && address <= f.end; }

static bool is_about_to_commit(void) {
	void *callers[7];
	int count = backtrace(callers, sizeof callers / sizeof *callers);
	for (int i = 1; i < count; i++) {
		if (contains(acquire_lock, callers[i - 1]) && contains(commit, callers[i])) return true;
	}
	return false;
}

// This is operator new(size_t, const std::nothrow_t &).
void *_ZnwmRKSt9nothrow_t(size_t size, const void *tag) {
	struct session *s = current ? current->session : NULL;
	if (s && !s->is_internal && is_about_to_commit()) {
		if (!s->is_aborted) wait_on(NULL, NEVER, COMMITTING);
		if (s->is_aborted) return NULL;
	}
	return REAL(_ZnwmRKSt9nothrow_t)(size, tag);
}

// The gate writes traps into the server's code where the server calls nothing that it can replace.

#if defined(__x86_64__)
static const unsigned char pause_code[] = {0xf3, 0x90}, trap_code[] = {0xcc, 0x90};
static char *trap_address(ucontext_t *context) { return (char *)context->uc_mcontext.gregs[REG_RIP] - 1; }
static void skip_trap(ucontext_t *context) {}
#else
static const uint32_t pause_code[] = {0xd5033fdf}, trap_code[] = {0xd4200000}; // These are isb and brk.
static char *trap_address(ucontext_t *context) { return (char *)context->uc_mcontext.pc; }
static void skip_trap(ucontext_t *context) { context->uc_mcontext.pc += sizeof trap_code; }
#endif

static void set_trap(char *at) {
	char *page = at - (uintptr_t)at % getpagesize(), *end = at + sizeof trap_code;
	if (mprotect(page, end - page, PROT_READ | PROT_WRITE)) die("mprotect");
	memcpy(at, trap_code, sizeof trap_code);
	if (mprotect(page, end - page, PROT_READ | PROT_EXEC)) die("mprotect");
	__builtin___clear_cache(at, end);
}

// In MySQL, a new thread of InnoDB and its creator spin until each has seen the other. trap_spin
// replaces the pause instructions of such a loop with a trap that yields.
static void trap_spin(struct function f) {
	for (char *at = f.begin; (at = memmem(at, f.end - at, pause_code, sizeof pause_code));) set_trap(at);
}

// These functions begin something that is not simulated. A trap at their entry also catches the
// statements that no request shows, such as dynamic SQL in a procedure.
static struct refusal {
	const char *feature, *in_mariadb, *in_mysql;
	char *entry;
} refusals[] = {
	{
		.feature = "the event scheduler",
		.in_mariadb = "_ZN6Events12create_eventEP3THDP16Event_parse_data",
		.in_mysql = "_ZN6Events12create_eventEP3THDP16Event_parse_datab",
	},
	{
		.feature = "replication",
		.in_mariadb = "_Z13change_masterP3THDP11Master_infoPb",
		.in_mysql = "_Z17change_master_cmdP3THD",
	},
	{
		.feature = "a plugin",
		.in_mariadb = "_Z20mysql_install_pluginP3THDPK25st_mysql_const_lex_stringS3_",
		.in_mysql = "_ZN22Sql_cmd_install_plugin7executeEP3THD",
	},
	{
		.feature = "a shutdown from SQL",
		.in_mariadb = "_Z10kill_mysqlP3THD",
		.in_mysql = "_Z8shutdownP3THD25mysql_enum_shutdown_level",
	},
	{0},
};

static void trap_refusals(void) {
	for (struct refusal *r = refusals; r->feature; r++) {
		r->entry = symbol(is_mariadb ? r->in_mariadb : r->in_mysql);
		set_trap(r->entry);
	}
}

static void handle_trap(int signal, siginfo_t *info, void *context) {
	for (struct refusal *r = refusals; r->feature; r++) {
		if (r->entry == trap_address(context)) refuse(FEATURE, r->feature);
	}
	skip_trap(context); // Every other trap is in a spin loop.
	sched_yield();
}

// prepare_server is called before the main function of the server.
void prepare_server(void) {
	is_mariadb = dlsym(RTLD_DEFAULT, "thread_scheduler");
	sigaction(SIGTRAP, &(struct sigaction){.sa_sigaction = handle_trap, .sa_flags = SA_SIGINFO}, NULL);
	if (is_mariadb) return;
	trap_spin(function_named("_ZN9IB_thread5startEv"));
	trap_spin(function_named("_ZN9IB_thread4waitENS_5StateE"));
}

// prepare_thread is called before a thread is created. Only a starting server creates several
// threads before it waits for the first of them, so later threads never spin.
void prepare_thread(void *start, void *argument) {
	enum { RUN = 2 }; // This is the virtual method of std::thread::_State that is the thread's body.
	Dl_info info;
	if (is_mariadb || acceptor || !dladdr(start, &info) || !strstr(info.dli_fname, "libstdc++")) return;
	trap_spin(function_at((*(char ***)argument)[RUN]));
}

static void hook_mariadb(void) {
	enum { THD_WAIT_BEGIN = 5, THD_WAIT_END }; // These are words of struct scheduler_functions.
	void **callbacks = *(void ***)symbol("thread_scheduler");
	callbacks[THD_WAIT_BEGIN] = begin_wait;
	callbacks[THD_WAIT_END] = end_wait;
	thread_of(*(pthread_t *)symbol("timer_thread"))->keeps_time = true; // It enforces max_statement_time.
	commit = function_named("_Z15ha_commit_transP3THDb");
	acquire_lock = function_named("_ZN11MDL_context12acquire_lockEP11MDL_requestd");
}

static void hook_mysql(void) {
	static void *callbacks[3] = {begin_wait, end_wait}; // This is a struct THD_event_functions.
	*(void ***)symbol("_ZN26Connection_handler_manager15event_functionsE") = callbacks;
	commit = function_named("_Z15ha_commit_transP3THDbb");
	acquire_lock = function_named("_ZN11MDL_context12acquire_lockEP11MDL_requestm");
}

// hook_server is called when the server is ready for its first connection.
void hook_server(void) {
	if (is_mariadb) hook_mariadb();
	else hook_mysql();
	trap_refusals();
	is_about_to_commit(); // The first backtrace loads a library, which no fork should pay for.
}

// skip_connection_ids advances the counter of connection IDs. The counter never goes back, so a run
// repeats no ID that an open session has or that a reused first start has stored.
static void skip_connection_ids(uint16_t count) {
	if (is_mariadb) {
		*(uint64_t *)symbol("global_thread_id") += count;
		return;
	}
	void *manager = *(void **)symbol("_ZN18Global_THD_manager11thd_managerE");
	uint32_t (*take)(void *) = symbol("_ZN18Global_THD_manager17get_new_thread_idEv");
	void (*release)(void *, uint32_t) = symbol("_ZN18Global_THD_manager17release_thread_idEj");
	void (*set_next)(void *, uint32_t) = symbol("_ZN18Global_THD_manager21set_thread_id_counterEj");
	uint32_t next = take(manager);
	release(manager, next);
	set_next(manager, next + count);
}

// seed_server renews what the server has derived from the time and the machine at its start.
void seed_server(void) {
	skip_connection_ids((uint16_t)random_state); // The state is still the seed.
	*(time_t *)symbol("server_start_time") = time(NULL);
	*(uint64_t *)symbol("uuid_value") += (uint32_t)draw(); // This is the counter of UUID_SHORT().
	if (is_mariadb) {
		void (*end_uuids)(void) = symbol("my_uuid_end");
		void (*begin_uuids)(unsigned long, unsigned long) = symbol("my_uuid_init");
		uint64_t seed = draw();
		end_uuids();
		begin_uuids(seed >> 32, (uint32_t)seed);
	}
}
