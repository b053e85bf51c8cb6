// The permission bits of an ordinary user's own files.
#include "show.h"

int main(void) {
    // Root may do anything, so it first hands its empty folder to an ordinary user.
    if (getuid() == 0 && (chown(".", 65534, 65534) || setgid(65534) || setuid(65534))) return 1;

    int fd = open("file", O_RDWR | O_CREAT, 0);
    SHOW(write(fd, "abc", 3));
    SHOW(ftruncate(fd, 2));
    for (int mode = 0077; mode <= 0777; mode += 0100) {
        SHOW(chmod("file", mode));
        SHOW(open("file", O_RDONLY) < 0 ? -1 : 0);
        SHOW(open("file", O_WRONLY | O_CREAT, 0666) < 0 ? -1 : 0);
        SHOW(truncate("file", 2));
        SHOW(access("file", R_OK | W_OK));
    }

    mkdir("folder", 0700);
    for (int mode = 0077; mode <= 0777; mode += 0100) {
        chmod("folder", 0700), close(creat("folder/old", 0600)), rmdir("folder/new");
        SHOW(chmod("folder", mode));
        SHOW(open("folder", O_RDONLY) < 0 ? -1 : 0);
        SHOW(stat("folder/old", &(struct stat){0}));
        SHOW(mkdir("folder/new", 0700));
        SHOW(rename("folder/old", "moved"));
        SHOW(unlink("folder/old"));
        SHOW(status_of(CHILD(SHOW(chdir("folder")))));
    }

    // Only the folder decides whether a file can be removed.
    SHOW(chmod("file", 0));
    SHOW(unlink("file"));
}
