// These functions would block the only kernel thread. They suspend a coroutine instead.
#include "gate.h"

#include <linux/futex.h>
#include <signal.h>
#include <sys/select.h>

int64_t nanoseconds(const struct timespec *t) {
	return !t || t->tv_sec >= NEVER / SECOND ? NEVER : t->tv_sec * SECOND + t->tv_nsec;
}

int64_t later(int64_t time, int64_t duration) { return duration > NEVER - time ? NEVER : time + duration; }

static int64_t until(clockid_t clock, const struct timespec *deadline) {
	int64_t time = nanoseconds(deadline);
	return time == NEVER ? NEVER : time - read_clock(clock);
}

// Locks

#define ACQUIRE(attempt) ({ \
	int error; \
	for (bool is_retry = false; (error = (attempt)) == EBUSY; is_retry = true) wait_for_others(is_retry); \
	error; \
})

int pthread_mutex_lock(pthread_mutex_t *m) {
	use_slice();
	return ACQUIRE(pthread_mutex_trylock(m));
}

int pthread_rwlock_rdlock(pthread_rwlock_t *l) { return ACQUIRE(pthread_rwlock_tryrdlock(l)); }
int pthread_rwlock_wrlock(pthread_rwlock_t *l) { return ACQUIRE(pthread_rwlock_trywrlock(l)); }

// Condition variables

// A condition takes the place of a pthread_cond_t. Its zero value uses the wall clock.
struct __attribute__((may_alias)) condition {
	clockid_t clock;
	bool has_had_waiters;
};

int pthread_cond_init(pthread_cond_t *c, const pthread_condattr_t *attributes) {
	memset(c, 0, sizeof *c);
	return attributes ? pthread_condattr_getclock(attributes, &((struct condition *)c)->clock) : 0;
}

int pthread_cond_destroy(pthread_cond_t *c) { return 0; }

static int await_condition(pthread_cond_t *c, pthread_mutex_t *m, int64_t timeout) {
	((struct condition *)c)->has_had_waiters = true;
	pthread_mutex_unlock(m);
	bool is_signaled = wait_on(c, timeout, current->announced);
	pthread_mutex_lock(m);
	return is_signaled ? 0 : ETIMEDOUT;
}

int pthread_cond_wait(pthread_cond_t *c, pthread_mutex_t *m) { return await_condition(c, m, NEVER); }

int pthread_cond_timedwait(pthread_cond_t *c, pthread_mutex_t *m, const struct timespec *t) {
	return await_condition(c, m, until(((struct condition *)c)->clock, t));
}

int pthread_cond_clockwait(pthread_cond_t *c, pthread_mutex_t *m, clockid_t clock, const struct timespec *t) {
	return await_condition(c, m, until(clock, t));
}

static int notify(pthread_cond_t *c, int most) {
	if (((struct condition *)c)->has_had_waiters) wake(c, most);
	return 0;
}

int pthread_cond_signal(pthread_cond_t *c) { return notify(c, 1); }
int pthread_cond_broadcast(pthread_cond_t *c) { return notify(c, INT32_MAX); }

// Futexes are behind the latches of MariaDB and the futures of C++.

static long futex(int *word, int operation, int value, const struct timespec *t) {
	int command = operation & FUTEX_CMD_MASK;
	if (command == FUTEX_WAKE) {
		int count = wake(word, value);
		if (count) give_way(); // Otherwise a loop could take its latch again forever.
		return count;
	}
	if (command != FUTEX_WAIT && command != FUTEX_WAIT_BITSET) die("an unknown operation on a futex");
	if (*word != value) return errno = EAGAIN, -1;
	clockid_t clock = operation & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
	if (wait_on(word, command == FUTEX_WAIT ? nanoseconds(t) : until(clock, t), STALLED)) return 0;
	return errno = ETIMEDOUT, -1;
}

