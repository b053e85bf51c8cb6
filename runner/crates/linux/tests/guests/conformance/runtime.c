// What allocators, JIT compilers and language runtimes ask of the kernel.
#include "show.h"
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>

static pthread_mutex_t *mutex;

static void *lock(void *unused) { return pthread_mutex_lock(mutex), NULL; }

static void mappings(void) {
    int code = memfd_create("code", MFD_CLOEXEC), private = MAP_PRIVATE | MAP_ANONYMOUS;
    SHOW(fcntl(code, F_GETFD)), SHOW(ftruncate(code, 4096)), SHOW(memfd_create("", 1 << 20));
    int (*function)(void) = mmap(NULL, 4096, PROT_READ | PROT_EXEC, MAP_SHARED, code, 0);
    memcpy(mmap(NULL, 4096, PROT_WRITE, MAP_SHARED, code, 0), "\xb8\x2a\0\0\0\xc3", 6); // mov eax, 42; ret
    SHOW(function());
    char *high = (char *)0x500000000000, *low = mmap(NULL, 4096, PROT_WRITE, private | MAP_32BIT, -1, 0);
    SHOW((unsigned long)low < 1UL << 31);
    for (int i = 0; i < 2; i++) SHOW(mmap(high, 4096, PROT_WRITE, private | MAP_FIXED_NOREPLACE, -1, 0));
    *low = 5;
    SHOW(mremap(low, 4096, 4096, MREMAP_MAYMOVE | MREMAP_FIXED, high)), SHOW(*high);
    SHOW(mincore(high, 1, (void *)buffer) ?: *buffer & 1), SHOW(mincore(low, 1, (void *)buffer));
}

static void robust_mutexes(void) {
    pthread_t thread;
    pthread_mutexattr_t kind;
    pthread_mutexattr_init(&kind), pthread_mutexattr_setrobust(&kind, 1), pthread_mutexattr_setpshared(&kind, 1);
    mutex = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    SHOW(pthread_mutex_init(mutex, &kind));
    pthread_create(&thread, NULL, lock, NULL), pthread_join(thread, NULL);
    SHOW(pthread_mutex_trylock(mutex));
    pthread_mutex_consistent(mutex), pthread_mutex_unlock(mutex);
    int ends[2];
    pipe(ends);
    CHILD(lock(NULL), write(ends[1], "", 1), usleep(50000), raise(SIGKILL));
    SHOW((read(ends[0], buffer, 1), pthread_mutex_lock(mutex)));
}

static void own_files(void) {
    int pid, parent, fields = 4;
    FILE *stat = fopen("/proc/self/stat", "r");
    SHOW(fscanf(stat, "%d (program) R %d", &pid, &parent) == 2 && pid == getpid() && parent == getppid());
    while (fscanf(stat, "%s", buffer) == 1) fields++;
    SHOW(fields);
    SHOW(status_of(CHILD(fscanf(fopen("/proc/self/stat", "r"), "%d", &pid), exit(pid != getpid()))));
    dup2(open("/usr", O_RDONLY), 70);
    READ(readlink("/proc/self/fd/70", buffer, 16));
    SHOW((close(70), readlink("/proc/self/fd/70", buffer, 16)));
    READ(read(openat(open("/proc/self", O_RDONLY), "comm", O_RDONLY), buffer, 16));
    READ(read(open("/proc/cpuinfo", O_RDONLY), buffer, 11));
    SHOW(read(open("/proc/sys/kernel/random/boot_id", O_RDONLY), buffer, 99));
}

int main(void) {
    mappings(), robust_mutexes(), own_files();
    cpu_set_t set = {0};
    SHOW(sched_setaffinity(0, sizeof set, &set));
    CPU_SET(sched_getcpu(), &set);
    SHOW(sched_setaffinity(0, sizeof set, &set) ?: sched_getaffinity(0, sizeof set, &set) ?: CPU_COUNT(&set));
    SHOW(setpriority(PRIO_PROCESS, 0, 99) ?: getpriority(PRIO_PROCESS, 0));
    SHOW(sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){0}) ?: sched_getscheduler(0));
    SHOW(sched_setparam(0, &(struct sched_param){1})), SHOW(sched_get_priority_max(SCHED_FIFO));
    SHOW(prctl(PR_SET_THP_DISABLE, 1L, 0L, 0L, 0L) ?: prctl(PR_GET_THP_DISABLE, 0L, 0L, 0L, 0L));
    SHOW(setuid(getuid()));
    SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){3, 3})), SHOW(dup(0)), SHOW(open(".", O_RDONLY));
}
