// Threads, futexes, and per-thread registers.
#include "show.h"
#include <fenv.h>
#include <linux/futex.h>
#include <sched.h>
#include <sys/prctl.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_barrier_t barrier;
static long count;
static __thread long own;
static int futex, other;

static void *work(void *argument) {
    int modes[] = {FE_UPWARD, FE_DOWNWARD, FE_TOWARDZERO, FE_TONEAREST}, mode = modes[own = (long)argument];
    fesetround(mode);
    pthread_barrier_wait(&barrier);
    for (int i = 0; i < 100; i++) {
        pthread_mutex_lock(&mutex);
        long before = count;
        sched_yield();
        count = before + 1;
        pthread_mutex_unlock(&mutex);
    }
    return (void *)(long)(own == (long)argument && fegetround() == mode && gettid() != getpid());
}

static void *wait_for_bit(void *bit) {
    return (void *)syscall(SYS_futex, &futex, FUTEX_WAIT_BITSET, 0, NULL, NULL, (int)(long)bit);
}

// This thread keeps running after the main thread exits.
static void *finish(void *first) {
    SHOW(pthread_join((pthread_t)first, NULL));
    exit(3);
}

int main(void) {
    pthread_t threads[4];
    void *result;
    pthread_barrier_init(&barrier, NULL, 4);
    for (long i = 0; i < 4; i++) SHOW(pthread_create(&threads[i], NULL, work, (void *)i));
    for (int i = 0; i < 4; i++) SHOW((pthread_join(threads[i], &result), result));
    SHOW(count);

    struct timespec soon = {0, 1000000}, past = {1, 0};
    CALL(futex, &futex, FUTEX_WAIT, 1, NULL);
    CALL(futex, &futex, FUTEX_WAIT_PRIVATE, 0, &soon);
    CALL(futex, &futex, FUTEX_WAIT, 0, &(struct timespec){0, 2000000000});
    CALL(futex, &futex, FUTEX_WAIT_BITSET | FUTEX_CLOCK_REALTIME, 0, &past, NULL, -1);
    CALL(futex, &futex, FUTEX_WAIT_BITSET, 0, NULL, NULL, 0);
    CALL(futex, (char *)&futex + 1, FUTEX_WAKE, 1);
    CALL(futex, NULL, FUTEX_WAIT, 0, NULL);
    CALL(futex, &futex, FUTEX_WAKE, 1);
    CALL(futex, &futex, FUTEX_CMP_REQUEUE, 1, 1L, &other, 5);

    // Retry the requeue until the other thread has started waiting.
    pthread_create(&threads[0], NULL, wait_for_bit, (void *)2);
    while (syscall(SYS_futex, &futex, FUTEX_CMP_REQUEUE, 0, 1L, &other, 0) == 0) sched_yield();
    CALL(futex, &futex, FUTEX_WAKE, 1);
    CALL(futex, &other, FUTEX_WAKE_BITSET, 1, NULL, NULL, 1);
    CALL(futex, &other, FUTEX_WAKE_BITSET, 1, NULL, NULL, 2);
    SHOW((pthread_join(threads[0], &result), result));

    pthread_attr_t attributes;
    size_t size;
    pthread_getattr_np(pthread_self(), &attributes);
    pthread_attr_getstack(&attributes, &result, &size);
    SHOW((char *)result < (char *)&size && (char *)&size < (char *)result + size);
    prctl(PR_SET_NAME, "a name that is too long");
    READ(prctl(PR_GET_NAME, buffer));

    pthread_create(&threads[0], NULL, finish, (void *)pthread_self());
    pthread_exit(NULL);
}
