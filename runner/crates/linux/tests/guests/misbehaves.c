// A test program that misbehaves in the way that its first argument selects.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <cpuid.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
#include <x86intrin.h>

static void *speak(void *letter) {
    for (int i = 0; i < 20; i++)
        if (write(1, letter, 1) < 0) abort();
    return NULL;
}

// Prints everything by which a program might tell two runs apart.
static void observe(void) {
    pthread_t threads[2];
    struct timespec time;
    long random;
    pthread_create(&threads[0], NULL, speak, "a");
    pthread_create(&threads[1], NULL, speak, "b");
    pthread_join(threads[0], NULL), pthread_join(threads[1], NULL);
    clock_gettime(CLOCK_REALTIME, &time);
    if (getrandom(&random, sizeof random, 0) < 0) abort();
    printf("\n%lx %ld.%09ld %llu\n", random, time.tv_sec, time.tv_nsec, __rdtsc());
    printf("%p %p %p %p %d\n", (void *)&time, malloc(1), (void *)observe, (void *)printf, getpid());
}

static volatile int phase, is_released;

static void *release(void *unused) {
    for (int i = 0; i < 3; i++) usleep(3000), printf("%d ", phase);
    is_released = 1;
    return NULL;
}

// Waits without a system call, while another thread prints where in the loop this one was preempted.
static void await_flag(void) {
    pthread_create(&(pthread_t){0}, NULL, release, NULL);
    while (!is_released)
        for (int i = 0; i < 50; i++) phase = i;
    printf("%llu\n", __rdtsc());
}

// Makes progress that only shows in memory, and prints the simulated time that this takes.
static void count_down(void) {
    long left = 500000000, start = __rdtsc();
    __asm__ volatile("1: decq %0; jnz 1b" : "+m"(left));
    printf("%lld ms\n", (__rdtsc() - start) / 1000000);
}

// Yields after each of 1,000 lookups of this many distinct paths, and prints the simulated time that this takes.
static void look_up(int distinct) {
    long start = __rdtsc();
    char path[16];
    for (int i = 0; i < 1000; i++) sprintf(path, "%d", i % distinct), access(path, F_OK), sched_yield();
    printf("%lld s\n", (__rdtsc() - start) / 1000000000);
}

// Prints the processor's name, and random numbers of each width in registers that were all ones.
static void ask_processor(void) {
    unsigned name[4];
    unsigned long small = -1, medium = -1;
    register unsigned long large __asm__("r13") = -1;
    __cpuid(0x80000002, name[0], name[1], name[2], name[3]);
    __asm__ volatile("rdrand %w0; rdrand %k1; 1: rdseed %2; jnc 1b" : "+r"(small), "+r"(medium), "+r"(large));
    printf("%.16s %lx %lx\n%lx\n%lx\n%lx\n", (char *)name, small >> 16, medium >> 32, small, medium, large);
}

static void list_ready_files(void) {
    struct epoll_event events[3];
    int poller = epoll_create1(0);
    for (int i = 0; i < 3; i++) epoll_ctl(poller, EPOLL_CTL_ADD, eventfd(1, 0), &(struct epoll_event){EPOLLIN, {.fd = i}});
    for (int i = epoll_wait(poller, events, 3, 0); i--;) printf("%d\n", events[i].data.fd);
}

static void try_to_open(const char *path, int flags) { puts(open(path, flags, 0644) < 0 ? strerror(errno) : "opened"); }

int main(int count, char **arguments) {
#define IS(name) (count > 1 && strcmp(arguments[1], name) == 0)
    if (IS("observe")) observe();
    if (IS("processor")) ask_processor();
    if (IS("epoll")) list_ready_files();
    if (IS("read")) try_to_open(arguments[2], O_RDONLY);
    if (IS("write")) try_to_open(arguments[2], O_WRONLY | O_CREAT | O_TRUNC);
    if (IS("list"))
        for (DIR *directory = opendir(arguments[2]); directory;) {
            struct dirent *entry = readdir(directory);
            if (!entry) break;
            puts(entry->d_name);
        }
    if (IS("namespace")) return syscall(SYS_clone, CLONE_NEWUSER | SIGCHLD, 0, 0, 0, 0);
    if (IS("unknown")) return syscall(SYS_msgget, 0, 0, 0);
    if (IS("unnamed")) return syscall(9999);
    if (IS("option")) return fcntl(0, F_SETSIG, 0);
    if (IS("raw")) return socket(AF_INET, SOCK_RAW, IPPROTO_ICMP);
    if (IS("multicast")) return setsockopt(socket(AF_INET, SOCK_DGRAM, 0), 0, IP_ADD_MEMBERSHIP, "", 1);
    if (IS("missing")) return open("/proc/self/smaps", O_RDONLY);
    if (IS("copes")) return socket(AF_KEY, SOCK_STREAM, 0), read(open("a", O_CREAT, 0644), &count, 1), 1;
    if (IS("probe")) puts(syscall(SYS_io_uring_setup, 0, NULL) < 0 ? strerror(errno) : "created");
    if (IS("crash")) *(volatile int *)8 = 0;
    if (IS("abort")) abort();
    if (IS("await")) await_flag();
    if (IS("count")) count_down();
    if (IS("lookups")) look_up(1000), look_up(2);
    if (IS("spin"))
        for (;;) {}
    if (IS("flood"))
        for (char *line = calloc(1, 1 << 20);;)
            if (write(2, line, 1 << 20) < 0) abort();
    if (IS("yield"))
        for (time_t end = time(NULL) + 3; time(NULL) < end;) sched_yield();
    if (IS("wait")) {
        bind(socket(AF_INET, SOCK_STREAM, 0), &(struct sockaddr_in){AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {0}}, 16);
        mmap(NULL, 1, PROT_READ, MAP_SHARED, open("a", O_RDWR | O_CREAT, 0644), 0);
        fork();
        pause();
    }
}
