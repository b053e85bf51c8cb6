// TCP, UDP and Unix sockets. Every address is a loopback port that this program has bound.
#include "show.h"
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/un.h>

static struct sockaddr_in at, seen;
#define ROOM (&(socklen_t){sizeof seen})

// Creates a socket bound to a free port, and stores its address in `at`.
static int bound(int type) {
    int fd = socket(AF_INET, type, 0);
    bind(fd, &(struct sockaddr_in){AF_INET, 0, {htonl(INADDR_LOOPBACK)}}, sizeof at);
    getsockname(fd, &at, ROOM);
    return fd;
}

static int connected(int type) {
    int fd = socket(AF_INET, type, 0);
    SHOW(connect(fd, &at, sizeof at));
    return fd;
}

static int option(int fd, int level, int name) {
    int value;
    return getsockopt(fd, level, name, &value, &(socklen_t){4}) < 0 ? -1 : value;
}

static int unread(int fd) {
    int count;
    return ioctl(fd, FIONREAD, &count) < 0 ? -1 : count;
}

static void tcp(void) {
    int listener = bound(SOCK_STREAM | SOCK_NONBLOCK);
    SHOW(conditions(listener, 0));
    SHOW(bind(listener, &at, sizeof at));
    SHOW(bind(socket(AF_INET, SOCK_STREAM, 0), &at, sizeof at));
    SHOW(accept(listener, NULL, NULL));
    SHOW(read(listener, buffer, 1));
    SHOW(write(listener, "x", 1));
    SHOW(shutdown(socket(AF_INET, SOCK_STREAM, 0), SHUT_RDWR));
    connected(SOCK_STREAM);
    int client = connected(SOCK_STREAM | SOCK_NONBLOCK);
    SHOW(conditions(client, POLLOUT));
    SHOW(getpeername(client, &seen, ROOM));
    SHOW(option(client, SOL_SOCKET, SO_ERROR));
    SHOW(option(client, SOL_SOCKET, SO_ERROR));

    SHOW(setsockopt(listener, IPPROTO_TCP, TCP_NODELAY, &(int){5}, 4));
    SHOW(setsockopt(listener, IPPROTO_TCP, TCP_KEEPIDLE, &(int){0}, 4));
    SHOW(setsockopt(listener, SOL_SOCKET, SO_KEEPALIVE, &(int){1}, 1));
    SHOW(option(listener, SOL_SOCKET, SO_INCOMING_NAPI_ID));
    SHOW(listen(listener, 5));
    SHOW(option(listener, SOL_SOCKET, SO_ACCEPTCONN));
    SHOW(accept(listener, NULL, NULL));
    client = connected(SOCK_STREAM);
    SHOW(connect(client, &at, sizeof at));
    SHOW(conditions(listener, POLLIN));
    int server = accept(listener, &seen, ROOM), port = seen.sin_port;
    SHOW((getsockname(client, &seen, ROOM), seen.sin_port == port ? ntohl(seen.sin_addr.s_addr) : 0));
    SHOW(option(server, IPPROTO_TCP, TCP_NODELAY));
    SHOW(recv(server, buffer, 16, MSG_DONTWAIT));
    SHOW(setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 20000}, 16));
    SHOW(read(client, buffer, 16));

    int poller = epoll_create1(0);
    struct epoll_event event = {EPOLLIN | EPOLLET};
    epoll_ctl(poller, EPOLL_CTL_ADD, server, &event);
    for (int i = 0; i < 2; i++) {
        SHOW(write(client, "hello", 5));
        SHOW(epoll_wait(poller, &event, 1, 10000));
        SHOW(epoll_wait(poller, &event, 1, 0));
    }
    SHOW(unread(server));
    READ(recv(server, buffer, 3, MSG_PEEK));
    pid_t child = CHILD(usleep(20000); write(client, "!!", 2); exit(write(client, buffer, sizeof buffer) != sizeof buffer));
    READ(recv(server, buffer, 12, MSG_WAITALL));
    for (long left = sizeof buffer; left > 0;) left -= read(server, buffer, left);
    SHOW(status_of(child));
    SHOW(shutdown(client, SHUT_WR));
    SHOW(write(client, "x", 1));
    SHOW(conditions(server, POLLIN));
    SHOW(read(server, buffer, 16));
    SHOW(close(client));
    SHOW(write(server, "x", 1));
    SHOW(conditions(server, POLLHUP));
    SHOW(write(server, "x", 1));

    // Unread bytes and a linger time of 0 each turn a close into a reset.
    for (int lingers = 0; lingers < 2; lingers++) {
        client = connected(SOCK_STREAM);
        conditions(listener, POLLIN);
        server = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
        if (lingers) setsockopt(server, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, 8);
        else write(client, "x", 1), conditions(server, POLLIN);
        close(server);
        SHOW(read(client, buffer, 16));
        SHOW(read(client, buffer, 16));
    }
    SHOW(shutdown(listener, SHUT_RDWR));
    SHOW(accept(listener, NULL, NULL));
}

