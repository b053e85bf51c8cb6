//! Relates an impossible operation on a register to the writes that preceded it.

use std::collections::BTreeSet;

use crate::symbols::Symbol;
use crate::{AccessKind, Call, Outcome, RecordedHistory};

/// The writes to a register that may have taken effect before an operation that read it returned.
pub(crate) struct EarlierWrites<'a> {
    reader: &'a Call,
    /// The value that a read returned, or that a compare-and-set replaced.
    found: Symbol,
    /// The index, call and value of each write, in order of invocation.
    writes: Vec<(usize, &'a Call, Symbol)>,
}

impl<'a> EarlierWrites<'a> {
    /// Returns `None` unless the call with the index `stuck` reveals the value of a register.
    pub(crate) fn of(history: &'a RecordedHistory, stuck: usize) -> Option<Self> {
        let (reader, mut accesses, mut writes) = (&history.calls[stuck], Vec::new(), Vec::new());
        history.accesses_of(reader, &mut accesses).ok()?;
        let read = *accesses.first().filter(|access| access.kind == AccessKind::Read)?;
        for (index, call) in history.calls.iter().enumerate() {
            if index != stuck && call.outcome != Outcome::Failed && call.invoked < reader.open().end
            {
                accesses.clear();
                history.accesses_of(call, &mut accesses).ok()?;
                let write =
                    accesses.last().filter(|it| it.kind == AccessKind::Write && it.key == read.key);
                writes.extend(write.map(|write| (index, call, write.value)));
            }
        }
        Some(Self { reader, found: read.value, writes })
    }

    /// The index of the latest write of the value that was found.
    pub(crate) fn source(&self) -> Option<usize> {
        self.writes.iter().rfind(|(.., value)| *value == self.found).map(|(index, ..)| *index)
    }

    /// Whether the value that was found had been written, and so must have been overwritten, before the operation began.
    pub(crate) fn is_stale(&self) -> bool {
        self.writes
            .iter()
            .any(|(_, write, value)| *value == self.found && precedes(write, self.reader))
    }

    /// Returns a set that includes every value that the register can have held during the operation, or `None` if that
    /// may be the initial value.
    pub(crate) fn possible_values(&self) -> Option<BTreeSet<Symbol>> {
        let (_, latest, _) =
            self.writes.iter().rfind(|(_, write, _)| precedes(write, self.reader))?;
        let remaining = self.writes.iter().filter(|(_, write, _)| !precedes(write, latest));
        Some(remaining.map(|(.., value)| *value).filter(|value| *value != self.found).collect())
    }
}

/// Whether `first` succeeded before `second` was invoked.
pub(crate) fn precedes(first: &Call, second: &Call) -> bool {
    first.is_ok() && first.open().end < second.invoked
}
