// One process writes to SQLite in WAL mode, and both run checkpoints. Before 3.51.3, SQLite can lose committed pages.
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <unistd.h>

static unsigned below(unsigned bound) {
    unsigned value;
    getrandom(&value, sizeof value, 0);
    return value % bound;
}

static int run(sqlite3 *db, const char *sql) { return sqlite3_exec(db, sql, NULL, NULL, NULL); }

static sqlite3 *connect(void) {
    sqlite3 *db;
    sqlite3_open("test.db", &db);
    sqlite3_busy_timeout(db, 5000);
    run(db, "PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF; CREATE TABLE IF NOT EXISTS t (value)");
    return db;
}

// Returns the number of intact rows, or -1 if the database is corrupt.
static int count(sqlite3 *db) {
    sqlite3_stmt *query;
    sqlite3_db_release_memory(db);
    sqlite3_prepare_v2(db, "SELECT count(*) FROM t WHERE value = printf('%.3000c', 'x')", -1, &query, NULL);
    int rows = sqlite3_step(query) == SQLITE_ROW ? sqlite3_column_int(query, 0) : -1;
    sqlite3_finalize(query);
    return rows;
}

int main(void) {
    setvbuf(stdout, NULL, _IONBF, 0);
    puts("up");
    sleep(2);
    sqlite3_close(connect());
    int is_writer = fork() > 0;
    sqlite3 *db = connect();
    for (int rows = 0, step = 0; step < (is_writer ? 150 : 1500); step++) {
        usleep(below(is_writer ? 8000 : 300));
        if (!is_writer || below(4) == 0) sqlite3_wal_checkpoint_v2(db, NULL, SQLITE_CHECKPOINT_PASSIVE, NULL, NULL);
        if (!is_writer) continue;
        rows += run(db, "INSERT INTO t VALUES (printf('%.3000c', 'x'))") == SQLITE_OK;
        if (step % 50 == 49 && count(db) != rows) printf("lost rows: %d of %d are intact\n", count(db), rows);
    }
    pause();
}
