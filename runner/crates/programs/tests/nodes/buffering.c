// Prints its argument without flushing it, unless its output is a terminal. musl always flushes the first line.
#include <stdio.h>
#include <unistd.h>

int main(int count, char **arguments) {
    if (isatty(1)) return 1;
    puts("one"), puts("two"), sleep(1);
    if (isatty(fileno(stdout))) return 1;
    puts(arguments[1]), pause();
}
