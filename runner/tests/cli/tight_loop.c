// Three threads lose an update in a loop that makes no system call.
#include <pthread.h>
#include <stdio.h>

enum { THREADS = 3, ROUNDS = 1000 };

static volatile int counter;

static void *increment(void *unused) {
    for (int round = 0; round < ROUNDS; round++) counter = counter + 1;
    return unused;
}

int main(void) {
    pthread_t threads[THREADS];
    for (int index = 0; index < THREADS; index++) pthread_create(&threads[index], NULL, increment, NULL);
    for (int index = 0; index < THREADS; index++) pthread_join(threads[index], NULL);
    puts(counter == THREADS * ROUNDS ? "done" : "lost");
}
