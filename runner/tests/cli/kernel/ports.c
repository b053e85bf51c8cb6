// `ports serve` closes each connection first, and `ports serve reuse` also sets SO_REUSEADDR.
// `ports ADDRESS PORT` connects, and prints the outcome and the whole seconds that it took.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static long milliseconds(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

int main(int count, char **arguments) {
    struct sockaddr_in address = {AF_INET, htons(8000)};
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    if (strcmp(arguments[1], "serve") == 0) {
        setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){count > 2}, sizeof(int));
        if (bind(fd, (void *)&address, sizeof address) || listen(fd, 8)) return perror("bind"), 1;
        for (;;) close(accept(fd, 0, 0));
    }
    address.sin_addr.s_addr = inet_addr(arguments[1]), address.sin_port = htons(atoi(arguments[2]));
    long start = milliseconds();
    char byte;
    int fails = connect(fd, (void *)&address, sizeof address) || read(fd, &byte, 1);
    printf("outcome %s %ld\n", fails ? strerrorname_np(errno) : "served", (milliseconds() - start) / 1000);
    return fails;
}
