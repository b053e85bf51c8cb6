// Several broken programs, of which the first argument selects one. They use no C library, so their runs do not depend
// on the host.
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>

static long call(long number, long a, long b, long c, long d) {
    register long fourth __asm__("r10") = d, file __asm__("r8") = -1, offset __asm__("r9") = 0;
    __asm__ volatile("syscall"
                     : "+a"(number)
                     : "D"(a), "S"(b), "d"(c), "r"(fourth), "r"(file), "r"(offset)
                     : "rcx", "r11", "memory");
    return number;
}

#define PRINT(line) call(SYS_write, 1, (long)(line "\n"), sizeof(line), 0)

static void leave(long code) { call(SYS_exit_group, code, 0, 0, 0); }

static int starts_with(const char *text, const char *prefix) {
    while (*prefix && *text == *prefix) text++, prefix++;
    return !*prefix;
}

static void poll_forever(void) {
    for (struct timespec second = {1, 0};;) call(SYS_nanosleep, (long)&second, 0, 0, 0);
}

static struct sockaddr_in address = {AF_INET, 0x2020};

// Hands out identifiers from a counter that it never syncs. If `stalls` is set, it serves nothing after a restart.
static void serve(int stalls) {
    long count = 0, listener = call(SYS_socket, AF_INET, SOCK_STREAM, 0, 0);
    long file = call(SYS_open, (long)"count", O_RDWR | O_CREAT, 0644, 0);
    call(SYS_read, file, (long)&count, sizeof count, 0);
    call(SYS_bind, listener, (long)&address, sizeof address, 0);
    call(SYS_listen, listener, 8, 0, 0);
    PRINT("listening");
    if (stalls && count > 0) poll_forever();
    for (;;) {
        long connection = call(SYS_accept, listener, 0, 0, 0);
        count++;
        call(SYS_pwrite64, file, (long)&count, sizeof count, 0);
        call(SYS_write, connection, (long)&count, sizeof count, 0);
        call(SYS_close, connection, 0, 0, 0);
    }
}

// Reads the address of the service `db` from /etc/hosts.
static void find_db(void) {
    static char hosts[1024];
    call(SYS_read, call(SYS_open, (long)"/etc/hosts", O_RDONLY, 0, 0), (long)hosts, sizeof hosts - 1, 0);
    const char *line = hosts;
    for (const char *at = hosts; !(*at <= ' ' && starts_with(at + 1, "db")); at++) {
        if (!*at) leave(2);
        if (*at == '\n') line = at + 1;
    }
    for (unsigned char *byte = (unsigned char *)&address.sin_addr; *line > ' '; line++) {
        if (*line == '.') byte++;
        else *byte = *byte * 10 + *line - '0';
    }
}

// A test command, which fails if `db` hands out an identifier for the second time.
static void take(void) {
    long id, connection = call(SYS_socket, AF_INET, SOCK_STREAM, 0, 0);
    find_db();
    if (call(SYS_connect, connection, (long)&address, sizeof address, 0) < 0) return;
    if (call(SYS_read, connection, (long)&id, sizeof id, 0) != sizeof id) return;
    char name[] = {'0' + id / 100 % 10, '0' + id / 10 % 10, '0' + id % 10, 0};
    if (call(SYS_open, (long)name, O_CREAT | O_EXCL, 0644, 0) != -EEXIST) return;
    PRINT("duplicate identifier");
    leave(1);
}

// Two processes increment a shared counter, with a lock only if `locks` is set.
static void race(int locks) {
    struct { volatile long count, lock; } *shared =
        (void *)call(SYS_mmap, 0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS);
    long child = call(SYS_fork, 0, 0, 0, 0);
    for (int round = 0; round < 20; round++) {
        while (locks && __sync_lock_test_and_set(&shared->lock, 1)) call(SYS_sched_yield, 0, 0, 0, 0);
        shared->count = shared->count + 1;
        __sync_lock_release(&shared->lock);
        call(SYS_sched_yield, 0, 0, 0, 0);
    }
    if (!child) leave(0);
    call(SYS_wait4, child, 0, 0, 0);
    if (shared->count != 40) PRINT("lost update");
    PRINT("finished");
}

void main(int count, char **arguments) {
    const char *program = arguments[1];
    if (starts_with(program, "serve")) serve(0);
    if (starts_with(program, "stall")) serve(1);
    if (starts_with(program, "take")) take();
    if (starts_with(program, "race")) race(count > 2);
    if (starts_with(program, "poll")) PRINT("working"), poll_forever();
    leave(0);
}

__asm__(".globl _start\n_start: mov (%rsp), %edi\n lea 8(%rsp), %rsi\n call main");
