//! Request handling. A request is forwarded to its row's leaseholder unless the local replica can serve it.

use sim_protocol_parts::client::ReadWriteRequest;
use sim_protocol_parts::kv::Output;
use sim_protocol_parts::prelude::*;

use super::leaseholder::RowUnblockCondition;
use super::replica::index;
use super::{
    ClientOperation, Cx, ForwardedRequest, Message, Reply, Request, Server, ShardCommand, ShardId,
    Version,
};

/// Builds the reply to a write, a move or a split.
const fn done(version: Version) -> Reply {
    Reply { output: Output::Done, version }
}

impl Server {
    /// Serves a client's request from the local replica if possible, and otherwise forwards it to the leaseholder.
    pub(super) fn ask(&mut self, cx: &mut Cx, id: RequestId, request: Request) {
        let Request { ask, seen } = request;
        let shard = self.shard(ask.key());
        let now = self.clock(cx);
        if let ClientOperation::Move(_, to) = ask
            && !self.replicates(to, shard)
        {
            // Refuse the move, because the row is pinned to a region that does not contain the target node.
            return cx.reply(id, Reply { output: Output::Differs, version: Version::default() });
        }
        if let ClientOperation::GetWithin(key, bound) = ask
            && let Some(replica) =
                self.replicas.get(&shard).filter(|replica| replica.leaseholder_state.is_none())
        {
            let is_fresh = now.since(replica.fresh) <= bound;
            let is_locked = replica.rows.locks.contains_key(&key);
            if is_fresh && !is_locked && replica.rows.version >= self.required_version(seen) {
                cx.reached("follower_read");
                return cx.reply(id, self.read(shard, key));
            }
            if !is_fresh && (replica.leaseholder.is_none() || cx.now() >= replica.lease) {
                cx.reached("replica_too_stale");
                return cx.redirect(id, None);
            }
        }
        self.send_to_leaseholder(
            cx,
            shard,
            Message::Ask(ForwardedRequest { id, by: self.me, ask }),
        );
    }

    /// Reads a row from the local replica.
    fn read(&self, shard: ShardId, key: Key) -> Reply {
        let rows = &self.replicas[&shard].rows;
        let output = rows.values.get(&key).map_or(Output::Absent, |value| Output::Value(*value));
        Reply { output, version: rows.version }
    }

    /// Executes a request as the leaseholder.
    pub(super) fn serve(&mut self, cx: &mut Cx, asked: ForwardedRequest) {
        let (id, ask) = (asked.id, self.executed(asked.ask));
        let (shard, waits) = (self.shard(ask.key()), self.waits_for_outcome(ask));
        let is_moving_out = self.is_moving_out(shard, ask.key());
        let has_lease = self.has_lease(shard, cx.now());
        let (me, replica) = (self.me, self.replica(shard));
        let Some(leaseholder) = &mut replica.leaseholder_state else { return };
        if replica.rows.is_past(id) {
            return self.finish_request(cx, asked);
        }
        let until = leaseholder.busy.get(&ask.key()).copied();
        if !has_lease || is_moving_out || until == Some(RowUnblockCondition::Outcome) && waits {
            return leaseholder.wait(asked);
        }
        let committed = replica.rows.version;
        let mut pending = (committed.length + 1..).zip(&replica.log[index(committed.length)..]);
        let pending = pending.find(|(_, entry)| entry.write.request() == Some(id));
        match (ask, pending) {
            (ClientOperation::Get(_) | ClientOperation::GetWithin(..), _) => match until {
                Some(RowUnblockCondition::Committed(length)) => {
                    leaseholder.writing.entry(length).or_default().push(asked);
                }
                _ => self.finish_request(cx, asked),
            },
            (ClientOperation::PutAsync(..), Some((length, entry))) => {
                let version = Version { epoch: entry.epoch, length };
                self.answer(cx, asked, done(version));
            }
            (_, Some(_)) => {} // A retry. The first attempt is answered when it is committed.
            (ClientOperation::Put(key, value), None) => {
                self.append(cx, shard, ShardCommand::Put(id, key, value), Some(asked));
            }
            (ClientOperation::PutAsync(key, value), None) => {
                let version = Version { epoch: replica.accepted, length: replica.length() + 1 };
                self.append(cx, shard, ShardCommand::Put(id, key, value), None);
                self.answer(cx, asked, done(version));
            }
            (ClientOperation::PutBoth(one, other, value), None) => {
                self.begin(cx, asked, (one, other), value)
            }
            (ClientOperation::Move(_, to), None) if to == me => {
                self.answer(cx, asked, done(committed))
            }
            (ClientOperation::Move(_, to), None) => self.hand_over(cx, shard, to, Some(asked)),
            (ClientOperation::Split(key), None) if ShardId(key.0) == shard => {
                self.answer(cx, asked, done(committed));
            }
            (ClientOperation::Split(key), None) => {
                leaseholder.wait(asked);
                self.split(cx, shard, key);
            }
        }
    }

