// A node for the unique-ids workload that handles each request in a thread of its own. It counts
// its identifiers in a file, so that it does not repeat one after a crash.
//
// An argument switches on a bug: `no-lock` lets two threads take the same number, and `no-fsync`
// replies before the count is durable.
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int locks = 1, syncs = 1;
static char name[32];

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static int file;
static long count;

// The text after a key in a line of JSON. That is enough for these small messages.
static const char *after(const char *line, const char *key) {
    const char *found = strstr(line, key);
    if (!found) abort();
    return found + strlen(key);
}

static void reply(const char *request, const char *fields) {
    char client[32];
    long id = atol(after(request, "\"msg_id\":"));
    sscanf(after(request, "\"src\":\""), "%31[^\"]", client);
    printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"in_reply_to\":%ld,%s}}\n", name, client, id, fields);
}

static void *generate(void *request) {
    if (locks) pthread_mutex_lock(&mutex);
    long next = count + 1;
    if (pwrite(file, &next, sizeof next, 0) != sizeof next) abort();
    if (syncs && fsync(file) != 0) abort();
    count = next;
    if (locks) pthread_mutex_unlock(&mutex);

    char fields[128];
    snprintf(fields, sizeof fields, "\"type\":\"generate_ok\",\"id\":\"%s-%ld\"", name, next);
    reply(request, fields);
    free(request);
    return NULL;
}

int main(int argc, char **argv) {
    if (argc > 1 && strcmp(argv[1], "no-lock") == 0) locks = 0;
    if (argc > 1 && strcmp(argv[1], "no-fsync") == 0) syncs = 0;
    setvbuf(stdout, NULL, _IOLBF, 0);
    file = open("count", O_RDWR | O_CREAT, 0644);
    if (read(file, &count, sizeof count) < 0) abort();

    for (char line[4096]; fgets(line, sizeof line, stdin);) {
        if (strstr(line, "\"init\"")) {
            sscanf(after(line, "\"node_id\":\""), "%31[^\"]", name);
            reply(line, "\"type\":\"init_ok\"");
        } else {
            pthread_t thread;
            pthread_create(&thread, NULL, generate, strdup(line));
            pthread_detach(thread);
        }
    }
}
