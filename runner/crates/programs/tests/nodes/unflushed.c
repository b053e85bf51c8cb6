// Prints its second argument into a buffer of its own, and then keeps logging rounds to standard error.
// The first argument says what SIGINT does: it "kills" the program, or a handler "raises" it again, or the program "exits".
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static volatile sig_atomic_t is_interrupted;

static void raise_again(int number) { signal(number, SIG_DFL), raise(number); }
static void interrupt(int number) { is_interrupted = number; }

int main(int count, char **arguments) {
    static char buffer[4096];
    if (strcmp(arguments[1], "raises") == 0) signal(SIGINT, raise_again);
    if (strcmp(arguments[1], "exits") == 0) signal(SIGINT, interrupt);
    setvbuf(stdout, buffer, _IOFBF, sizeof buffer);
    printf("%s\n", arguments[2]);
    while (!is_interrupted) fputs("round\n", stderr), sleep(1);
    fputs("wrong: interrupted\n", stderr);
    write(1, "stopping\n", 9);
}
