package verdicts

/*
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

static void *create(void *path) { return fopen(path, "w"); }

static int act(int what) {
	pthread_t thread;
	switch (what) {
	case 1: return open("by-c", O_WRONLY | O_CREAT, 0600);
	case 2: return socket(AF_UNIX, SOCK_STREAM, 0);
	case 3: return unlink("for-c");
	case 5: _exit(3);
	case 4: return pthread_create(&thread, 0, create, "by-c") || pthread_join(thread, 0);
	}
	return close(open("go.mod", O_RDONLY));
}
*/
import "C"

func act(what int) int { return int(C.act(C.int(what))) }
