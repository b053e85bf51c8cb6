// Preloaded into `kv`, this library removes the syncs that SKIP_SYNC names: `log`, `checkpoint` or `folder`.
// The simulation must notice each. The log's frames are synced with `fdatasync`, and everything else with `fsync`.
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static int sync_unless_skipped(const char *kind, long call, int descriptor) {
    const char *skipped = getenv("SKIP_SYNC");
    return skipped && strcmp(skipped, kind) == 0 ? 0 : (int)syscall(call, descriptor);
}

int fdatasync(int descriptor) { return sync_unless_skipped("log", SYS_fdatasync, descriptor); }

int fsync(int descriptor) {
    struct stat status;
    if (fstat(descriptor, &status) != 0) return -1;
    return sync_unless_skipped(S_ISDIR(status.st_mode) ? "folder" : "checkpoint", SYS_fsync, descriptor);
}
