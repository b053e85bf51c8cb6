// Each program here prints the results of system calls, and must print the same on the real kernel
// and in the simulation. So it prints nothing that depends on the user, the file system or timing.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static inline long show(int line, const char *code, long result) {
    printf("%d: %s = %ld %s\n", line, code, result, result == -1 ? strerror(errno) : "");
    return result;
}

// Prints an expression and its value, with the error if that is -1.
#define SHOW(...) show(__LINE__, #__VA_ARGS__, (long)(__VA_ARGS__))

// Makes a particular system call, where the C library might choose another.
#define CALL(name, ...) SHOW(syscall(SYS_##name, ##__VA_ARGS__))

// Prints what a read into `buffer` returns.
#define READ(...) (memset(buffer, '.', 16), SHOW(__VA_ARGS__), print_buffer())

static char buffer[1 << 20];

static inline void print_buffer(void) {
    for (int i = 0; i < 16; i++) putchar(buffer[i] ? buffer[i] : '0');
    putchar('\n');
}

// Runs statements in a child process, and evaluates to the child's PID.
#define CHILD(...) ({ fflush(stdout); pid_t id_ = fork(); if (!id_) { __VA_ARGS__; exit(0); } id_; })

// Waits for a child, and returns its status.
static inline int status_of(pid_t child) {
    int status;
    return waitpid(child, &status, 0) == child ? status : -1;
}

// Waits for one of the given poll events, unless that is 0, and returns the descriptor's current events.
static inline int conditions(int fd, short awaited) {
    if (awaited) poll(&(struct pollfd){fd, awaited, 0}, 1, 10000);
    struct pollfd entry = {fd, POLLIN | POLLOUT | POLLRDHUP, 0};
    return poll(&entry, 1, 0) < 0 ? -1 : entry.revents;
}
