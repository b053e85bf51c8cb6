"""SurrealKV, with `Durability::Immediate` for every commit."""

from crates import Crate


class Adapter(Crate):
    """The smaller memtables cause frequent flushes and compactions."""

    name = "surrealkv"
    memtable_sizes = (256 << 10, 4 << 20)
