// Waits for five seconds in every way at once. The scenario steps the wall clock after one second. Each wait for a date
// must end after `argv[1]` seconds, and each wait for a duration after five. `argv[2]` is the size of the step.
#define _GNU_SOURCE
#include <errno.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define CHECK(condition) ((condition) ? (void)0 : (printf("line %d: %s\n", __LINE__, #condition), exit(1)))

// Runs statements in a child process, and checks how many seconds they take.
#define TAKES(seconds, ...) \
    if (!fork()) { \
        __VA_ARGS__; \
        CHECK(tenths_elapsed() == 10 * (seconds)); \
        exit(0); \
    }

static struct timespec start, date, duration = {5}, uptime;
static uint64_t expiries;

static long tenths_elapsed(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return ((now.tv_sec - start.tv_sec) * 1000 + (now.tv_nsec - start.tv_nsec) / 1000000 + 50) / 100;
}

static int timer_file(int flags, struct timespec first, long interval) {
    int fd = timerfd_create(CLOCK_REALTIME, 0);
    CHECK(timerfd_settime(fd, flags, &(struct itimerspec){{interval}, first}, 0) == 0);
    return fd;
}

static void await_timer(int flags, struct timespec first) {
    timer_t timer;
    sigset_t signals;
    sigfillset(&signals), sigprocmask(SIG_BLOCK, &signals, 0);
    timer_create(CLOCK_REALTIME, 0, &timer);
    timer_settime(timer, flags, &(struct itimerspec){{0}, first}, 0);
    CHECK(sigwaitinfo(&signals, 0) == SIGALRM);
}

int main(int count, char **arguments) {
    int dated = atoi(arguments[1]), step = atoi(arguments[2]), status, failures = 0;
    clock_gettime(CLOCK_MONOTONIC, &start), clock_gettime(CLOCK_REALTIME, &date);
    uptime = start, uptime.tv_sec += 5, date.tv_sec += 5;
    pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    pthread_cond_t condition = PTHREAD_COND_INITIALIZER;
    sem_t semaphore;
    pthread_mutex_lock(&mutex), sem_init(&semaphore, 0, 0);

    TAKES(dated, clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &date, 0));
    TAKES(dated, CHECK(pthread_cond_timedwait(&condition, &mutex, &date) == ETIMEDOUT));
    TAKES(dated, CHECK(sem_timedwait(&semaphore, &date) && errno == ETIMEDOUT));
    TAKES(dated, await_timer(TIMER_ABSTIME, date));
    // A periodic timer counts the periods that a step has skipped.
    TAKES(dated, CHECK(read(timer_file(TFD_TIMER_ABSTIME, date, 60), &expiries, 8) == 8 && expiries == (step > 60 ? step / 60 : 1)));

    TAKES(5, clock_nanosleep(CLOCK_REALTIME, 0, &duration, 0));
    TAKES(5, clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &uptime, 0));
    TAKES(5, pthread_cond_clockwait(&condition, &mutex, CLOCK_MONOTONIC, &uptime));
    TAKES(5, await_timer(0, duration));
    TAKES(5, CHECK(read(timer_file(0, duration, 0), &expiries, 8) == 8));

    int cancellable = timer_file(TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET, date, 0);
    TAKES(step ? 1 : 5, CHECK(read(cancellable, &expiries, 8) == 8 ? !step : step && errno == ECANCELED));

    while (wait(&status) > 0) failures += status != 0;
    return failures;
}
