// The records in SQLite. JOURNAL selects its journal mode.
#include <sqlite3.h>
#include <stdlib.h>

#include "store.h"

static sqlite3 *database;
static sqlite3_stmt *insert;

static void check(int result) {
    if (result != SQLITE_OK) fail(sqlite3_errmsg(database));
}

void open_store(bool syncs) {
    // Unlike FULL, EXTRA also syncs the deletion of a rollback journal.
    char *setup = sqlite3_mprintf(
        "PRAGMA synchronous = %s; PRAGMA journal_mode = %s; PRAGMA wal_autocheckpoint = 20;"
        "CREATE TABLE IF NOT EXISTS records (number INTEGER PRIMARY KEY, record BLOB)",
        syncs ? "EXTRA" : "OFF", getenv("JOURNAL"));
    check(sqlite3_open("db", &database));
    check(sqlite3_exec(database, setup, NULL, NULL, NULL));
    sqlite3_free(setup);

    sqlite3_stmt *scan;
    check(sqlite3_prepare_v2(database, "SELECT record FROM records ORDER BY number", -1, &scan, NULL));
    while (sqlite3_step(scan) == SQLITE_ROW) recover(sqlite3_column_blob(scan, 0), sqlite3_column_bytes(scan, 0));
    check(sqlite3_finalize(scan));
    check(sqlite3_prepare_v2(database, "INSERT INTO records VALUES (?, ?)", -1, &insert, NULL));
}

void append(long number, const char record[RECORD_SIZE]) {
    check(sqlite3_bind_int64(insert, 1, number));
    check(sqlite3_bind_blob(insert, 2, record, RECORD_SIZE, SQLITE_STATIC));
    sqlite3_step(insert);
    check(sqlite3_reset(insert));
}
