// Private mappings of a file that changes, processor time, devices with offsets, and resets of Unix sockets.
#include "show.h"
#include <sys/mman.h>
#include <sys/socket.h>

static long milliseconds(clockid_t clock) {
    struct timespec time;
    clock_gettime(clock, &time);
    return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

int main(void) {
    int file = open("file", O_RDWR | O_CREAT, 0644), ends[2];
    SHOW(write(file, "hello", 5));
    volatile char *view = mmap(NULL, 8192, PROT_READ | PROT_WRITE, MAP_PRIVATE, file, 0);
    SHOW(pwrite(file, "J", 1, 0));
    SHOW(view[0]);
    view[1] = 'X';
    SHOW(msync((void *)view, 4096, MS_SYNC));
    READ(pread(file, buffer, 5, 0));
    SHOW(close(file) + unlink("file"));
    SHOW(madvise((void *)view, 4096, MADV_DONTNEED));
    SHOW(view[1]);
    SHOW(WEXITSTATUS(status_of(CHILD(signal(SIGBUS, _exit), view[5000]))));

    for (clockid_t clock = CLOCK_PROCESS_CPUTIME_ID; clock <= CLOCK_THREAD_CPUTIME_ID; clock++) {
        long start = milliseconds(clock);
        usleep(200000);
        SHOW(milliseconds(clock) - start < 100);
        while (milliseconds(clock) < start + 2) {}
    }

    READ(pread(open("/dev/zero", O_RDONLY), buffer, 4, 9));
    SHOW(pwrite(open("/dev/null", O_WRONLY), buffer, 4, 9));

    SHOW(socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
    SHOW(send(ends[0], buffer, 150000, MSG_DONTWAIT));
    SHOW(write(ends[1], "last", 4));
    SHOW(close(ends[1]));
    for (int i = 0; i < 3; i++) READ(read(ends[0], buffer, 4));
}
