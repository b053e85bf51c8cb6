//! A test with a saved regression. The environment variable `BUG` restores the bug that it found, and
//! `REGRESSIONS` names a folder with the regressions of another release.

use sim_runner::prelude::*;

/// Every node learns the highest of the nodes' numbers.
#[derive(Debug, Subject)]
#[subject(eventually = [all_agree])]
struct Highest(u32);

impl Protocol for Highest {
    type Config = ();
    type Message = u32;
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(me: NodeId, _: &Cluster<()>) -> Self {
        Self(me.0)
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.on_timer(cx, ());
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        cx.broadcast(self.0);
        if std::env::var_os("BUG").is_none() {
            cx.set_timer((), Duration::from_secs(1));
        }
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, number: u32) {
        self.0 = self.0.max(number);
    }
}

fn all_agree(nodes: &RunningNodes<Highest>) -> Result<(), String> {
    let numbers: BTreeSet<u32> = nodes.iter().map(|(_, node)| node.0).collect();
    if numbers.len() == 1 { Ok(()) } else { Err(format!("the nodes have {numbers:?}")) }
}

#[test]
fn nodes_agree() {
    let test = Test::of::<Highest>().seeds(100);
    match std::env::var_os("REGRESSIONS") {
        Some(folder) => test.regressions(folder).run(),
        None => test.run(),
    }
}
