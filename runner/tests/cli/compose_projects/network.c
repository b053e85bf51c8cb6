// The network of a compose project. The first argument selects what to do.

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define CHECK(condition) ((condition) ? 0 : (printf("not ok %s (%s)\n", #condition, strerror(errno)), exit(1), 1))

static struct sockaddr_in6 address6(const char *ip, int port) {
    struct sockaddr_in6 address = {.sin6_family = AF_INET6, .sin6_port = htons(port)};
    inet_pton(AF_INET6, ip, &address.sin6_addr);
    return address;
}

static int socket6(int is_ipv6_only) {
    int socket6 = socket(AF_INET6, SOCK_STREAM, 0);
    CHECK(setsockopt(socket6, IPPROTO_IPV6, IPV6_V6ONLY, &is_ipv6_only, sizeof is_ipv6_only) == 0);
    return socket6;
}

static int listen6(int socket6, const char *ip, int port) {
    struct sockaddr_in6 address = address6(ip, port);
    return bind(socket6, (struct sockaddr *)&address, sizeof address) || listen(socket6, 8) ? errno : 0;
}

static int connect6(int socket6, const char *ip, int port) {
    struct sockaddr_in6 address = address6(ip, port);
    return connect(socket6, (struct sockaddr *)&address, sizeof address) ? errno : 0;
}

static int connect4(int port) {
    struct sockaddr_in address = {AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}};
    return connect(socket(AF_INET, SOCK_STREAM, 0), (struct sockaddr *)&address, sizeof address) ? errno : 0;
}

// This also passes on Linux.
static void check_ipv6(void) {
    int both = socket6(0);
    CHECK(listen6(both, "::", 7001) == 0);
    CHECK(listen6(socket6(1), "::", 7001) == EADDRINUSE);
    CHECK(connect4(7001) == 0);
    struct sockaddr_in6 peer;
    socklen_t length = sizeof peer;
    char text[INET6_ADDRSTRLEN];
    CHECK(accept(both, (struct sockaddr *)&peer, &length) >= 0 && length == sizeof peer);
    CHECK(strcmp(inet_ntop(AF_INET6, &peer.sin6_addr, text, sizeof text), "::ffff:127.0.0.1") == 0);
    CHECK(connect6(socket6(0), "::ffff:127.0.0.1", 7001) == 0);
    CHECK(connect6(socket6(1), "::ffff:127.0.0.1", 7001) == ENETUNREACH);
    CHECK(connect6(socket6(0), "::1", 7001) == 0);
    CHECK(listen6(socket6(0), "::1", 7003) == 0);

    CHECK(listen6(socket6(1), "::", 7002) == 0);
    CHECK(connect4(7002) == ECONNREFUSED);
    CHECK(listen6(socket6(0), "::ffff:0.0.0.0", 7002) == 0);
    CHECK(connect4(7002) == 0);
}

int main(int count, char **arguments) {
    if (strcmp(arguments[1], "ipv6") == 0) {
        check_ipv6();
    } else if (strcmp(arguments[1], "serve") == 0) {
        int listener = socket6(0);
        CHECK(listen6(listener, "::", 80) == 0);
        for (char request[64];;) {
            int connection = accept(listener, NULL, NULL);
            while (read(connection, request, sizeof request) > 0) {}
            close(connection);
        }
    } else if (strcmp(arguments[1], "send") == 0) {
        int connection = socket6(0);
        CHECK(connect6(connection, "::ffff:10.0.0.1", 80) == 0);
        CHECK(write(connection, arguments[2], strlen(arguments[2])) > 0);
    } else if (strcmp(arguments[1], "require") == 0) {
        CHECK(connect4(atoi(arguments[2])) == 0);
    } else {
        // Like any driver, this ignores a failed request.
        connect4(atoi(arguments[2]));
    }
}
