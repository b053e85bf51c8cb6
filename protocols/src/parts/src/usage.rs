//! Describes the requests that several protocols share, for `sim list`.

pub use sim_core::subject::{RequestUsage, SettingUsage, Usage};

/// Writes a key.
pub const PUT: RequestUsage =
    RequestUsage::new("put x 1", &["done"], "Writes a number or a word. A key is any word.");
/// Reads a key.
pub const GET: RequestUsage = RequestUsage::new("get x", &["1", "absent"], "Reads a key.");
/// Deletes a key.
pub const DELETE: RequestUsage =
    RequestUsage::new("delete x", &["done"], "Deletes a key, whether or not it has a value.");
/// Compares and sets a key.
pub const CAS: RequestUsage =
    RequestUsage::new("cas x 1 2", &["done", "differs"], "Writes 2 if the key has the value 1.");

/// Appends to a list of the store.
pub const APPEND_TO_LIST: RequestUsage = RequestUsage::new(
    "append x 7",
    &["[3 7]"],
    "Appends 7 to the list `x`, which is separate from the value of `x`, and returns the list.",
);
/// Reads a list of the store.
pub const READ_LIST: RequestUsage = RequestUsage::new("read x", &["[3 7]", "[]"], "Reads a list.");

/// A transaction that only reads.
pub const READ: RequestUsage = RequestUsage::new(
    "read x,y",
    &["x [c1#1 c2#1], y []"],
    "Reads lists in one transaction. A key is any word, and its list holds the IDs of the requests that appended to it.",
);
/// A transaction that appends.
pub const APPEND: RequestUsage = RequestUsage::new(
    "append x,y",
    &["x [c1#1], y []"],
    "Appends the request's ID to one or more lists, and returns them as they were before.",
);
/// A transaction that appends to some keys and reads others.
pub const APPEND_READING: RequestUsage = RequestUsage::new(
    "append x reading y",
    &["x [c1#1], y []"],
    "Appends to `x` and reads `y` in one transaction.",
);
