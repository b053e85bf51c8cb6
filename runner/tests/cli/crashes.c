// A node for `unique-ids` that handles each request in a thread. Its argument selects what goes wrong in the second.
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/msg.h>
#include <unistd.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int count, *missing;

static void give_up(int signal) { abort(); }

static void *handle(void *mode) {
#define IS(name) (count == 2 && strcmp(mode, name) == 0)
    pthread_mutex_lock(&lock);
    fprintf(stderr, "request %d\n", ++count);
    if (IS("fault")) *missing = 1;
    if (IS("handler")) signal(SIGSEGV, give_up), *missing = 1;
    if (IS("null-call")) ((void (*)(void))missing)();
    if (IS("deadlock")) pthread_mutex_lock(&lock);
    if (IS("unsupported")) msgget(0, 0);
    if (IS("hang")) for (;;) sleep(1);
    if (IS("loop")) for (;;) {}
    pthread_mutex_unlock(&lock);
    return NULL;
}

int main(int unused, char **arguments) {
    for (char line[999]; fgets(line, sizeof line, stdin); fflush(stdout)) {
        pthread_t thread;
        if (strstr(line, "generate")) pthread_create(&thread, NULL, handle, arguments[1]), pthread_join(thread, NULL);
        printf("{\"dest\":\"c%d\",\"body\":{\"in_reply_to\":%d,", atoi(line + 9), atoi(strstr(line, "msg_id") + 8));
        printf(count ? "\"type\":\"generate_ok\",\"id\":%d}}\n" : "\"type\":\"init_ok\"}}\n", count);
    }
}
