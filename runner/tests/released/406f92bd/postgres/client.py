"""A client for PostgreSQL. It needs the package python3-psycopg2, or `pip install psycopg2`."""

# Nothing outside the functions uses the time or random numbers, so runs can share the imports.
# sim: prestart

from __future__ import annotations

import psycopg2
from adapter import Client, serve


class Postgres(Client):
    """A connection to the first node that accepts writes."""

    def __init__(self, host: str, hosts: list[str]) -> None:
        self.connection = psycopg2.connect(
            host=",".join(hosts),
            dbname="postgres",
            target_session_attrs="read-write",
            sslmode="disable",
            gssencmode="disable",
            connect_timeout=2,
            tcp_user_timeout=2000,
        )
        self.connection.autocommit = True
        self.cursor = self.connection.cursor()

    def close(self) -> None:
        self.connection.close()

    def setup(self) -> None:
        self.cursor.execute(
            "CREATE TABLE IF NOT EXISTS kv (key int PRIMARY KEY, value bigint, padding text)"
        )

    def read(self, key: int) -> int | None:
        self.cursor.execute("SELECT value FROM kv WHERE key = %s", [key])
        row = self.cursor.fetchone()
        return int(row[0]) if row else None

    def write(self, key: int, value: int) -> None:
        self.cursor.execute(
            "INSERT INTO kv VALUES (%s, %s, %s) ON CONFLICT (key)"
            " DO UPDATE SET value = excluded.value, padding = excluded.padding",
            [key, value, self.padding(2 << 20)],
        )

    def cas(self, key: int, expected: int, value: int) -> bool:
        self.cursor.execute(
            "UPDATE kv SET value = %s WHERE key = %s AND value = %s", [value, key, expected]
        )
        return bool(self.cursor.rowcount)


serve(Postgres)
