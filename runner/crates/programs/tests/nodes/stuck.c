// Waits or crashes in the way that its argument selects. Without an argument, it is a client that only connects.
#include <arpa/inet.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static sem_t semaphore;

static void post(int signal) { sem_post(&semaphore); }

static void misbehave(const char *mode) {
#define IS(name) (strcmp(mode, name) == 0)
    if (strstr(mode, "child") && fork()) wait(NULL);
    else if (IS("child-faults")) *(volatile int *)8 = 0;
    else if (IS("child-is-terminated")) raise(SIGTERM);
    else if (IS("probes")) socket(AF_KEY, SOCK_STREAM, 0);
    else if (IS("gives-up")) exit(socket(AF_KEY, SOCK_STREAM, 0) < 0);
    else if (IS("timeout")) sem_timedwait(&semaphore, &(struct timespec){time(NULL) + 1, 0});
    else if (IS("alarm")) signal(SIGALRM, post), ualarm(300000, 0), sem_wait(&semaphore);
    else sem_wait(&semaphore);
}

static void *wait_forever(void *unused) { return sem_wait(&semaphore), unused; }

// Waits without having got a request.
static void wait_alone(const char *mode) {
    pthread_t thread;
    if (IS("is-silent")) pause();
    puts("started"), fflush(stdout);
    if (IS("finishes")) puts("finished"), fflush(stdout), pause();
    if (IS("finishes-and-joins")) puts("finished"), fflush(stdout), mode = "joins";
    while (IS("spins")) sched_yield();
    while (IS("polls")) usleep(100000);
    if (IS("misses-a-signal")) signal(SIGUSR1, post), raise(SIGUSR1), pause();
    if (IS("finishes-and-waits")) puts("finished"), fflush(stdout);
    if (IS("finishes-and-parks")) puts("finished"), fflush(stdout), mode = "parks";
    if (IS("joins-until-signal")) signal(SIGTERM, post), puts("finished"), fflush(stdout), mode = "joins";
    if (IS("ends-on-signal")) signal(SIGTERM, post), puts("finished"), fflush(stdout), wait_forever(NULL), exit(0);
    if (!IS("parks")) pthread_create(&thread, NULL, wait_forever, NULL);
    if (IS("joins")) pthread_join(thread, NULL);
    if (IS("sleeps")) pause();
    sem_wait(&semaphore);
}

int main(int count, char **arguments) {
    sem_init(&semaphore, 0, 0);
    if (count > 2 && strcmp(arguments[2], "alone") == 0) wait_alone(arguments[1]);
    struct sockaddr_in address = {AF_INET, htons(7000), {htonl(INADDR_LOOPBACK)}};
    int is_server = count > 2;
    if (is_server) {
        int listener = socket(AF_INET, SOCK_STREAM, 0);
        setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
        if (bind(listener, (void *)&address, sizeof address) || listen(listener, 5)) return 1;
        while (accept(listener, NULL, NULL) >= 0) misbehave(arguments[1]);
    }
    int id = 0;
    for (char line[999]; fgets(line, sizeof line, stdin); fflush(stdout)) {
        const char *type = strstr(line, "\"init\"") ? "init" : strstr(line, "\"setup\"") ? "setup" : "generate";
        if (*type == 'g' && count > 1) misbehave(arguments[1]);
        if (*type == 'g') connect(socket(AF_INET, SOCK_STREAM, 0), (void *)&address, sizeof address);
        printf("{\"dest\":\"c%d\",\"body\":{\"in_reply_to\":%d,", atoi(line + 9), atoi(strstr(line, "msg_id") + 8));
        printf(*type == 'g' ? "\"type\":\"%s_ok\",\"id\":%d}}\n" : "\"type\":\"%s_ok\"}}\n", type, ++id);
    }
}
