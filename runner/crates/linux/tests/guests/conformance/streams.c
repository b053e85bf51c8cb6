// Tests reading, writing and polling pipes, socket pairs and eventfds.
#include "show.h"
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/un.h>

static int ready(int fd) {
    struct pollfd entry = {fd, POLLIN | POLLOUT | POLLRDHUP, 0};
    return syscall(SYS_poll, &entry, 1, 0) < 0 ? -1 : entry.revents;
}

static int watch(int epoll, int operation, int fd, uint32_t events) {
    return epoll_ctl(epoll, operation, fd, &(struct epoll_event){events, {.u64 = 7}});
}

// The next event, with its token in the upper digits.
static long next(int epoll) {
    struct epoll_event event;
    return syscall(SYS_epoll_wait, epoll, &event, 1, 0) == 1 ? event.data.u64 * 100000 + event.events : 0;
}

static void *drain(void *fd) {
    char part[1000];
    long total = 0;
    for (long n; (n = read((long)fd, part, sizeof part)) > 0;) total += n;
    return (void *)total;
}

static void pipes(void) {
    int p[2], n;
    struct stat s;
    SHOW(pipe2(p, O_NONBLOCK));
    SHOW(fcntl(p[0], F_GETFL) * 10000 + fcntl(p[1], F_GETFL));
    SHOW((fstat(p[0], &s), S_ISFIFO(s.st_mode)));
    SHOW(read(p[0], buffer, 1));
    SHOW(read(p[0], buffer, 0));
    SHOW(read(p[1], buffer, 1));
    SHOW(lseek(p[0], 0, SEEK_SET));
    SHOW(pread(p[0], buffer, 1, 0));
    SHOW(fsync(p[1]));
    SHOW(send(p[1], "x", 1, 0));
    SHOW(ready(p[0]) * 100 + ready(p[1]));
    SHOW(write(p[1], buffer, 100000));
    SHOW(write(p[1], buffer, 1));
    SHOW(ready(p[0]) * 100 + ready(p[1]));
    SHOW((ioctl(p[0], FIONREAD, &n), n));
    SHOW((close(p[1]), ready(p[0])));
    SHOW(read(p[0], buffer, 100000));
    SHOW(read(p[0], buffer, 1) * 100 + ready(p[0]));
    SHOW((close(p[0]), ready(p[0])));
    SHOW((syscall(SYS_pipe, p), close(p[0]), ready(p[1])));
    SHOW(write(p[1], "x", 1));

    // A blocking write completes although it is larger than the pipe.
    pthread_t thread;
    void *total;
    SHOW((pipe(p), pthread_create(&thread, NULL, drain, (void *)(long)p[0])));
    SHOW(write(p[1], buffer, 300000));
    SHOW((close(p[1]), pthread_join(thread, &total), total));
}

static void sockets(void) {
    int p[2], n;
    struct sockaddr_un address;
    socklen_t length = sizeof n;
    SHOW(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, p));
    SHOW((getsockopt(p[0], SOL_SOCKET, SO_TYPE, &n, &length), n));
    SHOW((getsockname(p[0], (void *)&address, &length), address.sun_family * 10 + length));
    SHOW(getpeername(p[0], (void *)&address, &length));
    SHOW(setsockopt(p[0], SOL_SOCKET, SO_REUSEADDR, &n, sizeof n));
    SHOW(recv(p[0], buffer, 1, MSG_DONTWAIT));
    SHOW((n = 1, ioctl(p[0], FIONBIO, &n), read(p[0], buffer, 1)));
    SHOW(send(p[0], "abcdef", 6, 0));
    READ(recv(p[1], buffer, 2, MSG_PEEK));
    struct msghdr message = {.msg_iov = &(struct iovec){buffer, 4}, .msg_iovlen = 1};
    READ(recvmsg(p[1], &message, 0));
    SHOW(sendmsg(p[1], &message, 0));
    SHOW(shutdown(p[0], SHUT_WR));
    SHOW(ready(p[0]) * 100000 + ready(p[1]));
    SHOW(send(p[0], "x", 1, MSG_NOSIGNAL));
    READ(read(p[1], buffer, 16));
    READ(read(p[1], buffer, 16));
    SHOW((close(p[1]), ready(p[0])));
    READ(read(p[0], buffer, 16));
    address = (struct sockaddr_un){AF_UNIX, "missing"};
    SHOW(connect(socket(AF_UNIX, SOCK_STREAM, 0), (void *)&address, sizeof address));
}

