// A site whose settings are its name and a banner. It replaces their file through a temporary one.
// The bug: the temporary file is renamed even if it could not be written.
#include "app.h"

#define SETTINGS "/data/settings"

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static bool save(const char *site, const char *banner) {
    int file = open(SETTINGS ".new", O_WRONLY | O_CREAT | O_TRUNC, 0644);
    if (file < 0) return false;
    char text[200];
    int size = snprintf(text, sizeof text, "site=%s\nbanner=%s\n", site, banner);
    bool is_written = write_all(file, text, size) && !fsync(file);
    close(file);
    if (is_fixed() && !is_written) return false;
    return !rename(SETTINGS ".new", SETTINGS) && sync_folder("/data");
}

static void handle(int client, const char *request) {
    char site[64], banner[64], page[200];
    pthread_mutex_lock(&lock);
    FILE *file = fopen(SETTINGS, "r");
    bool is_loaded = file && fscanf(file, "site=%63s banner=%63s", site, banner) == 2;
    if (file) fclose(file);
    const char *problem = is_loaded ? NULL : "the settings name no site";
    if (is_loaded && sscanf(request, "PUT /banner/%63s", banner) == 1 && !save(site, banner)) problem = strerror(errno);
    pthread_mutex_unlock(&lock);
    if (problem) return respond_error(client, request, problem);
    snprintf(page, sizeof page, "%s: %s", site, banner);
    respond(client, 200, page);
}

int main(void) {
    if (access(SETTINGS, F_OK) && !save("shop", "welcome")) {
        say("cannot install: %s", strerror(errno));
        return 1;
    }
    serve(handle);
}
