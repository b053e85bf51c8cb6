// Signals and timers that are read from descriptors.
#include "show.h"
#include <sys/signalfd.h>
#include <sys/timerfd.h>

int main(void) {
    sigset_t set;
    sigemptyset(&set), sigaddset(&set, SIGURG), sigaddset(&set, SIGCHLD);
    sigprocmask(SIG_BLOCK, &set, NULL);
    struct signalfd_siginfo info[3];
    int fd = signalfd(-1, &set, SFD_NONBLOCK);
    SHOW(conditions(fd, 0));
    SHOW(read(fd, info, sizeof info));
    pid_t child = CHILD(kill(getppid(), SIGURG); exit(5));
    SHOW(conditions(fd, POLLIN));
    SHOW(status_of(child));
    SHOW(read(fd, info, 8));
    SHOW(read(fd, info, sizeof info));
    for (int i = 0; i < 2; i++)
        printf("%d %d %d %d\n", info[i].ssi_signo, info[i].ssi_code, info[i].ssi_status, info[i].ssi_pid == child);
    SHOW(conditions(fd, 0));
    SHOW((raise(SIGURG), conditions(fd, 0)));
    SHOW((sigdelset(&set, SIGURG), signalfd(fd, &set, 0) == fd));
    SHOW(conditions(fd, 0));
    SHOW(write(fd, info, 8));

    uint64_t count;
    struct itimerspec left;
    SHOW(timerfd_gettime(fd, &left));
    SHOW(timerfd_create(99, 0));
    fd = timerfd_create(CLOCK_MONOTONIC, 0);
    SHOW(signalfd(fd, &set, 0));
    SHOW(timerfd_settime(fd, 0, &(struct itimerspec){{7, 0}, {150, 0}}, NULL));
    SHOW((timerfd_gettime(fd, &left), left.it_interval.tv_sec + left.it_value.tv_sec / 100));
    SHOW(conditions(fd, 0));
    SHOW(timerfd_settime(fd, 0, &(struct itimerspec){{0, 0}, {0, 5000000}}, NULL));
    SHOW(read(fd, &count, 4));
    SHOW((read(fd, &count, 8), count));
    SHOW(timerfd_settime(fd, 0, &(struct itimerspec){{0, 1000000}, {0, 1000000}}, NULL));
    SHOW((usleep(20000), read(fd, &count, 8), count >= 19));
    SHOW(timerfd_settime(fd, TFD_TIMER_ABSTIME, &(struct itimerspec){{0, 0}, {1, 0}}, NULL));
    SHOW(conditions(fd, POLLIN));
    SHOW((timerfd_settime(fd, 0, &(struct itimerspec){0}, NULL), conditions(fd, 0)));
}
