// `request METHOD HOST/PATH` prints the body of a successful response, and otherwise exits with 1, as `curl -fsS` does.
#include "app.h"

int main(int count, char **arguments) {
    if (count != 3 || !strchr(arguments[2], '/')) {
        say("usage: request METHOD HOST/PATH");
        return 2;
    }
    signal(SIGPIPE, SIG_IGN);
    const char *method = arguments[1], *url = arguments[2], *slash = strchr(url, '/');
    struct Response response;
    if (!http(method, strndup(url, slash - url), slash + 1, 5000, &response)) {
        say("%s %s: %s", method, url, strerror(errno));
    } else if (response.status != 200) {
        say("%s %s: status %d", method, url, response.status);
    } else if (response.size != response.announced) {
        say("%s %s: the response is incomplete", method, url);
    } else {
        return !write_all(STDOUT_FILENO, response.body, response.size);
    }
    return 1;
}