    /// Replies to a read or to a committed write. A write that the client has abandoned gets no reply.
    pub(super) fn finish_request(&mut self, cx: &mut Cx, asked: ForwardedRequest) {
        let (id, key) = (asked.id, asked.ask.key());
        let shard = self.shard(key);
        if asked.ask.is_read() {
            if self.has_lease(shard, cx.now()) {
                let reply = self.read(shard, key);
                self.lease_read = Some((shard, self.replicas[&shard].accepted));
                return self.answer(cx, asked, reply);
            }
            if let Some(leaseholder) = &mut self.replica(shard).leaseholder_state {
                leaseholder.wait(asked);
            }
        } else if let Some(version) = self.replica(shard).rows.written(id) {
            self.answer(cx, asked, done(version));
        }
    }

    /// Tries again to serve the client requests that are waiting for the shard's lease or for a row to become
    /// available.
    pub(super) fn serve_waiting(&mut self, cx: &mut Cx, shard: ShardId) {
        let Some(leaseholder) = &mut self.replica(shard).leaseholder_state else { return };
        for asked in std::mem::take(&mut leaseholder.waiting).into_values() {
            self.serve(cx, asked);
        }
    }

    /// Without a lease, only a request whose client has just had a write applied can stop waiting. Serves those, for the entries
    /// after `applied`. An overloaded leaseholder has no lease and thousands of requests, which it cannot visit for every entry.
    pub(super) fn serve_committed(&mut self, cx: &mut Cx, shard: ShardId, applied: u64) {
        let replica = self.replica(shard);
        let entries = &replica.log[index(applied)..index(replica.rows.version.length)];
        let clients = entries.iter().map(|entry| Some(entry.write.request()?.client));
        let Some(clients) = clients.collect::<Option<BTreeSet<_>>>() else {
            return self.serve_waiting(cx, shard);
        };
        for client in clients {
            let leaseholder = self.replica(shard).leaseholder_state.as_mut();
            if let Some(asked) = leaseholder.and_then(|it| it.waiting.remove(&client)) {
                self.serve(cx, asked);
            }
        }
    }

    /// Sends a reply to the client by way of the node that originally received the request.
    fn answer(
        &mut self,
        cx: &mut Cx,
        ForwardedRequest { id, by, ask }: ForwardedRequest,
        reply: Reply,
    ) {
        if let ClientOperation::Put(key, _) | ClientOperation::PutBoth(key, ..) = ask {
            self.acknowledged = Some((self.shard(key), reply.version));
        }
        if by == self.me {
            cx.reply(id, reply);
        } else {
            cx.send(by, Message::Answer(id, reply.output, reply.version));
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::Duration;

    use super::super::flaw::Flaw;
    use super::super::testing::{X, ack, ask, leaseholder, node};
    use super::*;

    #[test]
    fn a_write_is_acknowledged_when_a_second_region_has_it() {
        let mut leaseholder = leaseholder(0, None);
        assert!(
            leaseholder
                .deliver_request(1, ask(ClientOperation::Put(X, 7)))
                .iter()
                .all(|effect| !effect.starts_with("=>"))
        );
        let mut again = leaseholder.clone();
        assert!(again.deliver_request(1, ask(ClientOperation::Put(X, 7))).is_empty(), "a retry");
        assert_eq!(leaseholder.deliver_message(1, ack(ShardId(0), 2)), ["=> c1#1 done"]);
        assert_eq!(
            leaseholder.deliver_request(1, ask(ClientOperation::Put(X, 7))),
            ["=> c1#1 done"]
        );
        assert_eq!(leaseholder.deliver_request(2, ask(ClientOperation::Get(X))), ["=> c1#2 7"]);
    }

    #[test]
    fn an_asynchronous_write_is_acknowledged_at_once_and_read_when_it_is_committed() {
        let mut leaseholder = leaseholder(0, None);
        let effects = leaseholder.deliver_request(1, ask(ClientOperation::PutAsync(X, 7)));
        assert_eq!(effects.last().map(String::as_str), Some("=> c1#1 done"));
        assert!(leaseholder.deliver_request(2, ask(ClientOperation::Get(X))).is_empty());
        assert_eq!(leaseholder.deliver_message(1, ack(ShardId(0), 2)), ["=> c1#2 7"]);
    }

    #[test]
    fn a_replica_behind_the_session_forwards_the_read() {
        let reads = |length, flaw| {
            let seen = Version { epoch: super::super::Epoch(1), length };
            let ask = ClientOperation::GetWithin(X, Duration::from_secs(1));
            node(1, flaw).deliver_request(1, Request { ask, seen }).remove(0)
        };
        assert!(reads(3, None).starts_with("-> n0 Ask"));
        assert_eq!(reads(3, Some(Flaw::NoReadYourWrites)), "reached follower_read");
    }
}