long syscall(long number, ...) {
	long a[6];
	va_list list;
	va_start(list, number);
	for (int i = 0; i < 6; i++) a[i] = va_arg(list, long);
	va_end(list);
	if (number == SYS_futex) return futex((int *)a[0], a[1], a[2], (struct timespec *)a[3]);
	if (number == SYS_clock_gettime) return clock_gettime(a[0], (struct timespec *)a[1]);
	return REAL(syscall)(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}

// Sleeps

static int sleep_for(int64_t duration) {
	wait_on(NULL, duration, STALLED);
	return 0;
}

int sched_yield(void) { return sleep_for(0); }
int nanosleep(const struct timespec *t, struct timespec *left) { return sleep_for(nanoseconds(t)); }
int usleep(useconds_t n) { return sleep_for(n * MICROSECOND); }
unsigned sleep(unsigned n) { return sleep_for(n * SECOND); }

int select(int count, fd_set *reads, fd_set *writes, fd_set *errors, struct timeval *t) {
	if (count > 0 || !t) return REAL(select)(count, reads, writes, errors, t);
	return sleep_for(t->tv_sec * SECOND + t->tv_usec * MICROSECOND);
}

// Timers are the only source of signals. MySQL uses them for max_execution_time.

static struct timer {
	struct timer *next;
	struct sigevent event;
	struct thread *owner; // This thread has set the timer. It is NULL while the timer is stopped.
	int64_t deadline;
	bool is_pending;
} *timers;

int timer_create(clockid_t clock, struct sigevent *event, timer_t *id) {
	struct timer *t = allocate(sizeof *t);
	*t = (struct timer){.next = timers, .event = *event};
	*id = timers = t;
	return 0;
}

int timer_delete(timer_t id) {
	struct timer **link = &timers;
	while (*link != id) link = &(*link)->next;
	*link = (*link)->next;
	free(id);
	return 0;
}

int timer_settime(timer_t id, int flags, const struct itimerspec *value, struct itimerspec *old) {
	struct timer *t = id;
	if (old) *old = (struct itimerspec){.it_value.tv_nsec = t->owner != NULL}; // Nonzero means not fired.
	int64_t duration = nanoseconds(&value->it_value);
	t->owner = duration ? current : NULL;
	t->deadline = later(monotonic_time, duration);
	return 0;
}

static struct timer *timer_of(struct thread *owner) {
	struct timer *t = timers;
	while (t && t->owner != owner) t = t->next;
	return t;
}

int64_t timer_deadline(struct thread *owner) {
	struct timer *t = timer_of(owner);
	return t ? t->deadline : NEVER;
}

static void *notify_in_thread(void *timer) {
	struct sigevent event = ((struct timer *)timer)->event;
	event.sigev_notify_function(event.sigev_value);
	return NULL;
}

// fire_timer delivers the event of a thread's timer. It returns false if the timer is not due.
bool fire_timer(struct thread *owner) {
	struct timer *t = timer_of(owner);
	if (!t || t->deadline > monotonic_time) return false;
	t->owner = NULL;
	if (t->event.sigev_notify == SIGEV_THREAD) {
		pthread_t handle;
		pthread_create(&handle, NULL, notify_in_thread, t);
		pthread_detach(handle);
	} else {
		t->is_pending = true;
		wake(&timers, INT32_MAX);
	}
	return true;
}

int sigwaitinfo(const sigset_t *set, siginfo_t *info) {
	for (;; wait_on(&timers, NEVER, STALLED)) {
		for (struct timer *t = timers; t; t = t->next) {
			if (!t->is_pending || !sigismember(set, t->event.sigev_signo)) continue;
			t->is_pending = false;
			if (info) *info = (siginfo_t){.si_signo = t->event.sigev_signo, .si_value = t->event.sigev_value};
			return t->event.sigev_signo;
		}
	}
}

int sigwait(const sigset_t *set, int *signal) {
	*signal = sigwaitinfo(set, NULL);
	return 0;
}

// The signal would reach the donor. No thread is in a system call that needs to be interrupted.
int pthread_kill(pthread_t handle, int signal) { return 0; }
