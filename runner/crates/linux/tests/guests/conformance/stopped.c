// What a client sees of a server whose process is stopped.
//
// Without arguments, the program starts its own server and stops it with SIGSTOP. In a simulation, `server` and
// `client HOST` run on two nodes, and the scenario must pause the server from its second to its twentieth second.
#include "network.h"
#include <linux/sockios.h>
#include <netdb.h>
#include <netinet/tcp.h>

enum { PORT = 8000, BACKLOG = 2, QUEUED = BACKLOG + 1, PATIENCE_MS = 700 };

static struct sockaddr_in address = {AF_INET};

// Echoes a byte. After a second one, reports how many bytes each of the next connections brings.
static void serve(int listener) {
    int control = accept(listener, 0, 0);
    if (read(control, buffer, 1) != 1 || write(control, buffer, 1) != 1 || read(control, buffer, 1) != 1) exit(1);
    for (int i = 0; i < QUEUED; i++) {
        long total = 0, length;
        int fd = accept(listener, 0, 0);
        while ((length = read(fd, buffer, sizeof buffer)) > 0) total += length;
        if (write(control, &total, sizeof total) < 0) exit(1);
        close(fd);
    }
}

static int happens(int fd, short event) { return poll(&(struct pollfd){fd, event, 0}, 1, PATIENCE_MS); }

static int start_connecting(void) {
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    connect(fd, (void *)&address, sizeof address);
    return fd;
}

static int pending_error(int fd) {
    int error;
    return getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error}) ? -1 : error;
}

static int unacknowledged(int fd) {
    int bytes;
    return ioctl(fd, SIOCOUTQ, &bytes) ? -1 : bytes;
}

static long next_total(int control) {
    long total;
    return recv(control, &total, sizeof total, MSG_WAITALL) == sizeof total ? total : -1;
}

// `server` is the process to stop, or 0 if the scenario does that.
static void observe(pid_t server) {
    int control = socket(AF_INET, SOCK_STREAM, 0), queued[QUEUED];
    SHOW(connect(control, (void *)&address, sizeof address));
    SHOW(write(control, "a", 1));
    SHOW(read(control, buffer, 1));
    if (server) kill(server, SIGSTOP), waitpid(server, 0, WUNTRACED);
    else sleep(3);

    // The kernel acknowledges data, so the connection outlasts its timeout, but nothing replies.
    SHOW(setsockopt(control, IPPROTO_TCP, TCP_USER_TIMEOUT, &(int){PATIENCE_MS / 2}, sizeof(int)));
    SHOW(write(control, "b", 1));
    SHOW(happens(control, POLLIN));
    SHOW(unacknowledged(control));
    SHOW(pending_error(control));

    // Handshakes complete until the backlog is full.
    for (int i = 0; i < QUEUED; i++) {
        queued[i] = start_connecting();
        SHOW(happens(queued[i], POLLOUT));
        SHOW(pending_error(queued[i]));
        SHOW(write(queued[i], "request", 7));
        SHOW(happens(queued[i], POLLIN));
    }
    int excess = start_connecting();
    SHOW(happens(excess, POLLOUT));
    close(excess);

    // One client gives up, one waits, and one fills all buffers.
    close(queued[0]);
    shutdown(queued[1], SHUT_WR);
    long sent = 7, length;
    while (happens(queued[2], POLLOUT) && (length = write(queued[2], buffer, sizeof buffer)) > 0) sent += length;
    SHOW(unacknowledged(queued[2]) > 0);
    SHOW(pending_error(queued[2]));
    shutdown(queued[2], SHUT_WR);
    SHOW(happens(control, POLLIN));

    // The server then gets everything, including the abandoned request.
    if (server) kill(server, SIGCONT);
    SHOW(next_total(control));
    SHOW(next_total(control));
    SHOW(next_total(control) == sent);
    SHOW(conditions(queued[1], POLLIN));
    SHOW(read(queued[1], buffer, 1));
    puts("finished");
}

int main(int count, char **arguments) {
    setvbuf(stdout, 0, _IOLBF, 0);
    if (count == 1) {
        int listener = bound(SOCK_STREAM, 0, 0);
        listen(listener, BACKLOG);
        getsockname(listener, (void *)&address, &(socklen_t){sizeof address});
        pid_t server = CHILD(serve(listener));
        observe(server);
        return status_of(server) != 0;
    }
    address.sin_port = htons(PORT);
    if (count == 2) {
        int listener = socket(AF_INET, SOCK_STREAM, 0);
        if (bind(listener, (void *)&address, sizeof address) || listen(listener, BACKLOG)) return 1;
        puts("listening");
        serve(listener);
    } else {
        memcpy(&address.sin_addr, gethostbyname(arguments[2])->h_addr, sizeof address.sin_addr);
        usleep(500000);
        observe(0);
    }
    pause();
}
