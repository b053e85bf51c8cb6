// Hands out identifiers from a counter that it never syncs. It uses no C library, so its runs do not depend on the host.
// By default it is a Maelstrom node. With -DSERVER it serves the counter over TCP, and with -DCLIENT it asks that server.
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/syscall.h>

static long call(long number, long a, long b, long c) {
    __asm__ volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c) : "rcx", "r11", "memory");
    return number;
}

static void print_until(const char *text, const char ends[2]) {
    long length = 0;
    while (text[length] != ends[0] && text[length] != ends[1]) length++;
    call(SYS_write, 1, (long)text, length);
}

static void print(const char *text) { print_until(text, "\0"); }

static const char *after(const char *line, const char *key) {
    for (; *line; line++) {
        int length = 0;
        while (key[length] && key[length] == line[length]) length++;
        if (!key[length]) return line + length;
    }
    return 0;
}

static const struct sockaddr_in address = {AF_INET, 0x2020, {0x0100007f}};

static long next_id(void) {
    long count = 0;
#ifdef CLIENT
    long file = call(SYS_socket, AF_INET, SOCK_STREAM, 0);
    call(SYS_connect, file, (long)&address, sizeof address);
    call(SYS_read, file, (long)&count, sizeof count);
#else
    long file = call(SYS_open, (long)"count", O_RDWR | O_CREAT, 0644);
    call(SYS_read, file, (long)&count, sizeof count);
    count++;
    call(SYS_lseek, file, 0, SEEK_SET);
    call(SYS_write, file, (long)&count, sizeof count);
#endif
    call(SYS_close, file, 0, 0);
    return count;
}

__attribute__((force_align_arg_pointer)) void _start(void) {
#ifdef SERVER
    long listener = call(SYS_socket, AF_INET, SOCK_STREAM, 0);
    call(SYS_bind, listener, (long)&address, sizeof address);
    call(SYS_listen, listener, 8, 0);
    print("listening\n");
    for (;;) {
        long connection = call(SYS_accept, listener, 0, 0), id = next_id();
        call(SYS_write, connection, (long)&id, sizeof id);
        call(SYS_close, connection, 0, 0);
    }
#endif
    for (;;) {
        char line[4096], *end = line;
        while (call(SYS_read, 0, (long)end, 1) == 1 && *end != '\n') end++;
        if (end == line) call(SYS_exit_group, 0, 0, 0);
        *end = 0;
        char id[] = "\"id\":\"00\",";
        if (after(line, "\"generate\"")) {
            long count = next_id();
            id[6] += count / 10 % 10, id[7] += count % 10;
        } else {
            id[0] = 0;
        }
        print("{\"src\":\""), print_until(after(line, "\"dest\":\""), "\"");
        print("\",\"dest\":\""), print_until(after(line, "\"src\":\""), "\"");
        print("\",\"body\":{"), print(id);
        print("\"in_reply_to\":"), print_until(after(line, "\"msg_id\":"), ",}");
        print(",\"type\":\""), print_until(after(line, "\"type\":\""), "\"");
        print("_ok\"}}\n");
    }
}
