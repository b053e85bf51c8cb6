// Hands out numbered tickets through a Lua script, which it loads once and then calls by its hash.
// The bug: Redis forgets its scripts when it restarts, and the hash is never loaded again.
#include "app.h"

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static char loaded[41];

static bool next_ticket(FILE *db, struct Reply *reply, bool must_load) {
    char hash[sizeof loaded];
    pthread_mutex_lock(&lock);
    strcpy(hash, loaded);
    pthread_mutex_unlock(&lock);
    if (must_load || !*hash) {
        if (!redis(db, reply, "SCRIPT LOAD \"return redis.call('INCR', KEYS[1])\"")) return false;
        snprintf(hash, sizeof hash, "%.40s", reply->text);
        pthread_mutex_lock(&lock);
        strcpy(loaded, hash);
        pthread_mutex_unlock(&lock);
    }
    return redis(db, reply, "EVALSHA %s 1 tickets", hash);
}

static void handle(int client, const char *request) {
    FILE *db = dial("db", "6379", 2000);
    struct Reply reply;
    if (!next_ticket(db, &reply, false) && is_fixed() && after(reply.text, "NOSCRIPT")) next_ticket(db, &reply, true);
    if (has_failed(&reply)) respond_error(client, request, reply.text);
    else respond(client, 200, reply.text);
    hang_up(db);
}

int main(void) { serve(handle); }
