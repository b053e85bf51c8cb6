"""Transactions for PostgreSQL (with python3-psycopg2) and MariaDB (with python3-pymysql)."""

# Nothing outside the functions uses the time or random numbers, so runs can share the imports.
# sim: prestart

from __future__ import annotations

import os
import random
import time
from collections.abc import Iterator
from contextlib import contextmanager
from importlib import import_module
from typing import Any

from adapter import CONFLICT, Client, Refused, serve

ISOLATION = os.environ["ISOLATION"]
PAUSES = float(os.environ["PAUSES"])
IS_POSTGRES = {"postgres": True, "mariadb": False}[os.environ["DATABASE"]]

if IS_POSTGRES:
    driver = import_module("psycopg2")
    LOGIN = {"dbname": "postgres", "sslmode": "disable", "gssencmode": "disable"}
    SESSION = "SET SESSION CHARACTERISTICS AS TRANSACTION"
    OR_UPDATE = "ON CONFLICT (id) DO UPDATE SET"
else:
    driver = import_module("pymysql")
    LOGIN = {"database": "test", "user": "root"}
    SESSION = "SET SESSION TRANSACTION"
    OR_UPDATE = "ON DUPLICATE KEY UPDATE"

# The codes for a serialization failure and a deadlock, in PostgreSQL and then in MariaDB.
CONFLICTS = ("40001", "40P01", 1020, 1213)


class Sql(Client):
    """A connection to the server on the same node."""

    def __init__(self, host: str, hosts: list[str]) -> None:
        self.connection = driver.connect(host=host, connect_timeout=2, **LOGIN)
        self.cursor = self.connection.cursor()
        self.cursor.execute(f"{SESSION} ISOLATION LEVEL {ISOLATION}")
        self.connection.commit()

    def close(self) -> None:
        self.connection.close()

    @contextmanager
    def transaction(self) -> Iterator[None]:
        try:
            yield
            self.connection.commit()
        except driver.Error as error:
            if (error.pgcode if IS_POSTGRES else error.args[0]) not in CONFLICTS:
                raise
            self.connection.rollback()
            raise Refused("conflict", CONFLICT) from error

    def execute(self, statement: str, *arguments: int | str) -> list[Any]:
        """Runs a statement, sometimes after a pause, and returns its rows."""
        if random.random() < PAUSES:
            time.sleep(random.uniform(0, 0.1))
        self.cursor.execute(statement, arguments)
        return list(self.cursor.fetchall()) if self.cursor.description else []

    def setup(self) -> None:
        with self.transaction():
            self.execute("CREATE TABLE IF NOT EXISTS lists (id int PRIMARY KEY, items text)")
            self.execute("CREATE TABLE IF NOT EXISTS accounts (id int PRIMARY KEY, balance int)")
            self.set_balance(0, 100)

    def read(self, key: int) -> int | None:
        with self.transaction():
            rows = self.execute("SELECT items FROM lists WHERE id = %s", key)
            return int(rows[0][0]) if rows else None

    def write(self, key: int, value: int) -> None:
        with self.transaction():
            replace = f"INSERT INTO lists VALUES (%s, %s) {OR_UPDATE} items = %s"
            self.execute(replace, key, str(value), str(value))

    def txn(self, steps: list[list[Any]]) -> list[list[Any]]:
        with self.transaction():
            return [[kind, key, self.step(kind, key, value)] for kind, key, value in steps]

    def step(self, kind: str, key: int, value: int) -> int | list[int] | None:
        if kind == "r":
            rows = self.execute("SELECT items FROM lists WHERE id = %s", key)
            return [int(item) for item in rows[0][0].split()] if rows else None
        if kind != "append":
            raise NotImplementedError
        append = f"INSERT INTO lists VALUES (%s, %s) {OR_UPDATE} items = CONCAT(lists.items, %s)"
        self.execute(append, key, str(value), f" {value}")
        return value

    def transfer(self, source: int, target: int, amount: int) -> bool:
        with self.transaction():
            left = self.balance(source) - amount
            if left >= 0:
                self.set_balance(source, left)
                self.set_balance(target, self.balance(target) + amount)
            return left >= 0

    def balances(self) -> dict[int, int]:
        with self.transaction():
            return dict(self.execute("SELECT id, balance FROM accounts"))

    def balance(self, account: int) -> int:
        rows = self.execute("SELECT balance FROM accounts WHERE id = %s", account)
        return int(rows[0][0]) if rows else 0

    def set_balance(self, account: int, balance: int) -> None:
        update = f"INSERT INTO accounts VALUES (%s, %s) {OR_UPDATE} balance = %s"
        self.execute(update, account, balance, balance)


serve(Sql)
