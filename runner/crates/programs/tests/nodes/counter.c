// With an argument, a server that counts its connections in a mapped file. Without one, its client.
#define _GNU_SOURCE
#include <fcntl.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

static struct addrinfo *server;

static void serve(const char *mode) {
    int file = open("count", O_RDWR), listener = socket(AF_INET, SOCK_STREAM, 0);
    if (file < 0) fprintf(stderr, "there is no counter"), exit(3);
    long *count = mmap(NULL, 8, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (bind(listener, server->ai_addr, server->ai_addrlen) || listen(listener, 5)) abort();
    fprintf(stderr, "serving from %ld\n", *count);
    for (;;) {
        int connection = accept(listener, NULL, NULL);
        if (++*count == 2 && strcmp(mode, "fragile") == 0) abort();
        if (strcmp(mode, "sync") == 0 && msync(count, 8, MS_SYNC)) exit(4);
        write(connection, count, 8);
        close(connection);
    }
}

static long next(void) {
    long count = 0;
    int connection = socket(AF_INET, SOCK_STREAM, 0);
    if (connect(connection, server->ai_addr, server->ai_addrlen) == 0) read(connection, &count, 8);
    close(connection);
    return count;
}

int main(int count, char **arguments) {
    if (getaddrinfo(getenv("SERVER"), "7000", &(struct addrinfo){.ai_family = AF_INET}, &server)) return 2;
    if (count > 1) serve(arguments[1]);
    for (char line[999]; fgets(line, sizeof line, stdin); fflush(stdout)) {
        if (strstr(line, "\"echo\"")) return 5;
        long id = strstr(line, "\"generate\"") ? next() : 0;
        printf("{\"dest\":\"c%d\",\"body\":{\"in_reply_to\":%d,", atoi(line + 9), atoi(strstr(line, "msg_id") + 8));
        if (id) printf("\"type\":\"generate_ok\",\"id\":%ld}}\n", id);
        else if (strstr(line, "\"init\"")) puts("\"type\":\"init_ok\"}}");
        else printf("\"type\":\"error\",\"code\":%d}}\n", strstr(line, "\"setup\"") ? 10 : 13);
    }
}
