// Prints what differs between the starts of one program. A constructor sees it before any other code of the program.
#include <stdio.h>
#include <sys/auxv.h>
#include <time.h>

__attribute__((constructor)) static void describe(int count, char **arguments) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    printf("%s\n%lx\n%ld\n", arguments[count - 1], *(unsigned long *)getauxval(AT_RANDOM), now.tv_nsec);
}

int main(void) { return 0; }
