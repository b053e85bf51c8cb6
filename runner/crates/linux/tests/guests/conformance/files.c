// The contents and metadata of open files.
#include "show.h"
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/statfs.h>

int main(void) {
    struct stat s;
    int n, fd = SHOW(open("a", O_RDWR | O_CREAT | O_EXCL, 0666));
    SHOW(open("a", O_RDWR | O_CREAT | O_EXCL, 0666));
    SHOW(write(fd, "hello", 5));
    SHOW(pwrite(fd, "x", 1, 8));
    SHOW(pwrite(fd, "x", 1, -1));
    SHOW(lseek(fd, 0, SEEK_CUR));
    READ(read(fd, buffer, 16));
    READ(read(fd, buffer, 16));
    READ(pread(fd, buffer, 3, 1));
    SHOW(lseek(fd, -100, SEEK_END));
    SHOW(lseek(fd, 0, 99));
    SHOW(lseek(fd, 0, SEEK_HOLE));
    SHOW(lseek(fd, 2, SEEK_DATA));
    SHOW(lseek(fd, 9, SEEK_DATA));
    SHOW((ioctl(fd, FIONREAD, &n), n));
    CALL(read, fd, 8, 1);
    CALL(write, fd, 8, 1);
    SHOW(isatty(fd));

    struct iovec from[] = {{"ab", 2}, {"", 0}, {"cd", 2}}, to[] = {{buffer + 8, 3}, {buffer, 4}};
    SHOW(writev(fd, from, 3));
    CALL(pwritev, fd, from, 3, 10L, 0L);
    CALL(pwritev2, fd, from, 1, -1L, 0L, 0);
    READ(syscall(SYS_preadv, fd, to, 2, 1L, 0L));
    READ(syscall(SYS_preadv2, fd, to, 2, 7L, 0L, 0));
    READ(readv(fd, to, 2));
    CALL(readv, fd, to, 2000L);

    SHOW(ftruncate(fd, 2));
    SHOW(truncate("a", 4));
    SHOW(ftruncate(fd, -1));
    READ(pread(fd, buffer, 16, 0));
    SHOW(fallocate(fd, 0, 2, 4));
    SHOW(fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, 100));
    SHOW(fallocate(fd, 0, 0, 0));
    SHOW(posix_fadvise(fd, 0, 0, POSIX_FADV_RANDOM));
    SHOW((syscall(SYS_fstat, fd, &s), s.st_size));
    SHOW(fsync(fd));
    SHOW(fdatasync(fd));

    int reader = open("a", O_RDONLY), appender = open("a", O_WRONLY | O_APPEND | O_SYNC);
    SHOW(write(reader, "x", 1));
    SHOW(ftruncate(reader, 0));
    SHOW(fallocate(reader, 0, 0, 1));
    SHOW(fsync(reader));
    SHOW(read(appender, buffer, 1));
    SHOW(write(appender, "1", 1));
    SHOW(pwrite(appender, "2", 1, 0));
    SHOW(lseek(appender, 0, SEEK_CUR));
    READ(read(reader, buffer, 16));
    SHOW(fcntl(reader, F_GETFL));
    SHOW(fcntl(appender, F_GETFL));
    SHOW(fcntl(appender, F_SETFL, O_NONBLOCK));
    SHOW(fcntl(appender, F_GETFL));

    SHOW(flock(fd, LOCK_SH));
    SHOW(flock(reader, LOCK_SH | LOCK_NB));
    SHOW(flock(appender, LOCK_EX | LOCK_NB));
    SHOW(flock(fd, LOCK_UN));
    SHOW(close(reader));
    SHOW(flock(appender, LOCK_EX | LOCK_NB));
    struct flock lock = {.l_type = F_WRLCK};
    SHOW(fcntl(fd, F_SETLK, &lock));
    SHOW((fcntl(appender, F_GETLK, &lock), lock.l_type));

    // Copies of a descriptor share their position, but not `FD_CLOEXEC`.
    int copy = SHOW(dup(fd));
    SHOW((lseek(fd, 3, SEEK_SET), lseek(copy, 0, SEEK_CUR)));
    CALL(dup2, fd, fd);
    CALL(dup2, fd, 20);
    CALL(dup2, 99, 20);
    SHOW(dup3(fd, fd, 0));
    SHOW(dup3(fd, 21, O_CLOEXEC));
    SHOW(fcntl(fd, F_DUPFD, 20));
    SHOW(fcntl(fcntl(fd, F_DUPFD_CLOEXEC, 20), F_GETFD));
    SHOW(fcntl(20, F_GETFD) * 10 + fcntl(21, F_GETFD));
    SHOW((ioctl(21, FIONCLEX), fcntl(20, F_SETFD, FD_CLOEXEC), fcntl(20, F_GETFD) * 10 + fcntl(21, F_GETFD)));
    SHOW(close(20));
    SHOW(close(20));

    umask(027);
    SHOW(umask(027));
    SHOW((fstat(syscall(SYS_creat, "b", 0777), &s), s.st_mode));
    SHOW((syscall(SYS_chmod, "b", 0600), syscall(SYS_stat, "b", &s), s.st_mode));
    CALL(access, "b", R_OK | W_OK);
    CALL(faccessat, AT_FDCWD, "b", X_OK);
    CALL(access, "missing", F_OK);
    SHOW((syscall(SYS_fchmodat, AT_FDCWD, "b", 0640), syscall(SYS_lstat, "b", &s), s.st_mode));
    SHOW((fchmod(fd, 0604), fstatat(fd, "", &s, AT_EMPTY_PATH), s.st_mode));
    SHOW(fchown(fd, getuid(), -1));
    CALL(chown, "b", -1, getgid());
    SHOW(fchownat(AT_FDCWD, "missing", -1, -1, 0));
    SHOW(s.st_mtime > 1700000000 && s.st_uid == geteuid() && s.st_gid == getegid());
    SHOW((futimens(fd, (struct timespec[]){{0, UTIME_OMIT}, {1234, 0}}), fstat(fd, &s), s.st_mtime));
    SHOW((utimensat(AT_FDCWD, "a", NULL, 0), fstat(fd, &s), s.st_mtime > 1234));
    struct statfs volume;
    SHOW((statfs(".", &volume), volume.f_namelen));
    SHOW((fstatfs(fd, &volume), volume.f_bavail > 0));
    SHOW((close(syscall(SYS_open, "a", O_WRONLY | O_TRUNC)), fstat(fd, &s), s.st_size));

    // A sparse file that is larger than the simulated disk.
    int sparse = open("sparse", O_RDWR | O_CREAT, 0600);
    SHOW(ftruncate(sparse, 1 << 30));
    SHOW(pwrite(sparse, "ab", 2, (1 << 29) - 1));
    READ(pread(sparse, buffer, 6, (1 << 29) - 3));
    SHOW((ftruncate(sparse, 1 << 29), ftruncate(sparse, 1 << 30), lseek(sparse, 0, SEEK_END)));
    READ(pread(sparse, buffer, 6, (1 << 29) - 3));

    READ(read(open("/dev/zero", O_RDONLY), buffer, 4));
    SHOW(read(open("/dev/urandom", O_RDONLY), buffer, 4));
    int null = open("/dev/null", O_RDWR | O_CREAT | O_TRUNC, 0666);
    SHOW(write(null, "abc", 3) * 10 + read(null, buffer, 1));
    SHOW((fstat(null, &s), S_ISCHR(s.st_mode)));
    SHOW(fsync(null));
}
