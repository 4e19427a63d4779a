// The server sees simulated clocks, random bytes from the seed, and the same machine everywhere.
#include "gate.h"

#include <sys/resource.h>
#include <sys/time.h>

int64_t wall_time = 946684800 * SECOND - 3600 * SECOND; // The server starts before the year 2000.
int64_t monotonic_time = 3600 * SECOND;

// The monotonic clock of internal sessions is ahead by this much. MariaDB refreshes its tables of
// lock waits only if that clock has advanced by 100 ms since their last use.
int64_t internal_lead;

int64_t read_clock(clockid_t clock) {
	if (!threads->next) { // Before its first thread, the server calibrates timers by spinning on the clocks.
		wall_time += MILLISECOND;
		monotonic_time += MILLISECOND;
	}
	if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) return wall_time;
	bool is_internal = current && current->session && current->session->is_internal;
	return monotonic_time + (is_internal ? internal_lead : 0);
}

int clock_gettime(clockid_t clock, struct timespec *t) {
	int64_t now = read_clock(clock);
	*t = (struct timespec){now / SECOND, now % SECOND};
	return 0;
}

int gettimeofday(struct timeval *t, void *zone) {
	int64_t now = read_clock(CLOCK_REALTIME);
	*t = (struct timeval){now / SECOND, now % SECOND / MICROSECOND};
	return 0;
}

time_t time(time_t *t) {
	if (t) *t = wall_time / SECOND;
	return wall_time / SECOND;
}

uint64_t random_state;

// draw returns the next number of SplitMix64.
uint64_t draw(void) {
	uint64_t z = random_state += 0x9e3779b97f4a7c15;
	z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
	z = (z ^ z >> 27) * 0x94d049bb133111eb;
	return z ^ z >> 31;
}

// RAND_bytes is the generator of OpenSSL.
int RAND_bytes(unsigned char *bytes, int length) {
	for (int i = 0; i < length; i++) bytes[i] = draw();
	return 1;
}

int gethostname(char *name, size_t size) {
	snprintf(name, size, "faultline");
	return 0;
}

int sched_getcpu(void) { return 0; }

// MySQL gives its page cleaner the highest priority, which the whole process would get.
int setpriority(__priority_which_t which, id_t who, int priority) { return 0; }

// MariaDB mixes the process ID into UUIDs and into the names of temporary tables. This ID is above
// the limit of Linux, so a signal to it reaches no process.
pid_t getpid(void) { return 1 << 23; }