static void counters(void) {
    uint64_t value;
    int fd = eventfd(2, EFD_NONBLOCK), semaphore = eventfd(2, EFD_SEMAPHORE);
    SHOW((eventfd_write(fd, 3), eventfd_read(fd, &value), value));
    SHOW(eventfd_read(fd, &value));
    SHOW(read(fd, buffer, 4));
    SHOW(eventfd_write(fd, UINT64_MAX));
    SHOW((eventfd_write(fd, UINT64_MAX - 1), ready(fd)));
    SHOW(eventfd_write(fd, 1));
    SHOW((eventfd_read(semaphore, &value), value * 10 + ready(semaphore)));
    SHOW(ready(syscall(SYS_eventfd, 0)));
}

static void polling(void) {
    int p[2], epoll = epoll_create1(0), outer = syscall(SYS_epoll_create, 1), counter = eventfd(0, 0);
    SHOW(pipe(p));
    SHOW(watch(epoll, EPOLL_CTL_MOD, p[0], EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_ADD, p[0], EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_ADD, p[0], EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_ADD, epoll, EPOLLIN));
    SHOW(watch(p[1], EPOLL_CTL_ADD, p[0], EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_ADD, open("/dev/null", O_RDONLY), EPOLLIN));
    SHOW(watch(outer, EPOLL_CTL_ADD, epoll, EPOLLIN));
    SHOW(watch(epoll, EPOLL_CTL_ADD, outer, EPOLLIN));
    SHOW(next(epoll) + next(outer));
    SHOW(write(p[1], "a", 1));
    SHOW(next(outer));
    uint32_t triggers[] = {0, EPOLLET, EPOLLONESHOT};
    for (int i = 0; i < 3; i++) {
        SHOW((watch(epoll, EPOLL_CTL_MOD, p[0], EPOLLIN | triggers[i]), next(epoll)));
        SHOW(next(epoll));
        SHOW((write(p[1], "a", 1), next(epoll)));
    }
    SHOW(watch(epoll, EPOLL_CTL_DEL, p[0], 0));

    // Runtimes wake themselves with an eventfd that they never read.
    watch(epoll, EPOLL_CTL_ADD, counter, EPOLLIN | EPOLLET);
    for (int i = 0; i < 2; i++) SHOW((eventfd_write(counter, 1), next(epoll))), SHOW(next(epoll));

    // A file stays in the epoll set until its last descriptor is closed.
    int copy = dup(p[0]);
    SHOW((watch(epoll, EPOLL_CTL_ADD, copy, EPOLLIN), close(copy), next(epoll)));

    fd_set reads, writes;
    FD_ZERO(&reads);
    FD_ZERO(&writes);
    FD_SET(p[0], &reads);
    FD_SET(outer, &reads);
    FD_SET(p[1], &writes);
    CALL(select, 100, &reads, &writes, NULL, NULL);
    SHOW((close(p[0]), next(epoll)));
    CALL(select, 100, &reads, NULL, NULL, NULL);
    struct timespec timeout = {0, 1000000};
    FD_CLR(p[0], &reads);
    CALL(pselect6, 100, &reads, NULL, NULL, &timeout, NULL);
    SHOW(FD_ISSET(outer, &reads) + timeout.tv_nsec);
    SHOW(ppoll(&(struct pollfd){-1, POLLIN, 0}, 1, &(struct timespec){0, 1000}, NULL));
    CALL(epoll_pwait, epoll, buffer, 1, 1, NULL, 8);
    CALL(epoll_wait, epoll, buffer, 0, 0);
}

int main(void) {
    signal(SIGPIPE, SIG_IGN);
    pipes();
    sockets();
    counters();
    polling();
}
