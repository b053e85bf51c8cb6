//! Load balancing. An overloaded leaseholder moves one of its shards to a less loaded node. If no move would help, it
//! splits a shard instead.

use std::cmp::Reverse;

use sim_protocol_parts::prelude::*;

use super::{Cx, LOAD_INTERVAL, Message, Server, ShardId, Timer};

impl Server {
    /// Counts a request for `key` towards the leaseholder's load.
    pub(super) fn count_request(&mut self, shard: ShardId, key: Key) {
        self.served += 1;
        if let Some(leaseholder) = &mut self.replica(shard).leaseholder_state {
            *leaseholder.served.entry(key).or_default() += 1;
        }
    }

    /// Returns the load on `node`, measured as the number of requests in the last second across all the shards for
    /// which it holds the lease.
    fn load(&self, node: NodeId) -> u64 {
        self.loads
            .values()
            .filter(|(leaseholder, _)| *leaseholder == node)
            .map(|(_, load)| load)
            .sum()
    }

    /// Broadcasts the load on each of this node's shards. If the node is overloaded, this also moves or splits a shard.
    /// It is called once per second.
    pub(super) fn balance(&mut self, cx: &mut Cx) {
        cx.set_timer(Timer::Balance, LOAD_INTERVAL);
        let (me, now) = (self.me, cx.now());
        let mut shards = Vec::new();
        for shard in self.replicas.keys().copied().collect::<Vec<_>>() {
            let Some(leaseholder) = &mut self.replica(shard).leaseholder_state else { continue };
            let served = std::mem::take(&mut leaseholder.served);
            let load = served.values().sum();
            self.loads.insert(shard, (me, load));
            cx.broadcast(Message::Load(shard, load));
            if load > 0 && self.has_lease(shard, now) {
                shards.push((load, shard, served));
            }
        }
        let (mine, all) = (self.load(me), self.loads.values().map(|(_, load)| load).sum::<u64>());
        if mine * Probability::CERTAIN_PPM <= all * u64::from(self.config.overload_threshold.ppm())
        {
            return;
        }
        shards.sort_by_key(|(load, shard, _)| (Reverse(*load), *shard));
        for (load, shard, _) in &shards {
            let Some(leaseholder) = &self.replicas[shard].leaseholder_state else { continue };
            let others = self.others(*shard);
            let others =
                others.filter(|node| leaseholder.is_responsive(*node, now, self.config.lease));
            let others = others.map(|node| (self.load(node), node));
            if let Some((theirs, to)) = others.min()
                && theirs + load < mine
            {
                self.loads.insert(*shard, (to, *load));
                return self.hand_over(cx, *shard, to, None);
            }
        }
        let split_key =
            shards.iter().find_map(|(_, shard, served)| Some((*shard, split_key(served)?)));
        if let Some((shard, from)) = split_key {
            self.split(cx, shard, from);
        }
    }
}

/// Returns the split key that divides the requests most evenly, or `None` if fewer than two rows were requested.
fn split_key(served: &SortedMap<Key, u64>) -> Option<Key> {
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
    fn the_split_key_halves_the_load() {
        let split_key = |served: &[(u32, u64)]| {
            split_key(&served.iter().map(|(key, load)| (Key(*key), *load)).collect())
        };
        assert_eq!(split_key(&[(0, 10), (3, 10), (6, 10), (9, 10)]), Some(Key(6)));
        assert_eq!(split_key(&[(0, 90), (3, 10), (6, 10)]), Some(Key(3)));
        assert_eq!(split_key(&[(0, 10), (3, 10), (6, 90)]), Some(Key(6)));
        assert_eq!(split_key(&[(0, 90)]), None);
    }
}
