// `web` accepts jobs into a queue in Redis, and one worker does them.
// The bug: the worker removes a job from the queue before it has done it.
#include "app.h"

// The fix moves a job to a second list, where it stays until it is done.
static bool take_job(FILE *queue, struct Reply *job) {
    if (!is_fixed()) return redis(queue, job, "BRPOP waiting 5");
    if (!redis(queue, job, "LINDEX taken -1")) return false;
    return job->kind == VALUE || redis(queue, job, "BRPOPLPUSH waiting taken 5");
}

static _Noreturn void work(void) {
    signal(SIGPIPE, SIG_IGN);
    for (;; sleep(1)) {
        FILE *queue = dial("queue", "6379", 8000);
        struct Reply reply;
        while (take_job(queue, &reply)) {
            if (reply.kind == NIL) continue;
            char job[64];
            snprintf(job, sizeof job, "%.63s", reply.text);
            say("starting job %s", job);
            usleep(100000);
            if (!redis(queue, &reply, "SADD done %s", job)) break;
            if (is_fixed() && !redis(queue, &reply, "LREM taken 0 %s", job)) break;
            say("finished job %s", job);
        }
        say("%s", reply.text);
        hang_up(queue);
    }
}

static void handle(int client, const char *request) {
    const char *added = after(request, "POST /jobs/"), *asked = after(request, "GET /jobs/");
    if (!added && !asked) return respond(client, 404, "");
    FILE *queue = dial("queue", "6379", 2000);
    struct Reply reply;
    if (added) redis(queue, &reply, "LPUSH waiting %s", added);
    else redis(queue, &reply, "SISMEMBER done %s", asked);
    if (has_failed(&reply)) respond_error(client, request, reply.text);
    else respond(client, 200, added ? "" : atoi(reply.text) ? "done" : "pending");
    hang_up(queue);
}

int main(int count, char **arguments) {
    if (count > 1 && !strcmp(arguments[1], "worker")) work();
    serve(handle);
}
