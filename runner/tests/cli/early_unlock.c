// Three threads release their lock between a load and a store. They need no system call, so they finish within microseconds.
#include <pthread.h>
#include <stdio.h>

enum { THREADS = 3, ROUNDS = 500 };
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int counter;

static void *increment(void *unused) {
    for (int round = 0; round < ROUNDS; round++) {
        pthread_mutex_lock(&lock);
        int seen = counter;
        pthread_mutex_unlock(&lock);
        pthread_mutex_lock(&lock);
        counter = seen + 1;
        pthread_mutex_unlock(&lock);
    }
    return unused;
}

int main(void) {
    pthread_t threads[THREADS];
    for (int index = 0; index < THREADS; index++) pthread_create(&threads[index], NULL, increment, NULL);
    for (int index = 0; index < THREADS; index++) pthread_join(threads[index], NULL);
    puts(counter == THREADS * ROUNDS ? "done" : "done, but lost an update");
}
