// The server changes and reaches nothing outside its directory. confine.h comes from package host, which
// shares it with the gate of PostgreSQL.
#include "gate.h"

#include "confine.h"

void confine_server(void) { confine(); }

static void refuse_write(const char *path) { refuse(OUTSIDE_PATH, path); }
static void refuse_peer(const char *address) { refuse(OUTSIDE_PEER, address); }
static void refuse_program(const char *command) { refuse(FEATURE, "another program"); }

// Only a crashing server forks, to let addr2line print its stack. It prints a plainer stack if that
// fails, while a refusal would hide the crash.
pid_t fork(void) { return errno = EAGAIN, -1; }
