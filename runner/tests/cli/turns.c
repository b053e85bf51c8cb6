// Two threads take turns, and wait for them without a system call.
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>

static atomic_int next;

static void *take_turns(void *is_second) {
    for (int turn = is_second != NULL; turn < 60; turn += 2) {
        while (next != turn) {}
        next = turn + 1;
    }
    return NULL;
}

int main(void) {
    pthread_t other;
    pthread_create(&other, NULL, take_turns, &other);
    take_turns(NULL);
    pthread_join(other, NULL);
    puts("done");
}
