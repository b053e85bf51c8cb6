// Which closed connections keep their port, and which options let a new socket bind it.
#include "network.h"

enum End { SERVER_FIRST, SERVER_ONLY, SERVER_SHUTS_DOWN, CLIENT_FIRST, SERVER_LEAVES_DATA, SERVER_ABORTS, CLIENT_LEAVES_DATA, CLIENT_WRITES_LATE, ENDS };

// Returns the port of a server that has closed its listener and one connection.
static int used_port(int option, enum End end) {
    int listener = bound(SOCK_STREAM, 0, option), port = port_of(listener);
    listen(listener, 1);
    int client = connected(SOCK_STREAM, listener), server = accept(listener, 0, 0);
    close(listener);
    if (end == CLIENT_FIRST) shutdown(client, SHUT_WR), conditions(server, POLLIN);
    if (end == SERVER_SHUTS_DOWN) shutdown(server, SHUT_WR), conditions(client, POLLIN), shutdown(client, SHUT_WR), conditions(server, POLLIN);
    if (end == SERVER_LEAVES_DATA) send(client, "x", 1, 0), conditions(server, POLLIN);
    if (end == SERVER_ABORTS) setsockopt(server, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
    if (end == CLIENT_LEAVES_DATA) send(server, "x", 1, 0);
    close(server);
    conditions(client, POLLRDHUP);
    if (end == CLIENT_WRITES_LATE) send(client, "x", 1, 0);
    if (end != SERVER_ONLY) close(client);
    usleep(100000);
    return port;
}

static int binds(int type, const char *ip, int port, int option) {
    int fd = socket(AF_INET, type, 0);
    if (option) enable(fd, SOL_SOCKET, option);
    int result = bind(fd, (void *)&(struct sockaddr_in){AF_INET, htons(port), {inet_addr(ip)}}, 16);
    return close(fd) ? -2 : result;
}

int main(void) {
    for (enum End end = 0; end < ENDS; end++) {
        printf("end %d\n", end);
        SHOW(binds(SOCK_STREAM, "127.0.0.1", used_port(0, end), 0));
    }
    int options[] = {0, SO_REUSEADDR, SO_REUSEPORT};
    for (int old = 0; old < 3; old++) {
        int port = used_port(options[old], SERVER_FIRST);
        SHOW(binds(SOCK_STREAM, "0.0.0.0", port, 0));
        SHOW(binds(SOCK_STREAM, "127.0.0.2", port, 0));
        SHOW(binds(SOCK_DGRAM, "127.0.0.1", port, 0));
        SHOW(binds(SOCK_STREAM, "127.0.0.1", port, SO_REUSEADDR));
        SHOW(binds(SOCK_STREAM, "127.0.0.1", port, SO_REUSEPORT));
    }
}
