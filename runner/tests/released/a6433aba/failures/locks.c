// Two threads of glibc that race on a counter or, with an argument, take two locks in opposite orders.
#include <pthread.h>
#include <sched.h>
#include <stdio.h>

static pthread_mutex_t locks[2] = {PTHREAD_MUTEX_INITIALIZER, PTHREAD_MUTEX_INITIALIZER};
static volatile long count;

static void *increment(void *unused) {
    for (int round = 0; round < 20; round++) {
        pthread_mutex_lock(&locks[0]);
        long next = count + 1;
        pthread_mutex_unlock(&locks[0]);
        count = next;
        sched_yield();
    }
    return unused;
}

static void *lock_both(void *first) {
    pthread_mutex_lock(first);
    sched_yield();
    pthread_mutex_lock(first == locks ? &locks[1] : &locks[0]);
    count += 20;
    pthread_mutex_unlock(&locks[0]);
    pthread_mutex_unlock(&locks[1]);
    return NULL;
}

int main(int argc, char **argv) {
    pthread_t threads[2];
    for (int i = 0; i < 2; i++) pthread_create(&threads[i], NULL, argc > 1 ? lock_both : increment, &locks[i]);
    for (int i = 0; i < 2; i++) pthread_join(threads[i], NULL);
    if (count != 40) puts("lost update");
    puts("finished");
}
