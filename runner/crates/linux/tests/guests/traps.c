// Programs that could notice traps. The argument selects one.
#include <cpuid.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static sigjmp_buf recovery;

static void recover(int signal) { siglongjmp(recovery, 1); }
static void *idle(void *stays) { while (stays) pause(); return NULL; }
static int swap(int *word) { return __atomic_exchange_n(word, 1, __ATOMIC_SEQ_CST); }

void observe(void) {
    unsigned name[5] = {0};
    unsigned long number;
    struct timespec now;
    __cpuid(0x80000002, name[0], name[1], name[2], name[3]);
    asm volatile("rdrand %0" : "=r"(number));
    clock_gettime(CLOCK_MONOTONIC, &now);
    printf("%s %lx %ld %llu\n", (char *)name, number, now.tv_nsec, __builtin_ia32_rdtsc());
}

static const char *copy_to_disk(const char *path) {
    static char contents[1 << 20];
    int size = read(open(path, O_RDONLY), contents, sizeof contents);
    int copy = open("/data/copy", O_WRONLY | O_CREAT, 0755);
    write(copy, contents, size);
    close(copy);
    return "/data/copy";
}

int main(int count, char **arguments) {
#define IS(name) !strcmp(arguments[1], name)
    pthread_t thread;
    int word = 0, everything = PROT_READ | PROT_WRITE | PROT_EXEC;
    unsigned char original[64];
    memcpy(original, swap, sizeof original);
    if (!IS("alone")) pthread_create(&thread, NULL, idle, IS("joined") ? NULL : &word);

    if (IS("observe")) observe();
    if (IS("execute")) execl(copy_to_disk(arguments[0]), "copy", "observe", NULL);
    if (IS("load")) ((void (*)(void))dlsym(dlopen(copy_to_disk(arguments[2]), RTLD_NOW), "observe"))();
    // These bytes look like a rewritten `cpuid`.
    if (IS("halt")) asm volatile(".byte 0xf4, 0xa2");
    if (IS("fault")) {
        signal(SIGSEGV, recover);
        for (volatile int attempt = 0; attempt < 50; attempt++)
            if (!sigsetjmp(recovery, 1)) return 1 + swap(NULL);
    }
    // Exits with 1 if the thread pauses.
    if (IS("joined") || IS("unjoined")) {
        if (IS("joined")) pthread_join(thread, NULL);
        for (int round = 0; round < 200; round++) {
            struct timespec before, after;
            getppid();
            clock_gettime(CLOCK_MONOTONIC, &before);
            swap(&word);
            clock_gettime(CLOCK_MONOTONIC, &after);
            if (after.tv_nsec - before.tv_nsec > 100000) return 1;
        }
    }
    if (IS("copy")) {
        void *page = mmap(NULL, 4096, everything, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
        return ((int (*)(int *))memcpy(page, swap, sizeof original))(&word);
    }
    if (IS("unprotect")) mprotect((void *)((long)swap & -4096), 4096, everything);
    if (IS("alone") || IS("read") || IS("unprotect")) return memcmp(original, swap, sizeof original) != 0;
}
