// An echo server or, given its host, a client that leaves a connection idle from its first to its fourth second.
#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static struct sockaddr_in address = {AF_INET};

static int connected(void) {
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){5}, sizeof(struct timeval));
    return connect(fd, (void *)&address, sizeof address) ? -1 : fd;
}

static void echo(const char *name, int fd) {
    char byte = 0;
    int works = send(fd, &byte, 1, MSG_NOSIGNAL) == 1 && read(fd, &byte, 1) == 1;
    printf("%s: %s\n", name, works ? "works" : errno == EAGAIN ? "no reply" : strerror(errno));
}

static void serve(void) {
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (bind(listener, (void *)&address, sizeof address) || listen(listener, 8)) _exit(1);
    puts("listening");
    int fd;
    do fd = accept(listener, 0, 0);
    while (fork());
    char byte;
    while (read(fd, &byte, 1) == 1 && write(fd, &byte, 1) == 1) continue;
    printf("server: %s\n", strerror(errno));
}

int main(int count, char **arguments) {
    setvbuf(stdout, 0, _IOLBF, 0);
    address.sin_port = htons(8000);
    if (count == 1) return serve(), 0;
    memcpy(&address.sin_addr, gethostbyname(arguments[1])->h_addr, sizeof address.sin_addr);
    sleep(1);
    int kept = connected();
    echo("first use", kept);
    sleep(3);
    echo("second use", kept);
    echo("new connection", connected());
    puts("finished");
    pause();
}
