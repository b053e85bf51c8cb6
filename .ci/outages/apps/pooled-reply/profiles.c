// Keeps the e-mail addresses of users in Redis, which it reaches through a pool of connections.
// The bug: a connection returns to the pool after a timeout, and its late reply goes to the next request.
#include "app.h"

enum { POOL_SIZE = 4 };
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static FILE *pool[POOL_SIZE];
static int idle;

static FILE *take(void) {
    pthread_mutex_lock(&lock);
    FILE *db = idle ? pool[--idle] : NULL;
    pthread_mutex_unlock(&lock);
    return db ? db : dial("db", "6379", 1000);
}

static void give_back(FILE *db, const struct Reply *last) {
    bool is_broken = !db || last->kind == DISCONNECTED || (is_fixed() && last->kind == TIMED_OUT);
    pthread_mutex_lock(&lock);
    bool is_kept = !is_broken && idle < POOL_SIZE;
    if (is_kept) pool[idle++] = db;
    pthread_mutex_unlock(&lock);
    if (!is_kept) hang_up(db);
}

static void handle(int client, const char *request) {
    char user[64], address[64];
    bool is_update = sscanf(request, "PUT /users/%63[^/]/%63s", user, address) == 2;
    if (!is_update && sscanf(request, "GET /users/%63s", user) != 1) return respond(client, 404, "");
    FILE *db = take();
    struct Reply reply;
    if (is_update) redis(db, &reply, "SET user:%s %s", user, address);
    else redis(db, &reply, "GET user:%s", user);
    give_back(db, &reply);
    if (has_failed(&reply)) respond_error(client, request, reply.text);
    else respond(client, 200, is_update || reply.kind == NIL ? "" : reply.text);
}

int main(void) { serve(handle); }
