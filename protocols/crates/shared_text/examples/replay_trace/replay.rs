//! Replays an editing trace on three nodes, without the simulator. The first node makes the edits, the second receives
//! them one at a time, and the third receives the final state in a single message.

use std::time::{Duration, Instant};

use sim_protocol_parts::prelude::*;
use sim_shared_text::{Command, Config, Edit, Message, SharedTextNode};

use super::trace::{EditingTrace, Patch};

/// Replays `trace` and returns how long each node took. Returns an error if any node ends up with the wrong text.
pub(crate) fn replay(trace: &EditingTrace) -> Result<[Duration; 3], String> {
    let cluster = Cluster::new(vec![Config::default(); 3]);
    let mut nodes = [0, 1, 2].map(|me| SharedTextNode::new(NodeId(me), &cluster));
    let mut cx = Context::bare(NodeId(0), 3);
    let mut messages = Vec::new();
    let mut number = 0;
    let typed = timed(|| {
        for Patch(at, erased, text) in &trace.patches {
            let erase = (*erased > 0).then_some(Command::Erase { letters: *erased, at: *at });
            let types = || Command::Type { word: text.clone(), at: *at };
            for command in erase.into_iter().chain((!text.is_empty()).then(types)) {
                number += 1;
                nodes[0].on_request(&mut cx, RequestId { client: ClientId(0), number }, command);
                messages.extend(cx.take_effects().into_iter().filter_map(|effect| match effect {
                    Effect::Send { message, .. } => Some(message),
                    _ => None,
                }));
            }
        }
    });
    let edits = messages.iter().flat_map(|message| match message {
        Message::Edits(edits) => edits.iter().copied(),
        Message::Known(_) => [].iter().copied(),
    });
    let state = Message::Edits(edits.collect::<Vec<Edit>>().into());
    let received = timed(|| {
        for message in messages {
            nodes[1].on_message(&mut cx, NodeId(0), message);
            cx.take_effects();
        }
    });
    let merged = timed(|| nodes[2].on_message(&mut cx, NodeId(0), state));
    for (node, me) in nodes.iter().zip(1..) {
        if node.text().shown() != trace.end {
            return Err(format!("node {me} has another text than the recorded one"));
        }
    }
    Ok([typed, received, merged])
}

#[expect(clippy::disallowed_methods, reason = "it measures real time")]
fn timed(run: impl FnOnce()) -> Duration {
    let begun = Instant::now();
    run();
    begun.elapsed()
}
