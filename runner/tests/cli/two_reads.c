// The test fails if the other thread runs between two reads. The tests depend on the numbers of these lines.
#include <pthread.h>

static volatile int is_open = 1;

static void close_it(void) { is_open = 0; }

static void *closer(void *unused) {
    close_it();
    for (volatile int round = 0; round < ROUNDS; round++) continue;
    return unused;
}

int main(void) {
    pthread_t thread;
    pthread_create(&thread, NULL, closer, NULL);
    int first = is_open;
    int second = is_open;
    pthread_join(thread, NULL);
    return first != second;
}
