// A node for the unique-ids workload. It stores a record for each request, and replies with the
// record's number, so losing the last records repeats an ID. It fails if any other is missing or damaged.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "store.h"

static long count;

static const char *next_record(void) {
    static char record[RECORD_SIZE];
    unsigned seed = ++count;
    for (int i = 0; i < RECORD_SIZE; i++) record[i] = rand_r(&seed);
    return record;
}

void fail(const char *why) {
    fprintf(stderr, "record %ld: %s\n", count, why);
    exit(1);
}

void recover(const char *record, size_t size) {
    const char *expected = next_record();
    if (size != RECORD_SIZE || memcmp(record, expected, size)) fail("it is missing or damaged");
}

bool is_torn(const char *record, size_t size) {
    if (size != RECORD_SIZE) return false;
    const char *expected = next_record();
    count--;
    size_t length = size;
    while (length > 0 && record[length - 1] == 0) length--;
    return memcmp(record, expected, length) == 0 && memcmp(record, expected, size) != 0;
}

static long number_after(const char *line, const char *key) { return atol(strstr(line, key) + strlen(key)); }

int main(void) {
    open_store(strcmp(getenv("SYNC"), "always") == 0);
    for (char line[4096]; fgets(line, sizeof line, stdin); fflush(stdout)) {
        printf("{\"src\":\"n0\",\"dest\":\"c%ld\",\"body\":{\"in_reply_to\":%ld,", number_after(line, "\"src\":\"c"),
               number_after(line, "\"msg_id\":"));
        if (strstr(line, "\"generate\"")) {
            const char *record = next_record();
            append(count, record);
            printf("\"type\":\"generate_ok\",\"id\":%ld}}\n", count);
        } else {
            printf("\"type\":\"%s_ok\"}}\n", strstr(line, "\"init\"") ? "init" : "setup");
        }
    }
}
