// `web` publishes messages through Redis, and `inbox` subscribes to them and shows the recent ones.
// The bug: a subscriber never writes, so it waits for ever on a connection that the broker no longer has.
#include "app.h"

enum { RECENT = 64 };
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static char recent[RECENT][64];

static void *subscribe(void *unused) {
    for (unsigned received = 0;; sleep(1)) {
        FILE *broker = dial("broker", "6379", 5000);
        struct Reply reply;
        if (redis(broker, &reply, "SUBSCRIBE messages")) {
            say("subscribed");
            if (!is_fixed()) set_timeout(fileno(broker), NO_TIMEOUT);
            while (read_reply(broker, &reply) || (reply.kind == TIMED_OUT && redis(broker, &reply, "PING"))) {
                // The answer to a ping is empty.
                if (!*reply.text) continue;
                pthread_mutex_lock(&lock);
                snprintf(recent[received++ % RECENT], sizeof *recent, "%.63s", reply.text);
                pthread_mutex_unlock(&lock);
            }
        }
        say("not subscribed: %s", reply.text);
        hang_up(broker);
    }
    return unused;
}

static void show(int client, const char *request) {
    const char *message = after(request, "GET /messages/");
    bool has_arrived = false;
    pthread_mutex_lock(&lock);
    for (int i = 0; message && i < RECENT; i++) has_arrived |= !strcmp(recent[i], message);
    pthread_mutex_unlock(&lock);
    respond(client, has_arrived ? 200 : 404, "");
}

static void publish(int client, const char *request) {
    const char *message = after(request, "POST /messages/");
    if (!message) return respond(client, 404, "");
    FILE *broker = dial("broker", "6379", 2000);
    struct Reply reply;
    if (!redis(broker, &reply, "PUBLISH messages %s", message)) {
        respond_error(client, request, reply.text);
    } else {
        say("message %s has %s receivers", message, reply.text);
        respond(client, 200, "");
    }
    hang_up(broker);
}

int main(int count, char **arguments) {
    if (count < 2 || strcmp(arguments[1], "inbox")) serve(publish);
    signal(SIGPIPE, SIG_IGN);
    spawn(subscribe, NULL);
    serve(show);
}
