// Maps one page in the way that its argument names, in one process or in two.

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

int main(int count, char **arguments) {
    const char *mode = arguments[count - 1];
    int file = open("page", O_RDWR | O_CREAT, 0666);
    int protection = strstr(mode, "read") ? PROT_READ : PROT_READ | PROT_WRITE;
    if (strstr(mode, "separate")) fork();
    void *page = mmap(NULL, 4096, protection, strstr(mode, "private") ? MAP_PRIVATE : MAP_SHARED, file, 0);
    if (strstr(mode, "inherited")) fork();
    if (strstr(mode, "then-write")) mprotect(page, 4096, PROT_READ | PROT_WRITE);
    for (;;) {
        puts("round");
        usleep(200000);
    }
}
