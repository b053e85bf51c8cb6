//! Unit tests for the primary and the replicas.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::{TestNode, request};

use super::wire::{Commit, Message, Request, Timestamp, Value};
use super::{Config, Flaw, MvccNode};

const X: Key = Key(0);
const Y: Key = Key(1);

fn node(me: u32, flaw: Option<Flaw>) -> TestNode<MvccNode> {
    TestNode::new(me, 2, Config { flaw, ..Config::default() })
}

/// Returns the last reply to request `number` in `effects`.
fn reply_to(effects: &[String], number: u32) -> &str {
    let prefix = format!("=> c1#{number} ");
    effects.iter().rev().find_map(|effect| effect.strip_prefix(&prefix)).unwrap_or_default()
}

fn commit(start: u64, writes: &[(Key, Value)]) -> Request {
    Request::Commit { start: Timestamp(start), writes: writes.into() }
}

fn read(key: Key, at: u64) -> Request {
    Request::Read { key, at: Timestamp(at) }
}

fn push(at: u64, writes: &[(Key, Value)], horizon: u64) -> Message {
    let id = request(u32::try_from(at).expect("a small number"));
    let commit = Commit { at: Timestamp(at), start: Timestamp(at - 1), id, writes: writes.into() };
    Message::Push { commits: [commit].into(), horizon: Timestamp(horizon) }
}

#[test]
fn the_first_committer_wins_and_its_retry_succeeds() {
    let mut correct = node(0, None);
    assert_eq!(
        reply_to(&correct.deliver_request(1, commit(0, &[(X, Some(1))])), 1),
        "Committed(@1)"
    );
    let mut flawed = node(0, Some(Flaw::RetriedCommitConflicts));
    flawed.deliver_request(1, commit(0, &[(X, Some(1))]));
    assert_eq!(
        reply_to(&flawed.deliver_request(1, commit(0, &[(X, Some(1))])), 1),
        "Conflict(x since @0)"
    );
    assert_eq!(
        reply_to(&correct.deliver_request(1, commit(0, &[(X, Some(1))])), 1),
        "Committed(@1)"
    );
    correct.deliver_request(2, Request::Begin);
    assert_eq!(reply_to(&correct.deliver_request(3, commit(1, &[(X, None)])), 3), "Committed(@2)");
    assert_eq!(reply_to(&correct.deliver_request(4, commit(1, &[(X, Some(3))])), 4), "Expired");
}

#[test]
fn an_open_transaction_keeps_its_versions() {
    let mut primary = node(0, None);
    primary.deliver_request(1, commit(0, &[(X, Some(1))]));
    assert_eq!(reply_to(&primary.deliver_request(2, Request::Begin), 2), "Begun(@1)");
    let other = RequestId { client: ClientId(1), number: 1 };
    primary.call_handler(|node, cx| {
        let MvccNode::Primary(node) = node else { return };
        node.on_commit(cx, other, Timestamp(1), [(X, None)].into());
    });
    assert_eq!(reply_to(&primary.deliver_request(3, read(X, 1)), 3), "Found(x @1: 1)");
    assert!(primary.versions().has_garbage());
    primary.deliver_request(4, Request::Abort);
    assert!(!primary.versions().has_garbage());
    assert_eq!(reply_to(&primary.deliver_request(5, read(X, 1)), 5), "Expired");
    assert_eq!(reply_to(&primary.deliver_request(6, read(X, 2)), 6), "Found(x @2: absent)");
}

#[test]
fn a_delayed_abort_or_commit_does_not_end_the_next_transaction() {
    for end in [Request::Abort, commit(0, &[(X, Some(1))])] {
        let open_after = |number| {
            let mut node = node(0, None);
            node.deliver_request(3, Request::Begin);
            node.deliver_request(number, end.clone());
            let MvccNode::Primary(primary) = &*node else { panic!("node 0 is the primary") };
            primary.open().count()
        };
        assert_eq!((open_after(2), open_after(4)), (1, 0), "{end:?}");
    }
}

#[test]
fn a_replica_waits_until_it_has_reached_the_time_of_a_read() {
    let mut replica = node(1, None);
    assert_eq!(replica.deliver_request(1, read(Y, 1)), ["reached read_waited"]);
    let effects = replica.deliver_message(0, push(1, &[(X, Some(1)), (Y, Some(2))], 0));
    assert_eq!(reply_to(&effects, 1), "Found(y @1: 2)");
    assert!(
        replica.deliver_message(0, push(3, &[(X, None)], 0)).is_empty(),
        "it lacks the second commit"
    );
    let mut flawed = node(1, Some(Flaw::CommitAppliedNonAtomically));
    flawed.deliver_message(0, push(1, &[(X, Some(1)), (Y, Some(2))], 0));
    assert_eq!(reply_to(&flawed.deliver_request(1, read(Y, 1)), 1), "Found(y @1: absent)");
}

#[test]
fn the_version_that_the_horizon_sees_is_not_collected() {
    let read_after = |flaw| {
        let mut replica = node(1, flaw);
        replica.deliver_message(0, push(1, &[(X, Some(1))], 0));
        replica.deliver_message(0, push(2, &[(Y, Some(2))], 0));
        replica.deliver_message(0, push(3, &[(X, Some(3))], 2));
        reply_to(&replica.deliver_request(9, read(X, 2)), 9).to_owned()
    };
    assert_eq!(read_after(None), "Found(x @2: 1)");
    assert_eq!(read_after(Some(Flaw::GcDropsVisibleVersions)), "Found(x @2: absent)");
}
