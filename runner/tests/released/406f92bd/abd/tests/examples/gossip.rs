//! The README's test for an existing crate.

use sim_runner::prelude::*;

/// Each node gossips the highest number that it has seen.
#[derive(Debug, Subject)]
#[subject(eventually = [all_agree])]
struct Node(u32);

impl Protocol for Node {
    type Config = ();
    type Message = u32;
    type Timer = ();
    type Request = Never; // no client sends requests,
    type Reply = Never; // so there are no replies
    type Record = Never; // nothing is written to disk

    fn new(me: NodeId, _: &Cluster<()>) -> Self {
        Self(me.0)
    }
    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.on_timer(cx, ());
    }
    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        cx.broadcast(self.0);
        cx.set_timer((), Duration::from_secs(1));
    }
    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, number: u32) {
        self.0 = self.0.max(number);
    }
}

fn all_agree(nodes: &RunningNodes<'_, Node>) -> Result<(), String> {
    let numbers: BTreeSet<u32> = nodes.iter().map(|(_, node)| node.0).collect();
    if numbers.len() == 1 { Ok(()) } else { Err(format!("the nodes have {numbers:?}")) }
}

#[test]
fn nodes_agree_despite_faults() {
    Test::of::<Node>().seeds(CI_SEEDS).run();
}

/// Keeps this test quick. The manual shows it with the default number of seeds.
const CI_SEEDS: u64 = 100;
