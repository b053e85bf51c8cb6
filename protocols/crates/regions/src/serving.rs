//! Requests: each is passed to the home of its row, unless a copy serves it.

use sim_protocol_parts::client::MayBeRead;
use sim_protocol_parts::kv::Output;
use sim_protocol_parts::prelude::*;

use super::home::Until;
use super::replica::index;
use super::{Ask, Asked, Cx, Message, Reply, Request, Server, Shard, Version, Write};

/// The reply to a write or an order.
const fn done(version: Version) -> Reply {
    Reply { output: Output::Done, version }
}

impl Server {
    /// A client sends a request.
    pub(super) fn ask(&mut self, cx: &mut Cx, id: RequestId, request: Request) {
        let Request { ask, seen } = request;
        let shard = self.shard(ask.key());
        let now = self.clock(cx);
        if let Ask::Move(_, to) = ask
            && !self.replicates(to, shard)
        {
            // The row is pinned to another region.
            return cx.reply(id, Reply { output: Output::Differs, version: Version::default() });
        }
        if let Ask::GetWithin(key, bound) = ask
            && let Some(replica) = self.replicas.get(&shard).filter(|it| it.duty.is_none())
        {
            let is_fresh = now.since(replica.fresh) <= bound;
            let is_locked = replica.rows.locks.contains_key(&key);
            if is_fresh && !is_locked && replica.rows.version >= self.must_show(seen) {
                cx.reached("read_nearby");
                return cx.reply(id, self.read(shard, key));
            }
            if !is_fresh && (replica.home.is_none() || cx.now() >= replica.lease) {
                cx.reached("too_old");
                return cx.redirect(id, None);
            }
        }
        self.tell_home(cx, shard, Message::Ask(Asked { id, by: self.me, ask }));
    }

    /// The latest value of a row.
    fn read(&self, shard: Shard, key: Key) -> Reply {
        let rows = &self.replicas[&shard].rows;
        let output = rows.values.get(&key).map_or(Output::Absent, |value| Output::Value(*value));
        Reply { output, version: rows.version }
    }

    /// The home executes a request.
    pub(super) fn serve(&mut self, cx: &mut Cx, asked: Asked) {
        let (id, ask) = (asked.id, self.executed(asked.ask));
        let (shard, waits) = (self.shard(ask.key()), self.waits_for_outcome(ask));
        let leaves = self.leaves(shard, ask.key());
        let has_lease = self.has_lease(shard, cx.now());
        let (me, replica) = (self.me, self.replica(shard));
        let Some(home) = &mut replica.duty else { return };
        if replica.rows.is_past(id) {
            return self.conclude(cx, asked);
        }
        let until = home.busy.get(&ask.key()).copied();
        if !has_lease || leaves || until == Some(Until::Outcome) && waits {
            return home.wait(asked);
        }
        let committed = replica.rows.version;
        let mut pending = (committed.length + 1..).zip(&replica.log[index(committed.length)..]);
        let pending = pending.find(|(_, entry)| entry.write.request() == Some(id));
        match (ask, pending) {
            (Ask::Get(_) | Ask::GetWithin(..), _) => match until {
                Some(Until::Committed(length)) => {
                    home.writing.entry(length).or_default().push(asked);
                }
                _ => self.conclude(cx, asked),
            },
            (Ask::PutAsync(..), Some((length, entry))) => {
                let version = Version { epoch: entry.epoch, length };
                self.answer(cx, asked, done(version));
            }
            (_, Some(_)) => {} // A retry. The first attempt is answered when it is committed.
            (Ask::Put(key, value), None) => {
                self.append(cx, shard, Write::Put(id, key, value), Some(asked));
            }
            (Ask::PutAsync(key, value), None) => {
                let version = Version { epoch: replica.accepted, length: replica.length() + 1 };
                self.append(cx, shard, Write::Put(id, key, value), None);
                self.answer(cx, asked, done(version));
            }
            (Ask::PutBoth(one, other, value), None) => self.begin(cx, asked, (one, other), value),
            (Ask::Move(_, to), None) if to == me => self.answer(cx, asked, done(committed)),
            (Ask::Move(_, to), None) => self.hand_over(cx, shard, to, Some(asked)),
            (Ask::Split(key), None) if Shard(key.0) == shard => {
                self.answer(cx, asked, done(committed));
            }
            (Ask::Split(key), None) => {
                home.wait(asked);
                self.split(cx, shard, key);
            }
        }
    }

    /// Answers a read, or a write that is committed. A write that its client has given up gets no answer.
    pub(super) fn conclude(&mut self, cx: &mut Cx, asked: Asked) {
        let (id, key) = (asked.id, asked.ask.key());
        let shard = self.shard(key);
        if asked.ask.is_read() {
            if self.has_lease(shard, cx.now()) {
                let reply = self.read(shard, key);
                self.read_in = Some((shard, self.replicas[&shard].accepted));
                return self.answer(cx, asked, reply);
            }
            if let Some(home) = &mut self.replica(shard).duty {
                home.wait(asked);
            }
        } else if let Some(version) = self.replica(shard).rows.written(id) {
            self.answer(cx, asked, done(version));
        }
    }

    /// Serves the requests that had to wait.
    pub(super) fn serve_waiting(&mut self, cx: &mut Cx, shard: Shard) {
        let Some(home) = &mut self.replica(shard).duty else { return };
        for asked in std::mem::take(&mut home.waiting).into_values() {
            self.serve(cx, asked);
        }
    }

    /// The client gets its reply from the node that it has asked.
    fn answer(&mut self, cx: &mut Cx, Asked { id, by, ask }: Asked, reply: Reply) {
        if let Ask::Put(key, _) | Ask::PutBoth(key, ..) = ask {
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
    use sim_core::time::Duration;

    use super::super::flaw::Flaw;
    use super::super::testing::{X, ask, has, home, node};
    use super::*;

    #[test]
    fn a_write_is_acknowledged_when_a_second_region_has_it() {
        let mut home = home(0, None);
        assert!(home.asked(1, ask(Ask::Put(X, 7))).iter().all(|effect| !effect.starts_with("=>")));
        let mut again = home.clone();
        assert!(again.asked(1, ask(Ask::Put(X, 7))).is_empty(), "a retry");
        assert_eq!(home.hears(1, has(Shard(0), 2)), ["=> c1#1 done"]);
        assert_eq!(home.asked(1, ask(Ask::Put(X, 7))), ["=> c1#1 done"]);
        assert_eq!(home.asked(2, ask(Ask::Get(X))), ["=> c1#2 7"]);
    }

    #[test]
    fn an_asynchronous_write_is_acknowledged_at_once_and_read_when_it_is_committed() {
        let mut home = home(0, None);
        let told = home.asked(1, ask(Ask::PutAsync(X, 7)));
        assert_eq!(told.last().map(String::as_str), Some("=> c1#1 done"));
        assert!(home.asked(2, ask(Ask::Get(X))).is_empty());
        assert_eq!(home.hears(1, has(Shard(0), 2)), ["=> c1#2 7"]);
    }

    #[test]
    fn a_copy_serves_no_session_that_has_seen_more() {
        let reads = |length, flaw| {
            let seen = Version { epoch: super::super::Epoch(1), length };
            let ask = Ask::GetWithin(X, Duration::from_secs(1));
            node(1, flaw).asked(1, Request { ask, seen }).remove(0)
        };
        assert!(reads(3, None).starts_with("-> n0 Ask"));
        assert_eq!(reads(3, Some(Flaw::ForgetsSessions)), "reached read_nearby");
    }
}
