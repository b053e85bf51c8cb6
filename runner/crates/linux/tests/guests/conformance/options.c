// Signal-driven I/O, timers of processor time, the flags of a single write, old versions of `capget`, the usual users,
// and the limit on processes.
#include "show.h"
#include <grp.h>
#include <linux/capability.h>
#include <pwd.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/socket.h>

static volatile int signals;
static void count(int signal) { signals++; }

static void signal_driven(int reader, int writer) {
    SHOW(fcntl(reader, F_SETOWN, getpid()));
    SHOW(fcntl(reader, F_GETOWN) == getpid());
    SHOW(write(writer, "a", 1), signals);
    SHOW(ioctl(reader, FIOASYNC, &(int){1}));
    SHOW(fcntl(reader, F_GETFL) & O_ASYNC);
    SHOW(write(writer, "b", 1), signals);
    SHOW(read(reader, buffer, 2), signals);
    SHOW(fcntl(reader, F_SETFL, 0));
    SHOW(write(writer, "c", 1), signals);
    SHOW(fcntl(reader, F_SETFL, O_ASYNC));
    SHOW(close(writer), signals);
    SHOW(close(reader), signals);
}

static void only_work_counts(clockid_t clock) {
    timer_t timer;
    signals = 0;
    SHOW(timer_create(clock, &(struct sigevent){.sigev_signo = SIGIO}, &timer));
    SHOW(timer_settime(timer, 0, &(struct itimerspec){.it_value.tv_nsec = 50000000}, NULL));
    SHOW(usleep(100000), signals);
    while (!signals) sched_yield();
}

int main(void) {
    int ends[2], file = open("file", O_RDWR | O_CREAT, 0644);
    signal(SIGIO, count);
    SHOW(pipe(ends));
    signal_driven(ends[0], ends[1]);
    SHOW(socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
    signal_driven(ends[0], ends[1]);
    only_work_counts(CLOCK_THREAD_CPUTIME_ID);
    only_work_counts(CLOCK_PROCESS_CPUTIME_ID);

    SHOW(pwritev2(file, &(struct iovec){"hello", 5}, 1, -1, RWF_DSYNC));
    SHOW(pwritev2(file, &(struct iovec){"J", 1}, 1, 0, RWF_SYNC));
    READ(preadv2(file, &(struct iovec){buffer, 9}, 1, 0, RWF_HIPRI));
    SHOW(pwritev2(file, &(struct iovec){"x", 1}, 1, 0, 1 << 30));

    for (int i = 0; i < 2; i++) {
        memset(buffer, 1, 16);
        CALL(capget, &(struct __user_cap_header_struct){i ? 5 : _LINUX_CAPABILITY_VERSION_1}, buffer);
        SHOW(buffer[12]);
    }
    printf("%s %s\n", getpwuid(0)->pw_name, getgrgid(0)->gr_name);

    for (int i = 0; i < 2; i++) SHOW(read(open("/proc/sys/kernel/random/uuid", O_RDONLY), buffer + 64 * i, 64));
    SHOW(memcmp(buffer, buffer + 64, 36) != 0);

    // The limit does not apply to root.
    if (getuid() == 0 && setuid(65534)) return 1;
    SHOW(setrlimit(RLIMIT_NPROC, &(struct rlimit){0, 0}));
    SHOW(fork());
}
