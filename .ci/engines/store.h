// A list of records in a storage engine. Each engine has a file that implements these functions.
#include <stdbool.h>
#include <stddef.h>

// A record spans several sectors, so that a power cut can tear it.
enum { RECORD_SIZE = 3000 };

// Opens the store, and calls `recover` for each record in order.
void open_store(bool syncs);

// Stores the next record.
void append(long number, const char record[RECORD_SIZE]);

// These are in node.c.
void recover(const char *record, size_t size);
_Noreturn void fail(const char *why);
// Whether a record is the next one to recover, except that zeros have replaced its end.
bool is_torn(const char *record, size_t size);
