// Handlers, masks, faults, and calls that signals interrupt.
#include "show.h"
#include <setjmp.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <ucontext.h>

static volatile long handled, code, was_blocked, was_on_stack;
static void *volatile address;
static char stack[1 << 16], *page;
static sigjmp_buf escape;
static int wakes[2];

static int is_blocked(int signal) {
    sigset_t set;
    sigprocmask(SIG_BLOCK, NULL, &set);
    return sigismember(&set, signal);
}

static void note(int signal, siginfo_t *info, void *context) {
    char local;
    handled++, code = info->si_code, address = info->si_addr, was_blocked = is_blocked(signal);
    was_on_stack = (uintptr_t)&local - (uintptr_t)stack < sizeof stack;
    if (signal == SIGSEGV) mprotect(page, 4096, PROT_READ | PROT_WRITE);
    if (signal == SIGILL) ((ucontext_t *)context)->uc_mcontext.gregs[REG_RIP] += 2;
    if (signal == SIGFPE) siglongjmp(escape, 1);
    if (signal == SIGALRM && wakes[1] && write(wakes[1], "x", 1) < 0) abort();
    __asm__ volatile("pxor %%xmm5, %%xmm5" ::: "xmm5");
}

static void handle(int signal, int flags) {
    sigaction(signal, &(struct sigaction){.sa_sigaction = note, .sa_flags = SA_SIGINFO | flags}, NULL);
}

// The timer repeats, so it interrupts a call however late that begins.
static void tick(long micros) { setitimer(ITIMER_REAL, &(struct itimerval){{0, micros}, {0, micros}}, NULL); }

int main(void) {
    struct sigaction old;
    sigset_t set, none;
    CALL(rt_sigaction, SIGKILL, &(struct sigaction){0}, NULL, 8);
    CALL(rt_sigaction, 65, NULL, NULL, 8);
    SHOW(kill(getpid(), 0));
    SHOW(kill(getpid(), 99));
    SHOW(raise(SIGURG));
    handle(SIGUSR1, 0);
    SHOW((kill(getpid(), SIGUSR1), handled * 100 + was_blocked * 10 + is_blocked(SIGUSR1)));
    SHOW(code);
    handle(SIGUSR1, SA_NODEFER | SA_RESETHAND);
    SHOW((syscall(SYS_tkill, gettid(), SIGUSR1), handled * 100 + was_blocked * 10));
    SHOW(code);
    SHOW((sigaction(SIGUSR1, NULL, &old), old.sa_handler == SIG_DFL));

    handle(SIGUSR1, SA_ONSTACK);
    stack_t described;
    SHOW((sigaltstack(NULL, &described), described.ss_flags));
    SHOW(sigaltstack(&(stack_t){stack, 0, 10}, NULL));
    SHOW(sigaltstack(&(stack_t){stack, 0, sizeof stack}, NULL));
    sigemptyset(&none), sigemptyset(&set), sigaddset(&set, SIGUSR1);
    sigprocmask(SIG_BLOCK, &set, NULL);
    SHOW((raise(SIGUSR1), raise(SIGUSR1), sigpending(&set), handled * 10 + sigismember(&set, SIGUSR1)));
    SHOW(sigsuspend(&none));
    SHOW(handled * 100 + was_on_stack * 10 + is_blocked(SIGUSR1));
    SHOW((raise(SIGUSR1), ppoll(NULL, 0, NULL, &none)));
    SHOW(handled * 10 + is_blocked(SIGUSR1));
    SHOW((raise(SIGUSR1), sigtimedwait(&set, NULL, NULL)));
    SHOW(sigtimedwait(&set, NULL, &(struct timespec){0, 1000}));
    SHOW((raise(SIGUSR1), signal(SIGUSR1, SIG_IGN), sigpending(&set), sigismember(&set, SIGUSR1)));

    page = mmap(NULL, 4096, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    handle(SIGSEGV, 0), handle(SIGILL, 0), handle(SIGFPE, 0), handle(SIGPIPE, 0);
    *(volatile char *)(page + 5) = 7;
    SHOW(code * 100 + ((char *)address - page) * 10 + page[5]);
    long kept;
    __asm__ volatile("movq %1, %%xmm5; ud2; movq %%xmm5, %0" : "=r"(kept) : "r"(42L) : "xmm5", "memory");
    SHOW(kept);
    volatile int zero = 0;
    if (sigsetjmp(escape, 1) == 0) SHOW(7 / zero);
    SHOW(code * 10 + is_blocked(SIGFPE));
    int p[2];
    SHOW((handled = 0, pipe(p), close(p[0]), write(p[1], "x", 1)));
    SHOW(handled);

    struct timespec left;
    struct itimerval timer;
    SHOW((pipe(p), alarm(100), alarm(0) > 50));
    handle(SIGALRM, 0), tick(5000);
    SHOW((getitimer(ITIMER_REAL, &timer), timer.it_interval.tv_usec));
    SHOW(read(p[0], buffer, 1));
    CALL(pause);
    handle(SIGALRM, SA_RESTART);
    CALL(nanosleep, &(struct timespec){1000, 0}, &left);
    SHOW(left.tv_sec > 500 && left.tv_sec < 1001);
    SHOW(poll(NULL, 0, -1));
    wakes[1] = p[1];
    SHOW(read(p[0], buffer, 1));
    tick(0);
    SHOW(code);

    int id;
    siginfo_t info;
    struct itimerspec setting;
    sigemptyset(&set), sigaddset(&set, SIGVTALRM), sigprocmask(SIG_BLOCK, &set, NULL);
    CALL(timer_create, CLOCK_MONOTONIC, &(struct sigevent){.sigev_value.sival_int = 7, .sigev_signo = SIGVTALRM}, &id);
    CALL(timer_settime, id, 0, &(struct itimerspec){{5, 0}, {1000, 0}}, NULL);
    SHOW((syscall(SYS_timer_gettime, id, &setting), setting.it_value.tv_sec > 500));
    // This time is in the past.
    CALL(timer_settime, id, TIMER_ABSTIME, &(struct itimerspec){{0, 0}, {0, 1}}, &setting);
    SHOW(setting.it_interval.tv_sec);
    CALL(rt_sigtimedwait, &set, &info, NULL, 8);
    SHOW(info.si_code == SI_TIMER && info.si_timerid == id && info.si_value.sival_int == 7);
    SHOW((syscall(SYS_timer_gettime, id, &setting), setting.it_value.tv_sec + setting.it_value.tv_nsec));
    CALL(timer_delete, id);
    CALL(timer_delete, id);
    CALL(timer_create, 99, NULL, &id);

    fflush(stdout);
    raise(SIGTERM);
}
