//! The store protected by the locks. It rejects writes with stale fencing tokens.

use sim_protocol_parts::prelude::*;

use super::wire::{FencingToken, Record, Reply};
use super::{Config, LockServiceNode};

/// The node that stores the data protected by the locks.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Store {
    pub(super) config: Config,
    /// The token and request ID of the last write to each key.
    pub(super) written: SortedMap<Key, (FencingToken, RequestId)>,
}

impl Store {
    pub(super) const fn new(config: Config) -> Self {
        Self { config, written: SortedMap::new() }
    }

    pub(super) fn on_write(
        &mut self,
        cx: &mut Context<LockServiceNode>,
        id: RequestId,
        key: Key,
        token: FencingToken,
    ) {
        if token == FencingToken(0) {
            return cx.reply(id, Reply::NotHeld);
        }
        let (latest, last) = self.written.get(&key).copied().unwrap_or((FencingToken(1), id));
        if token < latest {
            cx.reached("fenced");
        }
        if self.is_fenced(token, latest) {
            return cx.reply(id, Reply::Fenced);
        }
        // Writes with the same token come from the same client. Compare their request numbers, so that a delayed write
        // cannot overwrite a newer write.
        if token != latest || id.number > last.number || !self.written.contains_key(&key) {
            cx.persist(Record::Written { key, token, id });
            self.written.insert(key, (token, id));
        }
        cx.reply(id, Reply::Written);
    }

    /// Returns the token of the last write to `key`.
    pub(super) fn latest(&self, key: Key) -> FencingToken {
        self.written.get(&key).map_or(FencingToken(0), |(token, _)| *token)
    }

    /// Returns the correct reply to a write with this token.
    pub(super) fn expected_reply(&self, key: Key, token: FencingToken) -> Reply {
        match token {
            FencingToken(0) => Reply::NotHeld,
            _ if token < self.latest(key) => Reply::Fenced,
            _ => Reply::Written,
        }
    }

    pub(super) fn restore(&mut self, record: &Record) {
        if let Record::Written { key, token, id } = *record {
            self.written.insert(key, (token, id));
        }
    }
}
