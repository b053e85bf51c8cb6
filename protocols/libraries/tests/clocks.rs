//! Tests that the feature `seed-hash-maps` simulates the standard library's clocks.

#![expect(clippy::disallowed_methods, reason = "these calls are what is tested")]

use std::time::{Instant, SystemTime};

use sim_runner::prelude::*;

#[derive(Debug, Subject)]
#[subject(always = [time_never_goes_back], sometimes = [has_timed_out])]
struct Node {
    heard: Instant,
}

impl Protocol for Node {
    type Config = ();
    type Message = ();
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = Instant;

    fn new(_: NodeId, cluster: &Cluster<()>) -> Self {
        assert_eq!(Instant::now(), Instant::from(cluster.now()));
        Self { heard: Instant::now() }
    }

    fn restore(&mut self, disk: RecoveredRecords<Instant>) {
        assert!(disk.records().all(|earlier| earlier <= Instant::now()));
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer_at((), Instant::now() + std::time::Duration::from_millis(500));
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        assert_eq!((Instant::now(), SystemTime::now()), (cx.now().into(), cx.wall().into()));
        cx.persist(Instant::now());
        cx.broadcast(());
        self.on_start(cx);
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {
        assert!(self.heard <= Instant::now());
        self.heard = Instant::now();
    }
}

fn time_never_goes_back(nodes: &RunningNodes<'_, Node>) -> Result<(), String> {
    let late = nodes.iter().find(|(_, node)| node.heard > Instant::now());
    late.map_or(Ok(()), |(id, _)| Err(format!("{id} heard something in the future")))
}

fn has_timed_out(nodes: &RunningNodes<'_, Node>) -> bool {
    nodes.iter().any(|(_, node)| node.heard.elapsed().as_secs() >= 2)
}

#[test]
fn each_node_reads_its_own_clocks() {
    Test::of::<Node>().seeds(30).run();
    Test::of::<Node>().seeds(30).seed_hash_maps().run();
}

#[test]
fn jumps_stops_and_restarts_do_not_turn_an_instant_back() {
    let scenario = "
        nodes: [A, B]
        faults:
          - { clock_jump: A, by: -2s, at: 3s }
          - { clock_stops: B, at: 1s, until: 4s }
          - { crash: A, at: 4s, until: 5s }
          - { crash: B, at: 6s, until: 7s }
        run: { for: 9s, seeds: 2 }
        expect: { always: all }
    ";
    Test::of::<Node>().scenario(scenario).run();
}
