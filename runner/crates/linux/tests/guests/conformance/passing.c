// Descriptors and records on Unix sockets.
#include "show.h"
#include <sys/socket.h>

static union {
    struct cmsghdr header;
    char bytes[CMSG_SPACE(8)];
} control;
#define PASSED ((int *)CMSG_DATA(&control.header))

static long pass(int socket, char *text, int one, int other) {
    control.header = (struct cmsghdr){CMSG_LEN(8), SOL_SOCKET, SCM_RIGHTS};
    PASSED[0] = one, PASSED[1] = other;
    return sendmsg(socket, &(struct msghdr){0, 0, &(struct iovec){text, strlen(text)}, 1, &control, sizeof control}, 0);
}

static void take(int socket, size_t length, size_t room, int flags) {
    struct msghdr message = {0, 0, &(struct iovec){buffer, length}, 1, &control, room};
    memset(&control, 0, sizeof control);
    READ(recvmsg(socket, &message, flags | MSG_DONTWAIT));
    printf("flags %x, control %zu, first %zu\n", message.msg_flags, message.msg_controllen, control.header.cmsg_len);
}

int main(void) {
    for (int records = 0; records < 2; records++) {
        int pair[2], ends[2];
        SHOW(socketpair(AF_UNIX, records ? SOCK_SEQPACKET : SOCK_STREAM, 0, pair) + pipe(ends));
        SHOW(pass(pair[0], "bad", ends[0], 999));
        SHOW(status_of(CHILD(write(pair[0], "a", 1), pass(pair[0], "bc", ends[0], ends[1]), write(pair[0], "def", 3))));
        take(pair[1], 1, sizeof control, 0);
        take(pair[1], 9, sizeof control, MSG_CMSG_CLOEXEC);
        SHOW(fcntl(PASSED[0], F_GETFD));
        SHOW(write(PASSED[1], "pipe", 4) + close(PASSED[1]));
        READ(read(PASSED[0], buffer, 9));
        take(pair[1], 2, sizeof control, 0);
        take(pair[1], 2, sizeof control, 0);

        // Files that are not taken are closed.
        for (int i = 0; i < 3; i++) SHOW(pass(pair[0], "gh", ends[0], ends[1]));
        close(ends[1]);
        take(pair[1], 9, CMSG_LEN(4), MSG_PEEK);
        take(pair[1], 9, CMSG_LEN(4), 0);
        READ(read(pair[1], buffer, 9));
        SHOW(conditions(ends[0], 0));
        SHOW((close(pair[1]), conditions(ends[0], POLLIN)));
    }
    int pair[2];
    struct iovec part = {buffer, 3};
    struct mmsghdr many[3] = {{{0, 0, &part, 1}}, {{0, 0, &part, 1}}, {{0, 0, &part, 1}}};
    socketpair(AF_UNIX, SOCK_SEQPACKET, 0, pair);
    SHOW(sendmmsg(pair[0], many, 1, 0) + write(pair[0], "x", 1));
    SHOW(recvmmsg(pair[1], many, 3, MSG_WAITFORONE, NULL));
    SHOW(many[0].msg_len * 10 + many[1].msg_len);
}