static void udp(void) {
    int server = bound(SOCK_DGRAM), client = connected(SOCK_DGRAM);
    SHOW(listen(server, 1));
    SHOW(write(server, "x", 1));
    SHOW(write(client, buffer, 70000));
    SHOW(write(client, "first", 5));
    SHOW(conditions(server, POLLIN));
    SHOW(unread(server));
    READ(recv(server, buffer, 2, MSG_PEEK | MSG_TRUNC));
    struct msghdr message = {&seen, sizeof seen, &(struct iovec){buffer, 3}, 1};
    READ(recvmsg(server, &message, 0));
    SHOW(message.msg_flags + message.msg_namelen);
    SHOW(conditions(server, 0));
    SHOW(sendto(server, "", 0, 0, &seen, sizeof seen));
    SHOW((recvfrom(client, buffer, 16, 0, &seen, ROOM) == 0 && seen.sin_port == at.sin_port));
    // Once it is connected to itself, the server refuses the client's datagrams.
    SHOW(connect(server, &at, sizeof at));
    SHOW(write(client, "x", 1));
    SHOW(conditions(client, POLLIN));
    SHOW(read(client, buffer, 16));
}

static void local(void) {
    struct sockaddr_un path = {AF_UNIX, "socket"}, name;
    int listener = socket(AF_UNIX, SOCK_STREAM, 0), client = socket(AF_UNIX, SOCK_STREAM, 0);
    struct stat status;
    SHOW(connect(client, &path, sizeof path));
    SHOW(listen(listener, 0));
    SHOW(bind(listener, &path, sizeof path));
    SHOW(bind(client, &path, sizeof path));
    SHOW((stat("socket", &status), S_ISSOCK(status.st_mode)));
    SHOW(connect(client, &path, sizeof path));
    SHOW(listen(listener, 0));
    SHOW(connect(client, &path, sizeof path));
    SHOW(connect(socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0), &path, sizeof path));
    SHOW(write(client, "early", 5));
    socklen_t length = sizeof name;
    int server = accept(listener, &name, &length);
    SHOW(length);
    SHOW((length = sizeof name, getpeername(client, &name, &length), puts(name.sun_path), length));
    SHOW(option(server, SOL_SOCKET, SO_PEERCRED) == getpid());
    SHOW(setsockopt(server, IPPROTO_TCP, TCP_NODELAY, &(int){1}, 4));
    READ(read(server, buffer, 16));
    SHOW((close(server), write(client, "x", 1)));
    SHOW((close(listener), connect(socket(AF_UNIX, SOCK_STREAM, 0), &path, sizeof path)));
    SHOW(bind(client = socket(AF_UNIX, SOCK_DGRAM, 0), &path, 2));
    SHOW((length = sizeof name, getsockname(client, &name, &length), length));
}

int main(void) {
    signal(SIGPIPE, SIG_IGN);
    tcp(), udp(), local();
    struct addrinfo *found;
    SHOW(getaddrinfo("localhost", "80", &(struct addrinfo){.ai_family = AF_INET}, &found));
    SHOW(ntohl(((struct sockaddr_in *)found->ai_addr)->sin_addr.s_addr));
}
