// Prints its second argument into a buffer of its own, and then keeps logging rounds to standard error. A third argument
// replaces the newline. The first says what SIGINT does: it "kills" the program, a handler "raises" it again, or the program
// "abandons" its buffer, "exits" normally, or makes a call that is "unsupported".
//
// SIZE sets the size of the buffer, HUGE puts it into a huge mapping, and OWN_BUFFER replaces it with a plain array. With
// COMPLAINS, a normal exit logs an error, as the shutdown of a server may.
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

static volatile sig_atomic_t is_interrupted;

static void raise_again(int number) { signal(number, SIG_DFL), raise(number); }
static void call_unknown(int number) { syscall(1000, number); }
static void interrupt(int number) { is_interrupted = number; }

int main(int count, char **arguments) {
    static char storage[4096], own[99];
    char *buffer = storage;
    if (getenv("HUGE")) {
        buffer = mmap(0, 100L << 30, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
        for (int page = 0; page < 600; page++) *buffer = 1, buffer += 100 << 20;
    }
    if (strcmp(arguments[1], "unsupported") == 0) signal(SIGINT, call_unknown);
    if (strcmp(arguments[1], "raises") == 0) signal(SIGINT, raise_again);
    if (strcmp(arguments[1], "exits") == 0) signal(SIGINT, interrupt);
    if (strcmp(arguments[1], "abandons") == 0) signal(SIGINT, _exit);
    setvbuf(stdout, buffer, _IOFBF, getenv("SIZE") ? atoi(getenv("SIZE")) : sizeof storage);
    if (getenv("OWN_BUFFER")) strcat(strcpy(own, arguments[2]), " 7\n");
    else printf("%s%s", arguments[2], count > 3 ? arguments[3] : "\n");
    while (!is_interrupted) fputs("round\n", stderr), sleep(1);
    if (getenv("COMPLAINS")) fputs("wrong: interrupted\n", stderr);
    if (*own) write(1, own, strlen(own));
    write(1, "stopping\n", 9);
}
