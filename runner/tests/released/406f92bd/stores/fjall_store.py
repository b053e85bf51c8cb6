"""Fjall, with `PersistMode::SyncAll` for every commit."""

from crates import Crate


class Adapter(Crate):
    """The smaller memtables cause frequent flushes and compactions."""

    name = "fjall"
    memtable_sizes = (4 << 10, 64 << 10, 64 << 20)
