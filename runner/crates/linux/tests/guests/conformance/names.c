// Directories, links and renames.
#include "show.h"
#include <dirent.h>

static int put(const char *path, const char *text) {
    int fd = open(path, O_RDWR | O_CREAT | O_TRUNC, 0644);
    return fd < 0 || write(fd, text, strlen(text)) < 0 ? -1 : fd;
}

static long get(const char *path) { return read(open(path, O_RDONLY), buffer, 16); }

static void list(const char *path) {
    struct dirent **entries;
    int count = SHOW(scandir(path, &entries, NULL, alphasort));
    for (int i = 0; i < count; i++) puts(entries[i]->d_name);
}

int main(void) {
    struct stat s, t;
    int a = put("a", "old");
    CALL(mkdir, "d", 0755);
    CALL(mkdirat, AT_FDCWD, "empty/", 0755);
    put("d/f", "in d");

    // Every operation on every kind of path.
    char longest[300] = {0};
    memset(longest, 'x', 256);
    const char *paths[] = {"", "a/", "a/b", "a/..", "missing/b", "new/", "d", "d/", "d/.", "d/f/", longest};
    for (size_t i = 0; i < sizeof paths / sizeof *paths; i++) {
        const char *path = paths[i];
        printf("--- %.10s\n", path);
        SHOW(stat(path, &s));
        SHOW(open(path, O_RDONLY) < 0 ? -1 : 0);
        SHOW(open(path, O_WRONLY));
        SHOW(put(path, "x"));
        SHOW(truncate(path, 0));
        CALL(unlink, path);
        CALL(rmdir, path);
        CALL(readlink, path, buffer, 16);
        CALL(link, "a", path);
        CALL(rename, "a", path);
        if (strcmp(path, "new/") != 0) SHOW(mkdir(path, 0755));
    }
    SHOW(open("a", O_RDONLY | O_DIRECTORY));
    SHOW(rmdir("a"));
    SHOW(chdir("a"));
    SHOW(openat(a, "b", O_RDONLY));
    SHOW(openat(99, "b", O_RDONLY));

    // An open file outlives its name.
    put("new", "new");
    SHOW(rename("new", "a"));
    SHOW(write(a, "er", 2));
    READ(pread(a, buffer, 16, 0));
    READ(get("a"));
    SHOW((fstat(a, &s), s.st_nlink));

    SHOW(linkat(AT_FDCWD, "a", AT_FDCWD, "d/link", 0));
    SHOW((stat("a", &s), stat("d/link", &t), s.st_nlink * 10 + (s.st_ino == t.st_ino)));
    SHOW(rename("a", "d/link"));
    put("a", "both");
    SHOW(unlinkat(AT_FDCWD, "a", 0));
    READ(get("d/link"));
    SHOW(link("d", "other"));

    int d = open("d", O_RDONLY | O_DIRECTORY);
    SHOW(read(d, buffer, 1));
    SHOW(fsync(d));
    SHOW(rename("d", "d/inside"));
    SHOW(rename("d", "d/f"));
    SHOW(rename("d/f", "d"));
    SHOW(rename("empty", "d"));
    SHOW(rename("empty", "d/f"));
    SHOW(rename("d/f", "empty"));
    SHOW(rename("missing", "a"));
    CALL(renameat2, d, "f", d, "link", RENAME_NOREPLACE);
    CALL(renameat, AT_FDCWD, "d", AT_FDCWD, "empty");
    READ(read(openat(d, "../empty/./f", O_RDONLY), buffer, 16));
    list(".");
    list("empty");

    SHOW(fchdir(d));
    puts(strrchr(getcwd(buffer, 4096), '/'));
    CALL(getcwd, buffer, 2);
    SHOW((mkdir("gone", 0755), chdir("gone"), unlinkat(d, "gone", AT_REMOVEDIR)));
    CALL(getcwd, buffer, 4096);
    SHOW(put("a", "x"));
    SHOW(fchdir(d));

    // Removing entries while listing them skips none.
    for (int i = 0; i < 1200; i++) sprintf(buffer, "entry-%d", i), close(put(buffer, ""));
    DIR *directory = opendir(".");
    for (struct dirent *entry; (entry = readdir(directory));) unlink(entry->d_name);
    list(".");
    CALL(getdents64, d, buffer, 4);
    CALL(getdents64, a, buffer, 4096);

    SHOW(open("/proc/self/exe", O_RDONLY | O_NOFOLLOW));
    SHOW((lstat("/proc/self/exe", &s), stat("/proc/self/exe", &t), S_ISLNK(s.st_mode) && S_ISREG(t.st_mode)));
    CALL(readlinkat, AT_FDCWD, "/proc/self/exe", buffer, 1);

    const char *variable = environ[0] ? environ[0] : "";
    ssize_t length = read(open("/proc/self/environ", O_RDONLY), buffer, sizeof buffer);
    SHOW(length >= 0 && strncmp(buffer, variable, length) == 0 && (length > 0) == (environ[0] != NULL));
}
