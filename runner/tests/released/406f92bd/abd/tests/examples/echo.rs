//! The example of `docs/guides/async-nodes.md`.

use sim_core::process::{Node, Process, Program};
use sim_runner::prelude::*;

#[derive(Subject)]
#[subject(protocol = Process<Self>, eventually = [numbers_return])]
struct Echo;

impl Program for Echo {
    type Config = ();
    type Message = u64;
    type Request = Never;
    type Reply = Never;
    type Record = Never;
    type State = u64;

    async fn run(node: Node<Self>) {
        while node.me() == NodeId(0) {
            let (from, number) = node.receive().await;
            node.send(from, number);
        }
        for number in 1.. {
            loop {
                node.send(NodeId(0), number);
                let answer = node.timeout(Duration::from_millis(50), node.receive()).await;
                if answer.is_some_and(|(_, echo)| echo == number) {
                    break;
                }
            }
            node.publish(number);
        }
    }
}

fn numbers_return(nodes: &RunningNodes<'_, Process<Echo>>) -> Result<(), String> {
    let has_echo = nodes.iter().any(|(_, node)| *node.state() > 0);
    if has_echo { Ok(()) } else { Err("no number has returned".into()) }
}

#[test]
fn a_number_returns() {
    let scenario = "
        nodes: [A, B]
        network: { latency: 10ms }
        run: { for: 2s }
        expect: { eventually: { numbers_return: 1s } }
    ";
    Test::of::<Echo>().scenario(scenario).seeds(2).run();
}
