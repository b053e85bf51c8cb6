// Calculates prices, and keeps them in a cache. It is meant to work without the cache.
// The bug: calls to the cache have no timeout, so a cache that is frozen rather than gone blocks every request.
#include "app.h"

static void handle(int client, const char *request) {
    int quantity;
    if (sscanf(request, "GET /prices/%6d", &quantity) != 1) return respond(client, 404, "");
    FILE *cache = dial("cache", "6379", is_fixed() ? 200 : NO_TIMEOUT);
    struct Reply reply;
    if (redis(cache, &reply, "GET price:%d", quantity) && reply.kind == VALUE) {
        respond(client, 200, reply.text);
    } else {
        char price[16];
        snprintf(price, sizeof price, "%d", quantity * 25);
        if (has_failed(&reply) || !redis(cache, &reply, "SET price:%d %s EX 60", quantity, price)) {
            say("continuing without the cache: %s", reply.text);
        }
        respond(client, 200, price);
    }
    hang_up(cache);
}

int main(void) { serve(handle); }
