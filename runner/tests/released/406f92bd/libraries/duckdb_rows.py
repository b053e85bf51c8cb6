"""The workload (`insert`) and the check (`check`) of a crash test for DuckDB."""

import sys

import duckdb


def insert() -> None:
    """Commits rows of growing size, and prints the key of each."""
    with duckdb.connect("test.db") as database:
        database.execute("CREATE TABLE items (id int PRIMARY KEY, filler text)")
        for key in range(50):
            database.execute(f"INSERT INTO items VALUES ({key}, repeat('x', {100 * key}))")
            print(key, flush=True)


def check() -> None:
    """Requires a row for each key that was printed."""
    committed = {int(line) for line in sys.stdin}
    if not committed:
        return
    with duckdb.connect("test.db") as database:
        found = {key for (key,) in database.execute("SELECT id FROM items").fetchall()}
    if lost := committed - found:
        sys.exit(f"lost {len(lost)} of {len(committed)} committed rows")


{"insert": insert, "check": check}[sys.argv[1]]()
