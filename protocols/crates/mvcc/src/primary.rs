//! The primary, which orders commits, detects conflicts and tracks the oldest snapshot in use.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;

use super::versions::VersionStore;
use super::wire::{Commit, Message, Reply, Timer, Timestamp, Value};
use super::{Config, MvccNode};

/// The maximum number of commits per message.
const BATCH: usize = 64;

/// The node that orders commits and detects conflicts.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Primary {
    pub(super) config: Config,
    pub(super) versions: VersionStore,
    /// All commits, kept so that replicas can catch up.
    pub(super) log: Vec<Commit>,
    /// The `Begin` request and snapshot of each client's open transaction. Not persisted.
    pub(super) open: SortedMap<ClientId, (RequestId, Timestamp)>,
    /// The outcome of each client's most recent transaction.
    pub(super) outcomes: Sessions<Reply>,
}

impl Primary {
    pub(super) fn new(config: Config) -> Self {
        Self {
            config,
            versions: VersionStore::default(),
            log: Vec::new(),
            open: SortedMap::new(),
            outcomes: Sessions::default(),
        }
    }

    /// Begins a transaction whose snapshot includes all commits so far.
    pub(super) fn on_begin(&mut self, cx: &mut Context<MvccNode>, id: RequestId) {
        // Ignore a delayed duplicate of `Begin`. It would otherwise keep a snapshot alive for a transaction that has
        // already ended.
        if self.outcomes.is_past(id) || self.has_later_transaction(id) {
            return;
        }
        let start = match self.open.get(&id.client) {
            // Give a retried request the same snapshot as before, because the client may have received the original
            // reply in the meantime.
            Some((first, start)) if *first == id => *start,
            _ => {
                cx.set_timer(Timer::Age(id.client), self.config.snapshot_ttl);
                self.versions.latest()
            }
        };
        self.open.insert(id.client, (id, start));
        cx.reply(id, Reply::Begun(start));
    }

    /// Commits a transaction, unless one of the keys that it writes has been written by another transaction since it
    /// started. This is the first-committer-wins rule.
    pub(super) fn on_commit(
        &mut self,
        cx: &mut Context<MvccNode>,
        id: RequestId,
        start: Timestamp,
        writes: Rc<[(Key, Value)]>,
    ) {
        if self.is_decided(cx, id) {
            let outcome = self.outcomes.output(id).cloned();
            return outcome.into_iter().for_each(|outcome| cx.reply(id, outcome));
        }
        let before = self.versions.latest();
        let conflict = writes.iter().find(|(key, _)| self.versions.last_write(*key) > start);
        let outcome = if let Some((key, _)) = conflict {
            cx.reached("conflict");
            Reply::Conflict { key: *key, start }
        } else if start < self.versions.horizon() {
            // Refuse a transaction whose snapshot has been garbage collected. The tombstone of a conflicting deletion
            // may be gone, so conflicts can no longer be detected reliably.
            cx.reached("expired");
            Reply::Expired
        } else if writes.is_empty() {
            Reply::Committed(start)
        } else {
            let at = Timestamp(self.versions.latest().0 + 1);
            let commit = Commit { at, start, id, writes };
            cx.persist(commit.clone());
            self.restore(commit);
            Reply::Committed(at)
        };
        self.outcomes.remember(id, outcome.clone());
        cx.reply(id, outcome);
        if !self.has_later_transaction(id) {
            self.end(cx, id.client);
        }
        if self.versions.latest() > before
            && let Some(push) = self.after(before)
        {
            cx.broadcast(push);
        }
    }

    pub(super) fn on_abort(&mut self, cx: &mut Context<MvccNode>, id: RequestId) {
        cx.reached("aborted");
        if !self.has_later_transaction(id) {
            self.abort(cx, id.client);
        }
        self.outcomes.remember(id, Reply::Aborted);
        cx.reply(id, Reply::Aborted);
    }

    /// Returns whether the client has an open transaction that began after request `id`. If so, `id` is a delayed
    /// duplicate and must not be allowed to end the newer transaction.
    fn has_later_transaction(&self, id: RequestId) -> bool {
        self.open.get(&id.client).is_some_and(|(begin, _)| begin.number > id.number)
    }

    /// Releases the snapshot of a transaction that has been open for too long.
    pub(super) fn on_transaction_timeout(&mut self, cx: &mut Context<MvccNode>, client: ClientId) {
        cx.reached("snapshot_too_old");
        self.end(cx, client);
    }

    /// Ends the client's transaction and releases its snapshot.
    pub(super) fn end(&mut self, cx: &mut Context<MvccNode>, client: ClientId) {
        if self.open.remove(&client).is_some() {
            cx.cancel_timer(Timer::Age(client));
        }
        self.collect();
    }

    /// Garbage collects old versions. A version is kept if an open transaction needs it, or if it belongs to one of the
    /// recent snapshots covered by `config.retain`.
    fn collect(&mut self) {
        let recent = Timestamp(self.versions.latest().0.saturating_sub(self.config.retain));
        let horizon = self.oldest_in_use().map_or(recent, |oldest| oldest.min(recent));
        self.versions.collect(horizon, &self.config);
    }

    /// Builds a message for a replica that has all commits up to `known`. The message contains the next batch of
    /// commits and the timestamp of the oldest snapshot still in use.
    fn after(&self, known: Timestamp) -> Option<Message> {
        let rest = self.log.get(usize::try_from(known.0).ok()?..)?;
        let commits = rest.iter().take(BATCH).cloned().collect();
        Some(Message::Push { commits, horizon: self.versions.horizon() })
    }

    pub(super) fn on_pull(&self, cx: &mut Context<MvccNode>, from: NodeId, known: Timestamp) {
        if let Some(push) = self.after(known) {
            cx.send(from, push);
        }
    }

    /// Returns the snapshots of open transactions.
    pub(super) fn open(&self) -> impl Iterator<Item = (ClientId, Timestamp)> + '_ {
        self.open.iter().map(|(client, (_, start))| (*client, *start))
    }

    /// Returns all commits, in order.
    #[must_use]
    pub fn log(&self) -> &[Commit] {
        &self.log
    }

    /// Applies a commit that is already durable.
    pub(super) fn restore(&mut self, commit: Commit) {
        self.versions.install(&commit, &self.config);
        self.outcomes.remember(commit.id, Reply::Committed(commit.at));
        self.log.push(commit);
    }

    /// Runs garbage collection after a restart. The primary no longer knows which transactions were open, so their
    /// snapshots may be collected. A transaction that loses its snapshot can no longer read or commit.
    pub(super) fn on_restart(&mut self, cx: &mut Context<MvccNode>) {
        if !self.log.is_empty() {
            cx.reached("primary_restarted");
        }
        self.collect();
    }
}
