"""RocksDB through its C interface, with `sync` for every write."""

import os
from ctypes import CDLL, byref, c_char_p, c_size_t, c_void_p, string_at
from random import Random

from store import Changes, Rows, Store

LIBRARY = CDLL("librocksdb.so.11")


def call(name: str, *arguments: object) -> c_void_p:
    """Call a function that returns a pointer or nothing. Integers are passed as `size_t`."""
    function = getattr(LIBRARY, f"rocksdb_{name}")
    function.restype = c_void_p
    return c_void_p(function(*(c_size_t(a) if isinstance(a, int) else a for a in arguments)))


def checked(name: str, *arguments: object) -> c_void_p:
    """Call a function whose last parameter receives an error."""
    error = c_char_p()
    result = call(name, *arguments, byref(error))
    if error.value:
        raise RuntimeError(error.value.decode())
    return result


def sized(value: int | str) -> tuple[bytes, int]:
    """Return the two arguments that stand for a key or a value."""
    data = str(value).encode()
    return data, len(data)


class Adapter(Store):
    """The default column family, with memtables that are small enough to cause compactions."""

    def __init__(self, tuning: Random) -> None:
        settings = {
            "create_if_missing": 1,
            "max_file_opening_threads": 2,
            "write_buffer_size": tuning.choice([64 << 10, 1 << 20]),
            "max_manifest_file_size": tuning.choice([1000, 1 << 30]),
            "enable_pipelined_write": tuning.choice([0, 1]),
            "enable_blob_files": tuning.choice([0, 1]),
            "enable_blob_garbage_collection": 1,
            "avoid_flush_during_recovery": tuning.choice([0, 0, 1]),
            "recycle_log_file_num": tuning.choice([0, 0, 2]),
        }
        text = ";".join(f"{name}={value}" for name, value in settings.items())
        text += ";" + os.environ.get("ROCKSDB_OPTIONS", "")
        options = call("options_create")
        checked("get_options_from_string", call("options_create"), text.encode(), options)
        self.db = checked("open", options, b"db")
        self.reading = call("readoptions_create")
        self.writing = call("writeoptions_create")
        call("writeoptions_set_sync", self.writing, 1)

    def commit(self, changes: Changes) -> None:
        batch = call("writebatch_create")
        for key, value in changes.items():
            if value:
                call("writebatch_put", batch, *sized(key), *sized(value))
            else:
                call("writebatch_delete", batch, *sized(key))
        checked("write", self.db, self.writing, batch)
        call("writebatch_destroy", batch)

    def get(self, key: int) -> str | None:
        size = c_size_t()
        found = checked("get", self.db, self.reading, *sized(key), byref(size))
        value = string_at(found, size.value).decode() if found else None
        call("free", found)
        return value

    def scan(self) -> Rows:
        rows, size = [], c_size_t()
        cursor = call("create_iterator", self.db, self.reading)
        call("iter_seek_to_first", cursor)
        while LIBRARY.rocksdb_iter_valid(cursor) & 0xFF:
            key = string_at(call("iter_key", cursor, byref(size)), size.value)
            value = string_at(call("iter_value", cursor, byref(size)), size.value)
            rows.append((int(key), value.decode()))
            call("iter_next", cursor)
        checked("iter_get_error", cursor)
        call("iter_destroy", cursor)
        return rows

    def maintain(self) -> None:
        call("compact_range", self.db, None, 0, None, 0)

    def close(self) -> None:
        call("close", self.db)
