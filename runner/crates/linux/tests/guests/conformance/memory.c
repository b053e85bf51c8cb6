// Mappings and the heap.
#include "show.h"
#include <sys/mman.h>

enum { PAGE = 4096, RW = PROT_READ | PROT_WRITE, PRIVATE = MAP_PRIVATE | MAP_ANONYMOUS };

int main(void) {
    char *p = mmap(NULL, 4 * PAGE, RW, PRIVATE, -1, 0);
    SHOW(mmap(NULL, 0, RW, PRIVATE, -1, 0));
    SHOW(mmap(NULL, PAGE, RW, MAP_ANONYMOUS, -1, 0));
    SHOW(mmap(NULL, 1UL << 60, RW, PRIVATE, -1, 0));
    SHOW(mmap(p + 1, PAGE, RW, PRIVATE | MAP_FIXED, -1, 0));
    SHOW(mmap(p, PAGE, RW, PRIVATE | MAP_FIXED_NOREPLACE, -1, 0));
    SHOW(mmap(p, PAGE, RW, PRIVATE, -1, 0) == p);
    SHOW((p[0] = 1, mmap(p, PAGE, RW, PRIVATE | MAP_FIXED, -1, 0) == p && p[0] == 0));
    SHOW((p[0] = 1, madvise(p, PAGE, MADV_DONTNEED), p[0]));
    SHOW(madvise(p, PAGE, MADV_WILLNEED));
    SHOW(madvise(p, PAGE, 999));
    SHOW(mlock(p, 1) + munlock(p, 1) + munlockall());
    SHOW(msync(p, PAGE, MS_SYNC));
    SHOW(munmap(p + 1, PAGE));
    SHOW(munmap(p + 2 * PAGE, 1));
    SHOW(mprotect(p + 2 * PAGE, PAGE, PROT_READ));
    SHOW((p[0] = 5, mremap(p, 2 * PAGE, 3 * PAGE, 0) == p));
    SHOW(mremap(p, 3 * PAGE, 5 * PAGE, 0));
    char *moved = mremap(p, 3 * PAGE, 5 * PAGE, MREMAP_MAYMOVE);
    SHOW(moved != p && moved[0] == 5 && moved[5 * PAGE - 1] == 0);
    SHOW(mremap(moved, 5 * PAGE, PAGE, 0) == moved);
    SHOW(mmap(p, PAGE, PROT_READ, PRIVATE | MAP_FIXED_NOREPLACE, -1, 0) == p);
    CALL(getrandom, p, 8, 0);

    int fd = open("a", O_RDWR | O_CREAT, 0644);
    SHOW(pwrite(fd, "mapped", 6, PAGE));
    p = mmap(NULL, PAGE, RW, MAP_PRIVATE, fd, PAGE);
    READ(memcpy(buffer, p, 8) != NULL);
    READ((p[0] = 'M', pread(fd, buffer, 16, PAGE)));
    SHOW(mmap(NULL, PAGE, RW, MAP_PRIVATE, fd, 1));
    SHOW(mmap(NULL, PAGE, RW, MAP_PRIVATE, 99, 0));
    SHOW(mmap(NULL, PAGE, RW, MAP_SHARED, open("a", O_RDONLY), 0));
    SHOW(mmap(NULL, PAGE, PROT_READ, MAP_PRIVATE, open("a", O_WRONLY), 0));
    SHOW(memcmp(mmap(NULL, PAGE, PROT_READ, MAP_SHARED, open("/proc/self/exe", O_RDONLY), 0), "\177ELF", 4));

    char *end = (char *)syscall(SYS_brk, 0);
    SHOW((char *)syscall(SYS_brk, end + 3 * PAGE) - end);
    end[2 * PAGE] = 1;
    SHOW((char *)syscall(SYS_brk, end) - end);
    SHOW((syscall(SYS_brk, end + 3 * PAGE), end[2 * PAGE]));
    SHOW((char *)syscall(SYS_brk, 1) - end);
}
