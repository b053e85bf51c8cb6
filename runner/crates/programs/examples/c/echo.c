// A node for the echo workload. The argument `last` switches on a bug: the node echoes the previous request.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// Copies the value of a field of a flat JSON object into `value`. Returns 0 if it is missing or too long.
static int field(const char *line, const char *name, char *value, size_t room) {
    const char *at = strstr(line, name);
    if (!at) return 0;
    at += strlen(name);
    size_t length = 0;
    if (*at == '"') // A string may contain commas, braces and escaped quotes.
        for (length = 1; at[length] && at[length] != '"'; length++) length += at[length] == '\\' && at[length + 1];
    length += strcspn(at + length, ",}");
    if (length >= room) return 0;
    memcpy(value, at, length);
    value[length] = 0;
    return 1;
}

int main(int count, char **arguments) {
    int is_late = count > 1 && strcmp(arguments[1], "last") == 0;
    char line[4096], source[64], node[64], id[32], echo[256], last[256] = "null";
    while (fgets(line, sizeof line, stdin)) {
        if (!field(line, "\"src\":", source, sizeof source) || !field(line, "\"dest\":", node, sizeof node) ||
            !field(line, "\"msg_id\":", id, sizeof id))
            return 1;
        if (!field(line, "\"echo\":", echo, sizeof echo)) {
            printf("{\"src\":%s,\"dest\":%s,\"body\":{\"type\":\"init_ok\",\"in_reply_to\":%s}}\n", node, source, id);
        } else {
            printf("{\"src\":%s,\"dest\":%s,\"body\":{\"type\":\"echo_ok\",\"in_reply_to\":%s,\"echo\":%s}}\n", node, source,
                   id, is_late ? last : echo);
            strcpy(last, echo);
        }
        fflush(stdout);
    }
    return 0;
}
