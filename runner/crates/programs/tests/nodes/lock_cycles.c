// Two workers use mutexes in the way that the argument names, while the main thread keeps logging its progress.
// After a restart, there are no workers.

#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

static const char *mode;
static pthread_mutex_t *locks;
static pthread_rwlock_t table = PTHREAD_RWLOCK_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static sem_t jobs;
static pthread_t workers[2];

static int is(const char *name) { return strstr(mode, name) != NULL; }

static void *work(void *argument) {
    long me = (long)argument;
    int is_crossed = is("cycle") || is("recursive") || is("processes") || is("timed") || is("exits") ||
                     is("executes") || is("robust") || is("idle");
    pthread_mutex_t *first = &locks[is_crossed ? me : 0], *second = &locks[is_crossed ? !me : 1];
    if (is("upgrade")) pthread_rwlock_rdlock(&table);
    if (me == 1) pthread_rwlock_wrlock(&table);
    for (;;) {
        pthread_mutex_lock(first);
        usleep(is("slow") ? 6000000 : 50000);
        if (is("idle")) me ? sem_wait(&jobs) : pthread_cond_wait(&changed, first);
        if (me == 0 && is("reader")) pthread_rwlock_rdlock(&table);
        if (me == 0 && is("writer")) pthread_rwlock_wrlock(&table);
        if (is("abandoned")) return NULL;
        if (is("relocked") || is("semaphore")) continue;
        if (is("join")) pthread_join(workers[!me], NULL);
        // An idle pool: one worker waits for a job while it holds the lock of the queue.
        if (is("pool")) pause();
        if (is("timed")) {
            struct timespec deadline = {time(NULL) + 100, 0};
            pthread_mutex_timedlock(second, &deadline);
        } else {
            pthread_mutex_lock(second);
        }
        pthread_mutex_unlock(second);
        pthread_mutex_unlock(first);
        usleep(10000);
    }
}

int main(int count, char **arguments) {
    mode = arguments[count - 1];
    int flags = MAP_ANONYMOUS | (is("processes") ? MAP_SHARED : MAP_PRIVATE);
    locks = mmap(NULL, 2 * sizeof *locks, PROT_READ | PROT_WRITE, flags, -1, 0);
    pthread_mutexattr_t attributes;
    pthread_mutexattr_init(&attributes);
    pthread_mutexattr_settype(&attributes, is("recursive") ? PTHREAD_MUTEX_RECURSIVE : PTHREAD_MUTEX_NORMAL);
    if (is("processes")) pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
    if (is("robust")) pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
    sem_init(&jobs, 0, 0);
    for (int i = 0; i < 2; i++) pthread_mutex_init(&locks[i], &attributes);

    int is_first_start = mkdir("started", 0777) == 0;
    sync();
    if (is("forked")) pthread_mutex_lock(locks);
    for (long i = 0; i < 2 && is_first_start; i++) {
        if (!is("processes") && !is("forked")) pthread_create(&workers[i], NULL, work, (void *)i);
        else if (fork() == 0) work((void *)i);
    }
    for (;;) {
        usleep(200000);
        if (is("semaphore")) pthread_mutex_unlock(locks);
        usleep(200000);
        puts("round");
        fflush(stdout);
        if (is("exits")) return 0;
        if (is("executes")) execlp("true", "true", NULL);
    }
}
