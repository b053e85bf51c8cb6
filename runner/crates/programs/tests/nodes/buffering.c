// Prints its second argument without flushing it, unless its output looks like a terminal. musl always flushes the first line.
// The first argument selects the stream: "stdout", a "copy" of it, or a "pipe" that the program itself reads.
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

int main(int count, char **arguments) {
    struct stat status;
    int ends[2];
    if (isatty(1) || fstat(1, &status) || S_ISCHR(status.st_mode) || pipe(ends)) return 1;
    if (strcmp(arguments[1], "pipe") == 0) {
        char byte;
        if (fork()) while (read(ends[0], &byte, 1) == 1) write(1, &byte, 1);
        dup2(ends[1], 1), close(ends[0]);
    }
    FILE *stream = strcmp(arguments[1], "copy") == 0 ? fdopen(dup(1), "w") : stdout;
    fputs("one\n", stream), fputs("two\n", stream), sleep(1);
    if (isatty(fileno(stream))) return 1;
    fprintf(stream, "%s\n", arguments[2]), sleep(1000);
}
