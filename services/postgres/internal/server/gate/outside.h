// The server changes and reaches nothing outside its directory. confine.h comes from package host, which shares it with the gate of MySQL.
//
// This file is a part of gate.c.
#include "confine.h"

// refuse ends the process with an error of PostgreSQL. A client gets it with its statement, and the log has it too.
// The error is fatal, so that no EXCEPTION clause can hide it. The format has one %s.
static _Noreturn void refuse(const char *format, const char *value) {
	enum { FATAL = 22 };
	const char state[] = "FL001"; // RefusedByGate in ../backend_linux.go
	int code = 0;
	for (int i = 0; state[i]; i++) code |= (state[i] - '0') << 6 * i; // as MAKE_SQLSTATE does

	bool (*begin_error)(int, const char *) = SYMBOL("errstart");
	int (*set_code)(int) = SYMBOL("errcode");
	int (*set_message)(const char *, ...) = SYMBOL("errmsg_internal");
	void (*raise_error)(const char *, int, const char *) = SYMBOL("errfinish");
	begin_error(FATAL, NULL);
	set_code(code);
	set_message(format, value);
	raise_error("gate", 0, __func__);
	_exit(2);
}

static void refuse_write(const char *path) {
	refuse("not simulated: a write to %s, which is outside the private server's directory; "
		"leave out the tablespace, the export or the setting that names this path, or use COPY TO STDOUT", path);
}

static void refuse_program(const char *command) {
	refuse("not simulated: the program \"%s\", which could write outside the private server's directory; "
		"leave the statement out in the test, or use COPY with STDIN or STDOUT", command);
}

static void refuse_peer(const char *address) {
	refuse("not simulated: a connection from the private server to %s, which is outside the simulation; "
		"leave out the call of dblink or the foreign table, or put an ordinary table in its place", address);
}

// Only an extension forks a backend. A refusal in the child would come too late, because the child shares the session.
static _Noreturn void refuse_fork(void) {
	refuse("not simulated: %s, which could write outside the private server's directory; "
		"leave the statement out in the test", "a child process of a session");
}
