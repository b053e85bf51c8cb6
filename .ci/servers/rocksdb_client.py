"""Registers in RocksDB, through its C interface."""

from ctypes import CDLL, byref, c_char_p, c_int64, c_size_t, c_void_p
from glob import glob

from adapter import Client, serve

LIBRARY = CDLL(min(glob("/usr/lib/x86_64-linux-gnu/librocksdb.so*")))
SIZE = c_size_t(8)


def call(name: str, *arguments: object) -> c_void_p:
    """Calls a function. One that cannot fail ignores the additional argument for its error."""
    function, error = LIBRARY[f"rocksdb_{name}"], c_char_p()
    function.restype = c_void_p
    result = function(*arguments, byref(error))
    if error.value:
        raise OSError(error.value)
    return c_void_p(result)


options, reads, writes = (call(f"{kind}options_create") for kind in ["", "read", "write"])
call("options_set_create_if_missing", options, 1)
call("writeoptions_set_sync", writes, 1)
database = call("open", options, b"/data/db")


class RocksDb(Client):
    def read(self, key: int) -> int | None:
        found = call("get", database, reads, byref(c_int64(key)), SIZE, byref(c_size_t()))
        return c_int64.from_address(found.value).value if found.value else None

    def write(self, key: int, value: int) -> None:
        call("put", database, writes, byref(c_int64(key)), SIZE, byref(c_int64(value)), SIZE)


serve(RocksDb)
