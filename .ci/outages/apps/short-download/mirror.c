// Serves the versions of a package, each of which it downloads from the origin once and then keeps.
// The bug: a download counts as complete when its connection ends, however much has arrived.
#include <sys/stat.h>

#include "app.h"

// Returns NULL, or the reason for a failure.
static const char *download(const char *version, const char *path) {
    char source[100], temporary[] = "/data/download-XXXXXX";
    snprintf(source, sizeof source, "package?version=%s", version);
    struct Response response;
    if (!http("GET", "origin", source, 3000, &response)) return strerror(errno);
    const char *problem = NULL;
    if (response.status != 200) {
        problem = "the origin refused";
    } else if (is_fixed() && response.size != response.announced) {
        problem = "the download is incomplete";
    } else {
        int file = mkstemp(temporary);
        if (file < 0 || !write_all(file, response.body, response.size) || fsync(file) || rename(temporary, path)) {
            problem = strerror(errno);
            unlink(temporary);
        } else {
            say("stored version %s, %zu bytes", version, response.size);
        }
        if (file >= 0) close(file);
    }
    free(response.body);
    return problem;
}

static void handle(int client, const char *request) {
    char version[64], path[100];
    if (sscanf(request, "GET /package/%63[a-z0-9]", version) != 1) return respond(client, 404, "");
    snprintf(path, sizeof path, "/data/%s", version);
    const char *problem = access(path, F_OK) ? download(version, path) : NULL;
    if (problem) return respond_error(client, request, problem);
    int file = open(path, O_RDONLY);
    struct stat status;
    if (file < 0 || fstat(file, &status)) abort();
    char *package = malloc(status.st_size + 1);
    if (read(file, package, status.st_size) == status.st_size) respond_with(client, 200, package, status.st_size);
    else respond_error(client, request, "cannot read the package");
    free(package);
    close(file);
}

int main(void) { serve(handle); }
