// Stores into a mapped file before, while and after its disk is full. The scenario fills the disk from the first second to
// the third. On a real disk, `argv[1]` and `argv[2]` are commands that fill it and free it again.
#define _GNU_SOURCE
#include <fcntl.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define CHECK(condition) ((condition) ? (void)0 : (printf("line %d: %s\n", __LINE__, #condition), exit(1)))

// The parts are far apart, because ext4 may reserve a large folio at once.
enum { PART = 4 << 20, RESERVED = 0, WRITTEN = PART, STORED = 2 * PART, ZEROED = 3 * PART, HOLE = 4 * PART, SIZE = 6 * PART };

static sigjmp_buf back;
static void *fault_address;

static void on_fault(int signal, siginfo_t *info, void *context) {
    fault_address = info->si_addr;
    siglongjmp(back, signal);
}

// Returns the signal that a store raises, or 0.
static int store(volatile char *at) {
    int signal = sigsetjmp(back, 1);
    if (signal) CHECK(fault_address == at);
    else *at = 7;
    return signal;
}

static char *map(int file, int flags) { return mmap(0, SIZE, PROT_READ | PROT_WRITE, flags, file, 0); }

static int new_file(const char *name) {
    int file = open(name, O_CREAT | O_RDWR | O_TRUNC, 0644);
    CHECK(ftruncate(file, SIZE) == 0);
    return file;
}

int main(int count, char **arguments) {
    struct sigaction action = {.sa_sigaction = on_fault, .sa_flags = SA_SIGINFO};
    sigaction(SIGBUS, &action, 0), sigaction(SIGSEGV, &action, 0);
    int file = new_file("index"), other = new_file("other"), status;
    CHECK(fallocate(file, 0, RESERVED, PART) == 0 && pwrite(file, "x", 1, WRITTEN) == 1);
    char *bytes = map(file, MAP_SHARED), *memory = map(new_file("/dev/shm/mapped_holes"), MAP_SHARED);
    unlink("/dev/shm/mapped_holes");
    bytes[STORED] = 1, bytes[ZEROED] = 0;

    CHECK((count > 1 ? system(arguments[1]) : sleep(2)) == 0);
    for (int at = RESERVED; at < HOLE; at += PART) CHECK(store(bytes + at) == 0);
    CHECK(*(volatile char *)(bytes + HOLE) == 0 && store(bytes + HOLE) == SIGBUS);
    CHECK(store(memory + HOLE) == 0 && store(map(file, MAP_PRIVATE) + HOLE) == 0);
    if (!fork()) signal(SIGBUS, SIG_IGN), _exit(store(bytes + HOLE) + 100);
    CHECK(wait(&status) > 0 && WIFSIGNALED(status) && WTERMSIG(status) == SIGBUS);
    // A real disk would gain room from this truncation.
    if (count == 1) CHECK(!ftruncate(file, STORED) && !ftruncate(file, SIZE) && store(bytes + STORED) == SIGBUS && store(bytes + WRITTEN) == 0);

    char *late = map(other, MAP_SHARED);
    CHECK(store(late) == SIGBUS);
    CHECK(mprotect(late, PART, PROT_READ) == 0 && store(late) == SIGSEGV && store(late + PART) == SIGBUS);
    CHECK(mprotect(late, PART, PROT_READ | PROT_WRITE) == 0 && store(late) == SIGBUS);
    CHECK((late = mremap(late, SIZE, 2 * SIZE, MREMAP_MAYMOVE)) != MAP_FAILED && ftruncate(other, 2 * SIZE) == 0);
    CHECK(store(late + SIZE) == SIGBUS && mprotect(late, PART, PROT_READ) == 0);

    CHECK((count > 1 ? system(arguments[2]) : sleep(2)) == 0);
    CHECK(store(bytes + HOLE) == 0 && store(late + SIZE) == 0 && store(late) == SIGSEGV);
    CHECK(msync(bytes, SIZE, MS_SYNC) == 0);
    puts("finished");
}
