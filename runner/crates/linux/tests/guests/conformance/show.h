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
