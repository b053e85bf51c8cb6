// Races without a system call in their windows. The argument names one of them, or is `correct` to run the corrected
// versions, spin locks and a lock-free queue. .ci/races has similar programs in Rust and Go.
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { ROUNDS = 20, ITEMS = 8, SLOTS = 4 };

static const char *chosen;
static int is_correct;
static atomic_int is_done, next_ticket, serving, head, tail;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_spinlock_t spin;
static volatile int total, message, slots[SLOTS];

static void *lost_update(void *is_second) {
    if (is_correct) __atomic_fetch_add(&total, 1, __ATOMIC_SEQ_CST);
    else total = total + 1;
    return NULL;
}

static void *check_then_act(void *is_second) {
    pthread_mutex_lock(&mutex);
    int is_first = total == 0;
    if (!is_correct) {
        pthread_mutex_unlock(&mutex);
        pthread_mutex_lock(&mutex);
    }
    if (is_first) total += 1;
    pthread_mutex_unlock(&mutex);
    return NULL;
}

static void *early_unlock(void *is_second) {
    pthread_mutex_lock(&mutex);
    message = is_second ? 2 : 1;
    if (!is_correct) pthread_mutex_unlock(&mutex);
    __atomic_fetch_add(&total, message, __ATOMIC_SEQ_CST);
    if (is_correct) pthread_mutex_unlock(&mutex);
    return NULL;
}

static void *spin_lock(void *is_second) {
    for (int item = 0; item < ITEMS; item++) {
        pthread_spin_lock(&spin);
        total += 1;
        pthread_spin_unlock(&spin);
    }
    return NULL;
}

// This needs two pauses at once. Its corrected version is `spin_lock`.
static void *broken_lock(void *is_second) {
    static volatile int is_locked;
    for (int item = 0; item < ITEMS; item++) {
        while (is_locked) {}
        is_locked = 1;
        total = total + 1;
        is_locked = 0;
    }
    return NULL;
}

// The loop counts its laps, so that its registers never repeat.
static void *ticket_lock(void *is_second) {
    long laps = 0;
    for (int item = 0; item < ITEMS; item++) {
        for (int ticket = next_ticket++; serving != ticket;) laps++;
        total += 1;
        serving++;
    }
    return (void *)laps;
}

static void *queue(void *is_second) {
    for (int item = 1; item <= ITEMS; item++) {
        if (is_second) {
            while (head == tail) sched_yield();
            total += slots[head % SLOTS] == item;
            head++;
        } else {
            while (tail - head == SLOTS) sched_yield();
            slots[tail % SLOTS] = item;
            tail++;
        }
    }
    return NULL;
}

static void check(const char *name, void *(*work)(void *), int expected) {
    if (!is_correct && strcmp(name, chosen)) return;
    for (int round = 0; round < ROUNDS; round++) {
        pthread_t threads[2];
        total = 0;
        for (long index = 0; index < 2; index++) pthread_create(&threads[index], NULL, work, (void *)index);
        for (int index = 0; index < 2; index++) pthread_join(threads[index], NULL);
        if (total != expected) printf("wrong: %s gave %d in round %d\n", name, total, round);
    }
}

static void *check_all(void *unused) {
    check("lost-update", lost_update, 2);
    check("check-then-act", check_then_act, 1);
    check("early-unlock", early_unlock, 3);
    check("spin-lock", spin_lock, 2 * ITEMS);
    if (!is_correct) check("broken-lock", broken_lock, 2 * ITEMS);
    check("ticket-lock", ticket_lock, 2 * ITEMS);
    check("queue", queue, ITEMS);
    is_done = 1;
    return NULL;
}

int main(int count, char **arguments) {
    chosen = arguments[1];
    is_correct = !strcmp(chosen, "correct");
    pthread_spin_init(&spin, PTHREAD_PROCESS_PRIVATE);
    setlinebuf(stdout);
    puts("up");
    sleep(2);
    pthread_t thread;
    pthread_create(&thread, NULL, check_all, NULL);
    sleep(10);
    if (!is_done) puts("wrong: the threads are stuck");
    puts("finished");
    sleep(1000);
}
