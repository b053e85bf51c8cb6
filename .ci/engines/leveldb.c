// The records in LevelDB, or in RocksDB, which has the same C interface with another prefix.
#ifdef ROCKSDB
#include <rocksdb/c.h>
#define DB(name) rocksdb_##name
#else
#include <leveldb/c.h>
#define DB(name) leveldb_##name
#endif
#include <stdio.h>

#include "store.h"

static DB(t) *database;
static DB(writeoptions_t) *writes;
static char *error;

void open_store(bool syncs) {
    DB(options_t) *options = DB(options_create)();
    DB(options_set_create_if_missing)(options, true);
    // The smallest buffer, so that power cuts also interrupt flushes and compactions.
    DB(options_set_write_buffer_size)(options, 64 << 10);
    database = DB(open)(options, "db", &error);
    if (error) fail(error);
    writes = DB(writeoptions_create)();
    DB(writeoptions_set_sync)(writes, syncs);

    DB(iterator_t) *scan = DB(create_iterator)(database, DB(readoptions_create)());
    for (DB(iter_seek_to_first)(scan); DB(iter_valid)(scan); DB(iter_next)(scan)) {
        size_t size;
        const char *record = DB(iter_value)(scan, &size);
        recover(record, size);
    }
    DB(iter_get_error)(scan, &error);
    if (error) fail(error);
    DB(iter_destroy)(scan);
}

void append(long number, const char record[RECORD_SIZE]) {
    char key[32];
    DB(put)(database, writes, key, sprintf(key, "%09ld", number), record, RECORD_SIZE, &error);
    if (error) fail(error);
}
