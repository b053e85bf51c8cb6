// The order in which epoll reports files.
#include "show.h"
#include <sys/epoll.h>

static int poller, pipes[4][2];

static void fill(const char *indices) {
    for (; *indices; indices++) SHOW(write(pipes[*indices - '0'][1], "x", 1));
}

// Prints the ready pipes, and empties them.
static void drain(int most) {
    struct epoll_event events[4];
    for (int i = 0, count = epoll_wait(poller, events, most, 0); i < count; i++) {
        putchar('0' + events[i].data.u32);
        if (read(pipes[events[i].data.u32][0], buffer, 9) < 0) exit(1);
    }
    putchar('\n');
}

int main(void) {
    for (int is_edge = 0; is_edge < 2; is_edge++) {
        poller = epoll_create1(0);
        for (int i = 0; i < 4; i++) {
            struct epoll_event event = {EPOLLIN | (is_edge ? EPOLLET : 0), {.u32 = i}};
            SHOW(pipe(pipes[i]) || epoll_ctl(poller, EPOLL_CTL_ADD, pipes[i][0], &event));
        }
        fill("1201"), drain(4);
        // Level-triggered files keep their places until a call has found them idle.
        fill("302"), drain(4), drain(4);
        fill("2130"), drain(1), fill("2"), drain(2), drain(4), drain(4);
        fill("3"), close(pipes[1][1]), fill("0"), drain(4);
    }
}
