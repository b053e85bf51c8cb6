// Calls a function that looks like a polling loop, but only jumps backwards once. Exits with 1 if that takes simulated time.

#include <pthread.h>
#include <time.h>
#include <unistd.h>

void wait_for(int *flag);
__asm__(".text; .type wait_for, @function; wait_for: .cfi_startproc; jmp 2f\n"
        "1: cmpl $0, (%rdi); jne 3f\n"
        "2: jmp 1b\n"
        "3: ret; .cfi_endproc; .size wait_for, . - wait_for");

static void *nested(void *flag) {
    wait_for(flag);
    return NULL;
}

static void *idle(void *unused) { for (;;) pause(); }

static long microseconds(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

int main(void) {
    // Only a process with threads has traps.
    pthread_t thread;
    pthread_create(&thread, NULL, idle, NULL);
    int flag = 1;
    long start = microseconds();
    for (int round = 0; round < 200; round++) {
        wait_for(&flag);
        nested(&flag);
    }
    return microseconds() - start > 5000;
}
