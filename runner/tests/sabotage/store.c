// A durable store for registers and transactions, for Linux and WASI. Its argument selects a way in which it is broken.
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char *sabotage;
static int values, reads, has_restarted, is_second_node;

// The file has one integer for each key. With `drops_commit`, two further ones can undo the last write.
enum { LAST_KEY = 100, PREVIOUS_VALUE };

static int is(const char *name) { return strcmp(sabotage, name) == 0; }

// Returns the number that follows `prefix` in a request, or 0.
static int number(const char *request, const char *prefix) {
    const char *at = strstr(request, prefix);
    return at ? atoi(at + strlen(prefix)) : 0;
}

// Returns 0 for a missing key.
static int load(int key) {
    int value = 0;
    if (pread(values, &value, sizeof value, key * sizeof value) < 0) abort();
    return value;
}

static void store(int key, int value) {
    if (pwrite(values, &value, sizeof value, key * sizeof value) < 0) abort();
}

// Executes steps such as ["r",0,null] and ["w",0,7], and prints their results. This is not atomic in a power cut.
static void transact(const char *request) {
    const char *separator = "";
    printf("\"type\":\"txn_ok\",\"txn\":[");
    for (const char *step = request; (step = strstr(step + 1, "[\"")); separator = ",") {
        char *rest, kind = step[2];
        int key = strtol(step + strlen("[\"r\","), &rest, 10);
        if (kind == 'w') store(key, atoi(rest + 1));
        printf("%s[\"%c\",%d,", separator, kind, key);
        if (load(key)) printf("%d]", load(key));
        else printf("null]");
    }
    printf("]");
    if ((is("sees_only_own_transaction") && ftruncate(values, 0)) || fsync(values)) abort();
}

// Executes a request, and prints the fields of its reply.
static void execute(const char *request) {
    int value = number(request, "\"value\":"), is_write = strstr(request, "\"write\"") != NULL;
    int key = number(request, "\"key\":");
    if (strstr(request, "\"init\"")) {
        printf("\"type\":\"init_ok\"");
        is_second_node = number(request, "\"node_id\":\"n") == 1;
    } else if (strstr(request, "\"echo\"")) {
        printf("\"type\":\"echo_ok\",\"echo\":%d", number(request, "\"echo\":"));
    } else if (strstr(request, "\"txn\"")) {
        transact(request);
    } else if (is(is_write ? "writes_fail" : "reads_fail") || (is("reads_stop") && !is_write && ++reads > 5) ||
               (is("read_only_after_restart") && is_write && has_restarted) || (is("dead_key") && key == 1) ||
               (is("key_read_only_after_restart") && is_write && has_restarted && key == 1)) {
        printf("\"type\":\"error\",\"code\":13,\"text\":\"sabotaged\"");
    } else if (is_write) {
        if (is("drops_commit")) {
            store(LAST_KEY, key);
            store(PREVIOUS_VALUE, load(key));
        }
        if (!(is("discards_after_restart") && has_restarted)) store(key, value);
        if (fsync(values)) abort();
        printf("\"type\":\"write_ok\"");
    } else if ((value = load(key))) {
        printf("\"type\":\"read_ok\",\"value\":%d", value);
    } else {
        printf("\"type\":\"error\",\"code\":20");
    }
}

int main(int count, char **arguments) {
    sabotage = count > 1 ? arguments[1] : "intact";
    values = open("values", O_RDWR | O_CREAT | (is("forgets") ? O_TRUNC : 0), 0600);
    if (values < 0 || fsync(open(".", O_RDONLY))) abort();
    has_restarted = lseek(values, 0, SEEK_END) > 0;
    if (is("drops_commit") && has_restarted) store(load(LAST_KEY), load(PREVIOUS_VALUE));
    unsigned draw;
    if (getentropy(&draw, sizeof draw)) abort();
    int hangs = has_restarted && (is("hangs_after_restart") || (is("rarely_hangs") && draw % 20 == 0));
    char request[512];
    for (int answered = 0; fgets(request, sizeof request, stdin); answered++) {
        while (hangs && answered > 0) sleep(1000);
        while (is("dead_node") && is_second_node) sleep(1000);
        if (is("node_ignores_writes") && is_second_node && strstr(request, "\"write\"")) continue;
        while (is("stops_halfway") && answered == 40) sleep(1000);
        printf("{\"dest\":\"c%d\",\"body\":{\"in_reply_to\":%d,", number(request, "\"src\":\"c"),
               number(request, "\"msg_id\":"));
        execute(request);
        puts("}}");
        fflush(stdout);
    }
}
