// The records in a list of the Redis server on the same node.
#include <hiredis/hiredis.h>

#include "store.h"

static redisContext *server;

static redisReply *check(redisReply *reply) {
    if (!reply) fail(server->errstr);
    if (reply->type == REDIS_REPLY_ERROR) fail(reply->str);
    return reply;
}

void open_store(bool syncs) {
    server = redisConnect("127.0.0.1", 6379);
    freeReplyObject(check(redisCommand(server, "CONFIG SET appendfsync %s", syncs ? "always" : "no")));
    redisReply *list = check(redisCommand(server, "LRANGE records 0 -1"));
    for (size_t i = 0; i < list->elements; i++) {
        const redisReply *record = list->element[i];
        // On ext4, an unsynced append can leave zeros. Redis's log has no checksum, so it loads a last value that
        // ends in them. That record counts as lost, which repeats an ID if it had been acknowledged.
        if (i + 1 == list->elements && is_torn(record->str, record->len)) {
            freeReplyObject(check(redisCommand(server, "RPOP records")));
        } else {
            recover(record->str, record->len);
        }
    }
    freeReplyObject(list);
}

void append(long number, const char record[RECORD_SIZE]) {
    redisReply *length = check(redisCommand(server, "RPUSH records %b", record, (size_t)RECORD_SIZE));
    if (length->integer != number) fail("the list has another length");
    freeReplyObject(length);
}
