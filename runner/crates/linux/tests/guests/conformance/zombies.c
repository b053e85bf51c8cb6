// A child that has exited stays in /proc until it is reaped.
#include "show.h"
#include <dirent.h>
#include <sys/prctl.h>

static void describe(pid_t child) {
    char path[40], name[20] = "", state = '?';
    int parent = 0, is_listed = 0;
    DIR *all = opendir("/proc");
    for (struct dirent *entry; (entry = readdir(all));) is_listed |= atoi(entry->d_name) == child;
    sprintf(path, "/proc/%d/stat", child);
    FILE *stat = fopen(path, "r");
    SHOW(stat ? fscanf(stat, "%*d %19s %c %d", name, &state, &parent) : 0);
    printf("%s is a zombie: %d, is ours: %d, is listed: %d\n", name, state == 'Z', parent == getpid(), is_listed);
    sprintf(path, "/proc/%d/cmdline", child);
    SHOW(read(open(path, O_RDONLY), buffer, 1));
    sprintf(path, "/proc/%d/exe", child);
    SHOW(readlink(path, buffer, 1));
    SHOW(kill(child, 0));
}

int main(void) {
    prctl(PR_SET_NAME, "sleeper");
    pid_t child = CHILD(pause());
    describe(child);
    SHOW(kill(child, SIGKILL));
    SHOW(waitid(P_PID, child, &(siginfo_t){0}, WEXITED | WNOWAIT));
    describe(child);
    SHOW(waitpid(child, NULL, WNOWAIT));
    SHOW(waitpid(child, NULL, WEXITED));
    SHOW(status_of(child));
    SHOW(waitpid(child, NULL, 0));
    describe(child);
}
