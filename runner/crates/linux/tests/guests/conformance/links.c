// Symbolic links, files without a name, and metadata.
#include "show.h"
#include <sys/xattr.h>
#include <utime.h>

int main(void) {
    struct stat s;
    int file = open("file", O_RDWR | O_CREAT, 0644);
    SHOW(write(file, "contents", 8));
    SHOW(symlink("file", "link"));
    SHOW(symlink("other", "link"));
    SHOW(symlink("", "empty"));
    SHOW(symlink("file", "slash/"));
    READ(readlink("link", buffer, 16));
    READ(read(open("link", O_RDONLY), buffer, 16));
    SHOW(lstat("link", &s), S_ISLNK(s.st_mode) * s.st_size);
    SHOW(open("link", O_RDONLY | O_NOFOLLOW));
    SHOW(lchown("link", -1, -1));
    SHOW(symlink("loop", "loop"), stat("loop", &s));
    SHOW(symlink("target", "dangling"), open("dangling", O_WRONLY | O_CREAT | O_EXCL, 0644));
    SHOW(open("dangling", O_WRONLY | O_CREAT, 0644), access("target", F_OK));
    SHOW(unlink("dangling"), access("target", F_OK));
    SHOW(mkdir("folder", 0755), symlink("folder", "alias"), rmdir("alias"));

    int path = open("file", O_PATH | O_RDWR | O_TRUNC), folder = open("alias", O_PATH | O_DIRECTORY);
    SHOW(fstat(path, &s), s.st_size);
    SHOW(fcntl(path, F_GETFL) & (O_PATH | O_ACCMODE));
    SHOW(read(path, buffer, 1));
    SHOW(lseek(path, 0, SEEK_SET));
    SHOW(fchmod(path, 0600));
    SHOW(fsync(folder));
    SHOW(mkdirat(folder, "inner", 0755), access("folder/inner", F_OK));
    SHOW(open("file", O_PATH | O_DIRECTORY));
    READ(readlinkat(open("link", O_PATH | O_NOFOLLOW), "", buffer, 16));

    for (int flag = 0; flag <= O_EXCL; flag += O_EXCL) {
        char name[32];
        int unnamed = open(".", O_TMPFILE | O_RDWR | flag, 0600);
        SHOW(write(unnamed, "draft", 5), fstat(unnamed, &s), s.st_nlink);
        sprintf(name, "/proc/self/fd/%d", unnamed);
        SHOW(linkat(AT_FDCWD, name, AT_FDCWD, "named", AT_SYMLINK_FOLLOW));
        READ(read(open("named", O_RDONLY), buffer, 16));
        unlink("named");
    }
    SHOW(open(".", O_TMPFILE | O_RDONLY, 0600));

    static char block[4096] __attribute__((aligned(4096))) = "aligned";
    int direct = open("direct", O_RDWR | O_CREAT | O_DIRECT | O_DSYNC, 0644);
    SHOW(write(direct, block, sizeof block));
    SHOW(fcntl(direct, F_GETFL) & (O_DIRECT | O_SYNC));
    SHOW(fcntl(direct, F_SETFL, 0), write(direct, block, 3));
    SHOW(fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 2, 3));
    SHOW(fallocate(file, FALLOC_FL_PUNCH_HOLE, 2, 3));
    READ(pread(file, buffer, 16, 0));

    SHOW(setxattr("link", "user.a", "value", 5, XATTR_REPLACE));
    SHOW(setxattr("link", "user.a", "value", 5, XATTR_CREATE));
    SHOW(fsetxattr(file, "user.a", "value", 5, XATTR_CREATE));
    SHOW(lsetxattr("link", "user.a", "value", 5, 0));
    SHOW(setxattr("file", "unknown.a", "value", 5, 0));
    SHOW(getxattr("file", "user.a", NULL, 0));
    SHOW(getxattr("file", "user.a", buffer, 2));
    READ(fgetxattr(file, "user.a", buffer, 16));
    SHOW(memmem(buffer, listxattr("file", buffer, 999), "user.a", 7) != NULL);
    SHOW(removexattr("file", "user.a"));
    SHOW(removexattr("file", "user.a"));

    CALL(utime, "file", &(struct utimbuf){3, 4});
    SHOW(fstat(file, &s), s.st_atime * 10 + s.st_mtime);
    CALL(utimes, "file", (struct timeval[]){{5, 0}, {6, 0}});
    SHOW(futimens(file, (struct timespec[]){{7, 0}, {0, UTIME_OMIT}}));
    SHOW(fstat(file, &s), s.st_atime * 10 + s.st_mtime);
    SHOW(s.st_ctime > 7);
    SHOW(ftruncate(file, 1 << 24), fstat(file, &s), s.st_blocks < 1000);
}
