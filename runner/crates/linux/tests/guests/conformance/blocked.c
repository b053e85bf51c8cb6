// A blocked call keeps its open file when its descriptor is closed or reused.
#include "show.h"
#include <sys/socket.h>

static int ends[2];
static volatile int has_started;

static void *reader(void *unused) { return has_started = 1, (void *)read(ends[0], buffer, 4); }

static pthread_t block_reader(void) {
    pthread_t thread;
    has_started = 0;
    pthread_create(&thread, NULL, reader, NULL);
    while (!has_started) usleep(1000);
    usleep(200000);
    return thread;
}

int main(void) {
    signal(SIGPIPE, SIG_IGN);
    int zeros = open("/dev/zero", O_RDONLY);
    for (int variant = 0; variant < 4; variant++) {
        SHOW(variant & 1 ? pipe(ends) : socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
        pthread_t thread = block_reader();
        SHOW(variant & 2 ? close(ends[0]) : dup2(zeros, ends[0]) < 0);
        SHOW(write(ends[1], "data", 4));
        void *result;
        SHOW((pthread_join(thread, &result), result));
        print_buffer();
        // The call held the last reference.
        SHOW(write(ends[1], "more", 4));
    }

    // The reference also goes away with the process.
    SHOW(pipe(ends));
    SHOW(status_of(CHILD(block_reader())));
    SHOW((close(ends[0]), write(ends[1], "data", 4)));
}
