//! Records all that guests learn about the host's files, so that a result can be reused while none of it has changed.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use sim_core::internal::hash::content;
use sim_os::ReadOnlyImage as _;
use sim_text::inputs;

use super::HostFileSystemView;

/// The hashes of the host's answers, by guest path.
#[derive(Clone, Default, Debug)]
#[non_exhaustive]
pub struct HostLookups {
    /// The metadata of each path, including those that do not exist.
    pub entries: BTreeMap<String, u64>,
    /// The names in each directory that was listed.
    pub listings: BTreeMap<String, u64>,
    /// The contents of each file that was read or mapped.
    pub contents: BTreeMap<String, u64>,
}

#[derive(Clone, Copy)]
pub(super) enum Lookup {
    Entry,
    Listing,
    Contents,
}

/// The lookups so far, if they are being recorded. The clones of a view share them.
#[derive(Clone, Default, Debug)]
pub(crate) struct LookupLog(Arc<Mutex<Option<HostLookups>>>);

impl LookupLog {
    fn lock(&self) -> MutexGuard<'_, Option<HostLookups>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl HostFileSystemView {
    /// Begins to record the lookups in this view and its clones, which only one thread may use meanwhile.
    pub fn record_lookups(&self) {
        *self.log.lock() = Some(HostLookups::default());
    }

    /// Ends the recording, and returns it.
    #[must_use]
    pub fn take_lookups(&self) -> HostLookups {
        self.log.lock().take().unwrap_or_default()
    }

    /// Whether the host still gives the same answers.
    #[must_use]
    pub fn is_unchanged(&self, lookups: &HostLookups) -> bool {
        let HostLookups { entries, listings, contents } = lookups;
        [(Lookup::Entry, entries), (Lookup::Listing, listings), (Lookup::Contents, contents)]
            .into_iter()
            .all(|(kind, answers)| answers.iter().all(|(path, it)| self.answer(kind, path) == *it))
    }

    pub(super) fn note(&self, kind: Lookup, path: &str) {
        // Take the log out, so that `answer` is not recorded itself.
        let Some(mut lookups) = self.log.lock().take() else { return };
        let answers = match kind {
            Lookup::Entry => &mut lookups.entries,
            Lookup::Listing => &mut lookups.listings,
            Lookup::Contents => &mut lookups.contents,
        };
        answers.entry(path.into()).or_insert_with(|| self.answer(kind, path));
        *self.log.lock() = Some(lookups);
    }

    fn answer(&self, kind: Lookup, path: &str) -> u64 {
        match kind {
            Lookup::Entry => content(&self.entry(path)),
            Lookup::Listing => {
                let mut names = self.list(path);
                names.sort_unstable();
                content(&names)
            }
            Lookup::Contents => {
                content(&self.host_path(path).and_then(|it| inputs::hash(&it).ok()))
            }
        }
    }
}
