// A server that hands out identifiers from a counter, and its client. They use no C library, so their runs do not depend
// on the host.
//
//     counter serve           syncs the counter before each reply
//     counter serve lazily    never syncs it
//     counter                 a Maelstrom node, which asks the first node's server over one lasting connection
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <sys/time.h>

static long call(long number, long a, long b, long c, long d, long e) {
    register long fourth __asm__("r10") = d, fifth __asm__("r8") = e;
    __asm__ volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c), "r"(fourth), "r"(fifth) : "rcx", "r11", "memory");
    return number;
}

#define CALL(name, a, b, c, d, e, ...) call(SYS_##name, (long)(a), (long)(b), (long)(c), (long)(d), (long)(e))
#define SYSTEM(...) CALL(__VA_ARGS__, 0, 0, 0, 0, 0)

static char output[512], *output_end = output;

static void print_until(const char *text, const char ends[2]) {
    while (*text != ends[0] && *text != ends[1]) *output_end++ = *text++;
}

static void print(const char *text) { print_until(text, "\0"); }

static void end_line(void) {
    print("\n");
    SYSTEM(write, 1, output, output_end - output);
    output_end = output;
}

static const char *after(const char *line, const char *key) {
    for (; *line; line++) {
        int length = 0;
        while (key[length] && key[length] == line[length]) length++;
        if (!key[length]) return line + length;
    }
    return 0;
}

static struct sockaddr_in address = {AF_INET, 0x2020};

static void watch(long poller, long socket) {
    struct epoll_event event = {EPOLLIN, {.fd = socket}};
    SYSTEM(epoll_ctl, poller, EPOLL_CTL_ADD, socket, &event);
}

// Replaces the file of the counter, and ends the process if the disk fails.
static void store(long count, int syncs) {
    static long folder;
    if (!folder) folder = SYSTEM(open, ".", O_RDONLY);
    long file = SYSTEM(open, "next", O_WRONLY | O_CREAT | O_TRUNC, 0644);
    if (SYSTEM(write, file, &count, sizeof count) != sizeof count || (syncs && SYSTEM(fdatasync, file) < 0) ||
        SYSTEM(rename, "next", "count") < 0 || (syncs && SYSTEM(fsync, folder) < 0))
        SYSTEM(exit_group, 1);
    SYSTEM(close, file);
}

static void serve(int syncs) {
    long count = 0, listener = SYSTEM(socket, AF_INET, SOCK_STREAM), poller = SYSTEM(epoll_create1, 0);
    int yes = 1;
    SYSTEM(read, SYSTEM(open, "count", O_RDONLY), &count, sizeof count);
    SYSTEM(setsockopt, listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    SYSTEM(bind, listener, &address, sizeof address);
    SYSTEM(listen, listener, 8);
    watch(poller, listener);
    print("listening"), end_line();
    for (struct epoll_event events[8];;) {
        for (long left = SYSTEM(epoll_wait, poller, events, 8, -1); left-- > 0;) {
            long socket = events[left].data.fd, request;
            if (socket == listener) {
                watch(poller, SYSTEM(accept, listener));
            } else if (SYSTEM(read, socket, &request, 1) == 1) {
                store(++count, syncs);
                SYSTEM(sendto, socket, &count, sizeof count, MSG_NOSIGNAL);
            } else {
                SYSTEM(close, socket);
            }
        }
    }
}

// Returns the next identifier, or 0 if the server does not answer in time.
static long next_id(void) {
    static long connection;
    long id;
    if (!connection) {
        struct timeval limit = {0, 400000};
        connection = SYSTEM(socket, AF_INET, SOCK_STREAM);
        SYSTEM(setsockopt, connection, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
        SYSTEM(setsockopt, connection, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
        address.sin_addr.s_addr = 0x0100000a;
        SYSTEM(connect, connection, &address, sizeof address);
    }
    if (SYSTEM(sendto, connection, "?", 1, MSG_NOSIGNAL | MSG_DONTWAIT) == 1 && SYSTEM(read, connection, &id, sizeof id) == sizeof id)
        return id;
    SYSTEM(close, connection);
    return connection = 0;
}

static void answer(const char *line) {
    print("{\"src\":\""), print_until(after(line, "\"dest\":\""), "\"");
    print("\",\"dest\":\""), print_until(after(line, "\"src\":\""), "\"");
    print("\",\"body\":{\"in_reply_to\":"), print_until(after(line, "\"msg_id\":"), ",}");
    long id = after(line, "\"generate\"") ? next_id() : -1;
    if (id > 0) {
        print(",\"id\":\"");
        for (long unit = 10000; unit; unit /= 10) *output_end++ = '0' + id / unit % 10;
        print("\"");
    }
    print(",\"type\":\"");
    if (id) print_until(after(line, "\"type\":\""), "\""), print("_ok\"}}");
    else print("error\",\"code\":0}}");
    end_line();
}

void main(int count, char **arguments) {
    if (count > 1) serve(count == 2);
    static char input[65536];
    for (long length; (length = SYSTEM(read, 0, input, sizeof input)) > 0;) {
        for (char *line = input, *end = input; end < input + length; end++) {
            if (*end == '\n') *end = 0, answer(line), line = end + 1;
        }
    }
    SYSTEM(exit_group, 0);
}

__asm__(".globl _start\n_start: mov (%rsp), %edi\n lea 8(%rsp), %rsi\n call main");
