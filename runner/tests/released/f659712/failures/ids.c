// The source of ids.wasm: a node for Maelstrom's unique-ids workload. It keeps its counter in a file, but only syncs
// every fourth write, so it repeats identifiers after a crash. It uses no C library, which keeps the module small.
//
//     zig cc -target wasm32-freestanding -nostdlib -Oz -s ids.c -o ids.wasm

#define WASI(name) __attribute__((import_module("wasi_snapshot_preview1"), import_name(#name))) int name

struct iovec { void *base; unsigned length; };
WASI(fd_read)(int, struct iovec *, int, unsigned *);
WASI(fd_write)(int, struct iovec *, int, unsigned *);
WASI(fd_pwrite)(int, struct iovec *, int, long long, unsigned *);
WASI(fd_sync)(int);
WASI(path_open)(int, int, const char *, int, int, long long, long long, int, int *);

enum { ROOT = 3, CREATE = 1 };
static char line[1024], reply[1024], *end;

// The text that follows `key` in the line, or null.
static const char *after(const char *key) {
    for (const char *at = line; *at; at++) {
        int same = 0;
        while (key[same] && at[same] == key[same]) same++;
        if (!key[same]) return at + same;
    }
    return 0;
}

static void put(const char *text) {
    while (*text) *end++ = *text++;
}

static void put_field(const char *key) {
    for (const char *at = after(key); *at != ',' && *at != '}'; at++) *end++ = *at;
}

static void put_number(unsigned number) {
    if (number >= 10) put_number(number / 10);
    *end++ = '0' + number % 10;
}

__attribute__((export_name("_start"))) void _start(void) {
    int file;
    unsigned count = 0, done;
    struct iovec counter = {&count, sizeof count};
    path_open(ROOT, 0, "count", 5, CREATE, -1, -1, 0, &file);
    fd_read(file, &counter, 1, &done);
    for (;;) {
        char *at = line;
        while (!fd_read(0, &(struct iovec){at, 1}, 1, &done) && done && *at != '\n') at++;
        *at = 0;
        end = reply;
        put("{\"src\":"), put_field("\"dest\":"), put(",\"dest\":"), put_field("\"src\":");
        put(",\"body\":{\"in_reply_to\":"), put_field("\"msg_id\":");
        if (after("\"generate\"")) {
            count++;
            fd_pwrite(file, &counter, 1, 0, &done);
            if (count % 4 == 0) fd_sync(file);
            put(",\"type\":\"generate_ok\",\"id\":["), put_field("\"dest\":"), put(","), put_number(count), put("]}}\n");
        } else {
            put(",\"type\":\"init_ok\"}}\n");
        }
        fd_write(1, &(struct iovec){reply, end - reply}, 1, &done);
    }
}
