//! The store, which the locks protect. It accepts no write with a token older than one that it has seen.

use sim_protocol_parts::prelude::*;

use super::wire::{Record, Reply, Token};
use super::{Config, LockService};

/// The store.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Store {
    pub(super) config: Config,
    /// The last write of each key: its token, and the request.
    pub(super) written: BTreeMap<Key, (Token, RequestId)>,
}

impl Store {
    pub(super) const fn new(config: Config) -> Self {
        Self { config, written: BTreeMap::new() }
    }

    pub(super) fn on_write(
        &mut self,
        cx: &mut Context<LockService>,
        id: RequestId,
        key: Key,
        token: Token,
    ) {
        if token == Token(0) {
            return cx.reply(id, Reply::NotHeld);
        }
        let (latest, last) = self.written.get(&key).copied().unwrap_or((Token(1), id));
        if token < latest {
            cx.reached("fenced");
        }
        if self.is_fenced(token, latest) {
            return cx.reply(id, Reply::Fenced);
        }
        // A token has one holder. A delayed copy of its earlier write must not replace a later one.
        if token != latest || id.number > last.number || !self.written.contains_key(&key) {
            cx.persist(Record::Written { key, token, id });
            self.written.insert(key, (token, id));
        }
        cx.reply(id, Reply::Written);
    }

    /// The latest token that it has seen for a key.
    pub(super) fn latest(&self, key: Key) -> Token {
        self.written.get(&key).map_or(Token(0), |(token, _)| *token)
    }

    /// The reply to a write with this token.
    pub(super) fn accepts(&self, key: Key, token: Token) -> Reply {
        match token {
            Token(0) => Reply::NotHeld,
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
