// A counter that stops working, with or without repeating a declined call, in the way that its first argument selects.
// It is a server if it has a second argument, and that server's client if it has none.
#include <arpa/inet.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define HAS(word) strstr(mode, word)

static const char *mode;

static int probe(void) { return socket(AF_KEY, SOCK_STREAM, 0); }

static void *collect_metrics(void *unused) {
    for (;; usleep(100000)) HAS("files") ? open("/proc/self/smaps", O_RDONLY) : probe();
}

static void get_stuck(void) {
    for (int i = 0; HAS("polls") || (HAS("gives-up") && i < 6); i++) probe(), usleep(HAS("rarely") ? 120000000 : HAS("slowly") ? 5000000 : 50000);
    for (int i = 1; HAS("bursts"); i++) probe(), usleep(i % 3 ? 100000 : 90000000);
    if (HAS("exits")) exit(0);
    for (;;) sleep(1000);
}

// Returns the next number, or 0 for an error.
static int generate(void) {
    static int count;
    if (++count < 4 || HAS("recovery") || HAS("works")) return HAS("duplicates") ? 1 : count;
    if (HAS("fails")) return probe(), 0;
    return get_stuck(), 0;
}

int main(int count, char **arguments) {
    mode = count > 1 ? arguments[1] : "client";
    probe();
    if (HAS("metrics")) pthread_create(&(pthread_t){0}, NULL, collect_metrics, NULL);
    if (HAS("at-once") || (HAS("recovery") && access("used", F_OK) == 0)) get_stuck();
    // The server is on the first node.
    struct sockaddr_in address = {AF_INET, htons(7000), {inet_addr("10.0.0.1")}};
    int udp = socket(AF_INET, SOCK_DGRAM, 0), id;
    if (count > 2) {
        if (bind(udp, (void *)&address, sizeof address) || write(1, "ready\n", 6) < 0) return 1;
        while (recvfrom(udp, NULL, 0, 0, (void *)&address, &(socklen_t){sizeof address}) >= 0) {
            fsync(creat("used", 0644));
            sendto(udp, &(int){generate()}, sizeof id, 0, (void *)&address, sizeof address);
        }
    }
    setsockopt(udp, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 100000}, sizeof(struct timeval));
    for (char line[999]; fgets(line, sizeof line, stdin); fflush(stdout)) {
        const char *type = strstr(line, "\"init\"") ? "init" : strstr(line, "\"setup\"") ? "setup" : NULL;
        if (!type && HAS("client")) {
            sendto(udp, "", 0, 0, (void *)&address, sizeof address);
            // This client makes a declined call whenever it gets no answer.
            if (read(udp, &id, sizeof id) < 0) id = 0, probe();
        } else if (!type) id = generate(), fsync(creat("used", 0644));
        printf("{\"dest\":\"c%d\",\"body\":{\"in_reply_to\":%d,", atoi(line + 9), atoi(strstr(line, "msg_id") + 8));
        if (type) printf("\"type\":\"%s_ok\"}}\n", type);
        else printf(id ? "\"type\":\"generate_ok\",\"id\":%d}}\n" : "\"type\":\"error\",\"code\":13}}\n", id);
    }
}
