// Resembles a build of CPython whose objects have a header of HEADER bytes, and whose type of types is called NAME.
// One of its threads is idle.

#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <unistd.h>

const char type_name[] = "_thread.RLock";
char _Py_NoneStruct[HEADER];

struct {
    char references[HEADER - sizeof(void *)];
    void *type;
    long length;
    const char *name;
} PyType_Type = {.type = &PyType_Type, .name = NAME};

static void *wait_for(void *jobs) {
    sem_wait(jobs);
    return NULL;
}

int main(void) {
    sem_t jobs;
    pthread_t worker;
    sem_init(&jobs, 0, 0);
    pthread_create(&worker, NULL, wait_for, &jobs);
    for (;;) {
        puts("round");
        usleep(200000);
    }
}
