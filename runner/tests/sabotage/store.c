// A durable store for the lin-kv workload, for Linux and WASI. Its argument selects a way in which it is broken.
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char *sabotage;
static int values, reads, has_restarted;

static int is(const char *name) { return strcmp(sabotage, name) == 0; }

// Returns the number that follows `prefix` in a request, or 0.
static int number(const char *request, const char *prefix) {
    const char *at = strstr(request, prefix);
    return at ? atoi(at + strlen(prefix)) : 0;
}

// Executes a request, and prints the fields of its reply. A value of 0 stands for a missing key.
static void execute(const char *request) {
    int value = number(request, "\"value\":"), is_write = strstr(request, "\"write\"") != NULL;
    off_t offset = number(request, "\"key\":") * sizeof value;
    if (strstr(request, "\"init\"")) {
        printf("\"type\":\"init_ok\"");
    } else if (is(is_write ? "writes_fail" : "reads_fail") || (is("reads_stop") && !is_write && ++reads > 5) ||
               (is("read_only_after_restart") && is_write && has_restarted)) {
        printf("\"type\":\"error\",\"code\":13,\"text\":\"sabotaged\"");
    } else if (is_write) {
        if (pwrite(values, &value, sizeof value, offset) < 0 || fsync(values)) abort();
        printf("\"type\":\"write_ok\"");
    } else if (pread(values, &value, sizeof value, offset) > 0 && value) {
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
    char request[512];
    for (int answered = 0; fgets(request, sizeof request, stdin); answered++) {
        while (is("hangs_after_restart") && has_restarted && answered > 0) sleep(1000);
        while (is("stops_halfway") && answered == 40) sleep(1000);
        printf("{\"dest\":\"c%d\",\"body\":{\"in_reply_to\":%d,", number(request, "\"src\":\"c"),
               number(request, "\"msg_id\":"));
        execute(request);
        puts("}}");
        fflush(stdout);
    }
}
