//! A busy home gives rows to others: a shard if another node can take it, or else a part of one.

use std::cmp::Reverse;

use sim_protocol_parts::prelude::*;

use super::{Cx, Message, SECOND, Server, Shard, Timer};

impl Server {
    /// The home has got a request.
    pub(super) fn note(&mut self, shard: Shard, key: Key) {
        self.served += 1;
        if let Some(home) = &mut self.replica(shard).duty {
            *home.served.entry(key).or_default() += 1;
        }
    }

    /// The requests of the last second to the shards at home on a node.
    fn load(&self, node: NodeId) -> u64 {
        self.loads.values().filter(|(home, _)| *home == node).map(|(_, load)| load).sum()
    }

    /// A second is over: tells all nodes the load of the shards at home here, and becomes less busy if need be.
    pub(super) fn balance(&mut self, cx: &mut Cx) {
        cx.set_timer(Timer::Balance, SECOND);
        let (me, now) = (self.me, cx.now());
        let mut shards = Vec::new();
        for shard in self.replicas.keys().copied().collect::<Vec<_>>() {
            let Some(home) = &mut self.replica(shard).duty else { continue };
            let served = std::mem::take(&mut home.served);
            let load = served.values().sum();
            self.loads.insert(shard, (me, load));
            cx.broadcast(Message::Load(shard, load));
            if load > 0 && self.has_lease(shard, now) {
                shards.push((load, shard, served));
            }
        }
        let (mine, all) = (self.load(me), self.loads.values().map(|(_, load)| load).sum::<u64>());
        if mine * Chance::CERTAIN_PPM <= all * u64::from(self.config.hot.ppm()) {
            return;
        }
        shards.sort_by_key(|(load, shard, _)| (Reverse(*load), *shard));
        for (load, shard, _) in &shards {
            let Some(home) = &self.replicas[shard].duty else { continue };
            let others = self.others(*shard).into_iter();
            let others = others.filter(|node| home.hears(*node, now, self.config.lease));
            let others = others.map(|node| (self.load(node), node));
            if let Some((theirs, to)) = others.min()
                && theirs + load < mine
            {
                self.loads.insert(*shard, (to, *load));
                return self.hand_over(cx, *shard, to, None);
            }
        }
        let middle = shards.iter().find_map(|(_, shard, served)| Some((*shard, middle(served)?)));
        if let Some((shard, from)) = middle {
            self.split(cx, shard, from);
        }
    }
}

/// The row that divides the requests best. A single row cannot be divided.
fn middle(served: &BTreeMap<Key, u64>) -> Option<Key> {
    let all: u64 = served.values().sum();
    let mut before = 0;
    let parts = served.iter().map(|(key, load)| {
        before += load;
        ((before - load).abs_diff(all - (before - load)), *key)
    });
    parts.skip(1).min().map(|(_, key)| key)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_requests_are_divided_into_halves() {
        let middle = |served: &[(u32, u64)]| {
            middle(&served.iter().map(|(key, load)| (Key(*key), *load)).collect())
        };
        assert_eq!(middle(&[(0, 10), (3, 10), (6, 10), (9, 10)]), Some(Key(6)));
        assert_eq!(middle(&[(0, 90), (3, 10), (6, 10)]), Some(Key(3)));
        assert_eq!(middle(&[(0, 10), (3, 10), (6, 90)]), Some(Key(6)));
        assert_eq!(middle(&[(0, 90)]), None);
    }
}
