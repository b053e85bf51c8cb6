// `TCP_USER_TIMEOUT` ends a write to a peer that has stopped reading, and spares peers that read slowly or have nothing to read.
#include "network.h"
#include <netinet/tcp.h>

enum { TIMEOUT_MS = 1000 };

static int listener;

static int impatient_client(int timeout) {
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    SHOW(setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout, sizeof timeout));
    SHOW(connect(fd, LOOPBACK(port_of(listener))));
    return fd;
}

static void fill(int fd) {
    while (send(fd, buffer, sizeof buffer, MSG_DONTWAIT | MSG_NOSIGNAL) > 0) {}
}

// Returns the error with which the connection fails within this time, or 0.
static int failure(int fd, int milliseconds) {
    int error;
    poll(&(struct pollfd){fd, 0, 0}, 1, milliseconds);
    return getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error}) ? -1 : error;
}

int main(void) {
    listen(listener = bound(SOCK_STREAM, 0, 0), 4);
    int slow = impatient_client(TIMEOUT_MS), reader = accept(listener, 0, 0);
    int stuck = impatient_client(TIMEOUT_MS), idle = impatient_client(TIMEOUT_MS), patient = impatient_client(0);
    fill(stuck), fill(patient);
    SHOW(failure(stuck, TIMEOUT_MS / 4));
    for (int i = 0; i < 10; i++) {
        fill(slow);
        SHOW(failure(slow, TIMEOUT_MS / 4));
        while (recv(reader, buffer, sizeof buffer, MSG_DONTWAIT) > 0) {}
    }
    SHOW(failure(stuck, 5 * TIMEOUT_MS));
    SHOW(send(stuck, "x", 1, MSG_NOSIGNAL));
    SHOW(failure(idle, 0));
    SHOW(failure(patient, 0));
}
