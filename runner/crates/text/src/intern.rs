//! Gives names that are only known at run time the static lifetime that the engine uses for all names.

use std::collections::BTreeSet;
use std::sync::{Mutex, PoisonError};

/// Returns a copy of `text` that is never freed. Equal texts share one copy.
pub fn intern(text: &str) -> &'static str {
    static KNOWN: Mutex<BTreeSet<&str>> = Mutex::new(BTreeSet::new());
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    known.get(text).copied().unwrap_or_else(|| {
        let copy: &'static str = Box::leak(text.into());
        known.insert(copy);
        copy
    })
}
