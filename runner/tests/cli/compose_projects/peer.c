// Prints what happens to a request: `peer HOST PORT SECONDS` connects, waits that long, sends a byte and awaits its echo.
// Without arguments, this is the server.

#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static void serve(void) {
    struct sockaddr_in address = {AF_INET, htons(80)};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, 8)) exit(1);
    for (char byte;;) {
        int connection = accept(listener, NULL, NULL);
        if (read(connection, &byte, 1) == 1) write(connection, &byte, 1);
        close(connection);
    }
}

static const char *request(const char *host, const char *port, int seconds) {
    struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM}, *found;
    if (getaddrinfo(host, port, &hints, &found)) return "unknown";
    struct timeval limit = {2, 0};
    int connection = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
    setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    if (connect(connection, found->ai_addr, found->ai_addrlen)) return errno == EINPROGRESS ? "silent" : "refused";
    sleep(seconds);
    char byte = 0;
    if (write(connection, &byte, 1) == 1 && read(connection, &byte, 1) == 1) return "served";
    return errno == EAGAIN ? "silent" : "reset";
}

int main(int count, char **arguments) {
    if (count == 1) serve();
    puts(request(arguments[1], arguments[2], atoi(arguments[3])));
}
