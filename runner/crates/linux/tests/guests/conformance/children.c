// Starting, signalling and waiting for other processes.
#include "show.h"
#include <spawn.h>
#include <sys/prctl.h>

static volatile int shared_by_vfork, sender, code, child_status;

static void note(int signal, siginfo_t *info, void *context) {
    sender = info->si_pid, code = info->si_code, child_status = info->si_status;
}

static void *idle(void *unused) { for (;;) pause(); }

int main(void) {
    pid_t me = getpid(), child;
    int ends[2], copied = 1;
    SHOW(wait(NULL));
    SHOW(status_of(CHILD(copied = 2; SHOW(getppid() == me && getpid() != me && gettid() == getpid()); exit(7))));
    SHOW(copied);
    SHOW(status_of(CHILD(raise(SIGTERM))));
    SHOW(status_of(CHILD(pthread_t thread; pthread_create(&thread, NULL, idle, NULL); exit(3))));

    int fd = open("a", O_RDWR | O_CREAT, 0644);
    SHOW(status_of(CHILD(write(fd, "child", 5); close(fd); chdir("/"))));
    SHOW(lseek(fd, 0, SEEK_CUR) + access("a", R_OK));

    child = CHILD(pause());
    SHOW(waitpid(child, NULL, WNOHANG));
    SHOW(getpgid(child) == getpgrp());
    SHOW(setpgid(child, child));
    SHOW(waitpid(0, NULL, WNOHANG));
    SHOW(kill(-child, SIGKILL));
    siginfo_t info;
    SHOW(waitid(P_PID, child, &info, WEXITED | WNOWAIT));
    SHOW(info.si_pid == child ? 100 * info.si_code + info.si_status : 0);
    SHOW(kill(child, 0));
    SHOW(status_of(child));
    SHOW(getsid(child));
    SHOW(status_of(CHILD(SHOW(setsid() == getpid() && getsid(0) == getpid()); SHOW(setsid()); SHOW(setpgid(0, 0)))));

    if (!(child = vfork())) shared_by_vfork = 5, _exit(4);
    SHOW(shared_by_vfork);
    SHOW(status_of(child));
    SHOW(posix_spawn(&child, "missing", NULL, NULL, (char *[]){"missing", NULL}, NULL));
    SHOW(system("exit 9"));
    FILE *pipeline = popen("echo hello > /dev/stdout | tr a-z A-Z | tr -d '\\n'", "r");
    READ(fread(buffer, 1, 16, pipeline));
    SHOW(pclose(pipeline));

    // The pipe only reaches EOF if the grandchild dies with its parent.
    pipe(ends);
    child = CHILD(CHILD(prctl(PR_SET_PDEATHSIG, SIGKILL); write(ends[1], "up", 2); sleep(10); write(ends[1], "alive", 5)); pause());
    close(ends[1]);
    READ(read(ends[0], buffer, 16));
    SHOW(kill(child, SIGTERM) + status_of(child));
    READ(read(ends[0], buffer, 16));
    CALL(close_range, fd, ~0U, 0);
    SHOW(fcntl(ends[0], F_GETFD));

    sigset_t blocked, none;
    sigemptyset(&none), sigemptyset(&blocked), sigaddset(&blocked, SIGCHLD), sigaddset(&blocked, SIGUSR1);
    sigprocmask(SIG_BLOCK, &blocked, NULL);
    struct sigaction action = {.sa_sigaction = note, .sa_flags = SA_SIGINFO};
    sigaction(SIGCHLD, &action, NULL), sigaction(SIGUSR1, &action, NULL);
    child = CHILD(sigsuspend(&none); exit(sender == me && code == SI_USER ? 6 : 1));
    kill(child, SIGUSR1);
    SHOW(sigsuspend(&none));
    SHOW(sender == child ? 100 * code + child_status : 0);
    SHOW(status_of(child));
    signal(SIGCHLD, SIG_IGN);
    SHOW(status_of(CHILD()));
}
