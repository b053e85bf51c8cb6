//! The example of `docs/guides/libraries.md`: a library with a deadline and a disk.

use std::time::Instant;

use sim_runner::prelude::*;

/// The library: a replicated counter, in which each replica increments only its own count.
#[derive(Debug)]
struct Counter {
    id: u32,
    counts: BTreeMap<u32, u64>,
    deadline: Instant,
}

impl Counter {
    fn count(&self, id: u32) -> u64 {
        self.counts.get(&id).copied().unwrap_or(0)
    }

    fn merge(&mut self, id: u32, count: u64) {
        self.counts.insert(id, count.max(self.count(id)));
    }

    /// Returns the new count, which the caller must store.
    fn increment(&mut self) -> u64 {
        self.merge(self.id, self.count(self.id) + 1);
        self.count(self.id)
    }

    /// Once the deadline is reached, returns a count to send to all peers.
    fn poll(&mut self, now: Instant) -> Option<u64> {
        (now >= self.deadline).then(|| {
            self.deadline = now + std::time::Duration::from_secs(1);
            self.count(self.id)
        })
    }
}

/// The adapter, which connects the library to the simulated network, clock and disk.
#[derive(Debug, Subject)]
#[subject(always = [no_increment_is_lost], eventually = [all_increments_arrive])]
#[subject(sometimes = [an_increment_arrives])]
struct Node(Counter);

impl Protocol for Node {
    type Config = ();
    type Message = u64;
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = u64;

    fn new(me: NodeId, cluster: &Cluster<()>) -> Self {
        Self(Counter { id: me.0, counts: BTreeMap::new(), deadline: cluster.now().into() })
    }

    fn restore(&mut self, disk: RecoveredRecords<u64>) {
        for count in disk.records() {
            self.0.merge(self.0.id, count);
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer_at((), self.0.deadline);
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        let Self(counter) = self;
        if !cx.should_stop_workload() {
            cx.persist(counter.increment());
        }
        if let Some(count) = counter.poll(cx.now().into()) {
            cx.broadcast(count);
        }
        cx.set_timer_at((), counter.deadline);
    }

    fn on_message(&mut self, _: &mut Context<Self>, from: NodeId, count: u64) {
        self.0.merge(from.0, count);
    }
}

fn no_increment_is_lost(nodes: &RunningNodes<'_, Node>) -> Result<(), String> {
    for (owner, Node(counter)) in nodes.iter() {
        let count = counter.count(owner.0);
        if let Some((peer, _)) = nodes.iter().find(|(_, peer)| peer.0.count(owner.0) > count) {
            return Err(format!("{owner} is back at {count}, but {peer} has seen a higher count"));
        }
    }
    Ok(())
}

fn all_increments_arrive(nodes: &RunningNodes<'_, Node>) -> Result<(), String> {
    for (owner, Node(counter)) in nodes.iter() {
        let count = counter.count(owner.0);
        if let Some((peer, _)) = nodes.iter().find(|(_, peer)| peer.0.count(owner.0) < count) {
            return Err(format!("{peer} lacks an increment of {owner}"));
        }
    }
    Ok(())
}

fn an_increment_arrives(nodes: &RunningNodes<'_, Node>) -> bool {
    nodes.iter().any(|(_, Node(counter))| counter.counts.len() > 1)
}

#[test]
fn survives_faults() {
    Test::of::<Node>().seeds(CI_SEEDS).run();
}

#[test]
fn a_wiped_disk_loses_increments() {
    let scenario = "
        nodes: [A, B]
        faults: [{ crash: A, at: 3s, until: 5s }, { disk_wipe: A, at: 4s }]
        run: { for: 10s }
        expect: { always: all }
    ";
    Test::of::<Node>().scenario(scenario).assert_violates("no_increment_is_lost");
}

#[test]
fn syncs_before_sending() {
    let expect = "expect: { always: [all, state_is_restored], may_lose: [field Node.counts] }";
    Test::of::<Node>().scenario(expect).seeds(CI_SEEDS).run();
}

/// Keeps this test quick. The manual shows it with the default number of seeds.
const CI_SEEDS: u64 = 100;

#[test]
#[cfg(feature = "seed-hash-maps")]
fn survives_faults_with_seeded_hash_maps() {
    Test::of::<Node>().seed_hash_maps().seeds(CI_SEEDS).run();
}
