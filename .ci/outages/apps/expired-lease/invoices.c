// Issues invoices with consecutive numbers. Its instances take turns through a lock in Redis, which expires after 20 s.
// The bug: an instance files its invoice without checking that it still has the lock.
#include <sys/random.h>

#include "app.h"

#define IF_LOCKED(call) "EVAL \"if redis.call('GET', 'lock') == ARGV[1] then return redis.call(" call ") end\" 0"

// Returns the number of the invoice, or 0 with the reason in the reply.
static int issue(FILE *db, struct Reply *reply) {
    unsigned long token;
    if (getrandom(&token, sizeof token, 0) != sizeof token) abort();
    for (int tries = 1;; tries++) {
        if (!redis(db, reply, "SET lock %lx NX PX 20000", token)) return 0;
        if (reply->kind != NIL) break;
        strcpy(reply->text, "the lock is taken");
        if (tries == 5) return 0;
        usleep(200000);
    }
    if (!redis(db, reply, "LLEN invoices")) return 0;
    int number = atoi(reply->text) + 1;
    // This stands for rendering the document.
    usleep(100000);
    if (is_fixed()) redis(db, reply, IF_LOCKED("'RPUSH', 'invoices', ARGV[2]") " %lx %d", token, number);
    else redis(db, reply, "RPUSH invoices %d", number);
    if (reply->kind == NIL) strcpy(reply->text, "the lock has expired");
    if (reply->kind != VALUE) return 0;
    say("filed invoice INV%d", number);
    redis(db, reply, IF_LOCKED("'DEL', 'lock'") " %lx", token);
    return number;
}

static void handle(int client, const char *request) {
    FILE *db = dial("db", "6379", 2000);
    struct Reply reply;
    bool is_done;
    if (after(request, "POST /invoices")) {
        int number = issue(db, &reply);
        if ((is_done = number)) sprintf(reply.text, "%d", number);
    } else {
        is_done = redis(db, &reply, "EVAL \"return table.concat(redis.call('LRANGE', 'invoices', 0, -1), ' ')\" 0");
    }
    if (is_done) respond(client, 200, reply.text);
    else respond_error(client, request, reply.text);
    hang_up(db);
}

int main(void) { serve(handle); }
