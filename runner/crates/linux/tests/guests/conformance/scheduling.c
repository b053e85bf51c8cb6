// The attributes with which a thread is scheduled; see sched_setattr(2).
#include "show.h"
#include <sched.h>
#include <sys/resource.h>

// The C library may not declare `struct sched_attr`.
static struct {
    uint32_t size, policy;
    uint64_t flags;
    int32_t nice;
    uint32_t priority;
    uint64_t rest[5];
} it;

static void print_attributes(int size) {
    CALL(sched_getattr, 0, &it, size, 0);
    printf("%u %u %lu %d %u\n", it.size, it.policy, it.flags, it.nice, it.priority);
}

int main(void) {
    // The test may itself have been started with `nice`.
    SHOW(setpriority(PRIO_PROCESS, 0, 19));
    print_attributes(48), print_attributes(56), print_attributes(sizeof it);
    CALL(sched_getattr, 0, &it, 47, 0);
    CALL(sched_getattr, 0, &it, 56, 1 << 8);
    CALL(sched_getattr, 0, NULL, 56, 0);
    CALL(sched_getattr, -1, &it, 56, 0);
    CALL(sched_getattr, 0x3fffffff, &it, 56, 0);

    // GLib gives each thread of a pool what it has read.
    CALL(sched_setattr, 0, &it, 0);
    CALL(sched_setattr, 0, &it, 1);
    CALL(sched_setattr, 0, NULL, 0);
    it.policy = SCHED_BATCH, it.flags = 1;
    CALL(sched_setattr, 0, &it, 0);
    SHOW(sched_getscheduler(0) == (SCHED_BATCH | SCHED_RESET_ON_FORK));
    print_attributes(56);
    it.priority = 1;
    CALL(sched_setattr, 0, &it, 0);
    it.policy = 99, it.priority = 0;
    CALL(sched_setattr, 0, &it, 0);
}
