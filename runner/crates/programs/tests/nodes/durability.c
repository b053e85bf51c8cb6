// A node for `unique-ids` that counts. Its argument selects where it keeps the count.
#define _GNU_SOURCE
#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { PAGE = 4096 };
static const char *mode;
static int file;
static unsigned char *map;

static int is(const char *name) { return !strcmp(mode, name); }

static long next(void) {
    if (is("uptime")) {
        struct timespec now;
        clock_gettime(CLOCK_MONOTONIC, &now);
        return now.tv_sec * 100 + now.tv_nsec / 10000000;
    }
    if (is("segment")) return ++*(long *)shmat(shmget(1, PAGE, IPC_CREAT | 0600), NULL, 0);
    if (is("last-entry")) {
        char name[32];
        long last = 0;
        DIR *folder = opendir("/tmp");
        for (struct dirent *entry; (entry = readdir(folder));) last = atol(entry->d_name);
        sprintf(name, "/tmp/%04ld", ++last);
        creat(name, 0644);
        return last;
    }
    long count = ++map[PAGE];
    if (is("msync")) assert(!msync(map + PAGE, PAGE, MS_SYNC));
    if (is("msync-other-page")) msync(map, PAGE, MS_SYNC);
    if (is("dsync-other-page")) pwrite(file, "x", 1, 0);
    if (is("rwf-dsync")) pwritev2(open("count", O_WRONLY), &(struct iovec){"x", 1}, 1, PAGE + 1, RWF_DSYNC);
    if (is("grows") && pwrite(file, "x", 1, (count + 1) * PAGE) < 0) exit(errno);
    return count;
}

int main(int argc, char **argv) {
    mode = argv[argc - 1];
    file = open(is("shm") ? "/dev/shm/count" : "count", O_RDWR | O_CREAT | O_DSYNC, 0644);
    assert(!fallocate(file, 0, 0, 2 * PAGE) && !fsync(file));
    map = mmap(NULL, 2 * PAGE, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    for (char line[4096], client[32]; fgets(line, sizeof line, stdin); fflush(stdout)) {
        sscanf(strstr(line, "\"src\":") + 7, "%31[^\"]", client);
        printf("{\"dest\":\"%s\",\"body\":{\"in_reply_to\":%ld,", client, atol(strstr(line, "\"msg_id\":") + 9));
        if (strstr(line, "\"init\"")) puts("\"type\":\"init_ok\"}}");
        else printf("\"type\":\"generate_ok\",\"id\":%ld}}\n", next());
    }
}
