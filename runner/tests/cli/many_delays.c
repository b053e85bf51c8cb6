// The test fails if it is delayed often enough between two readings of the clock. The seed decides how often that is.
#include <pthread.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

static volatile int counter;

static void *idle(void *unused) {
    pause();
    return unused;
}

static long now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000000000 + time.tv_nsec;
}

int main(void) {
    unsigned char byte;
    getentropy(&byte, 1);
    int needed = byte < 128 ? 1 : 10, delays = 0;
    pthread_t thread;
    pthread_create(&thread, NULL, idle, NULL);
    for (int round = 0; round < 200 && delays < needed; round++) {
        usleep(10);
        long start = now();
        __sync_fetch_and_add(&counter, 1);
        delays += now() - start > 1000;
    }
    printf("%d of %d delays\n", delays, needed);
    return delays == needed;
}
