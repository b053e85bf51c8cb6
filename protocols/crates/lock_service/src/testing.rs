//! Tests for the lock table and the store.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::{TestNode, request};

use super::table::{Command, LockTable, LockTableChange};
use super::wire::{FencingToken, Record, Reply, Request};
use super::{Config, Flaw, LockServiceNode};

const X: Key = Key(0);
const Y: Key = Key(1);

const fn held(token: u64, times: u32) -> Option<Reply> {
    Some(Reply::Held { token: FencingToken(token), times })
}

/// Applies a change and returns the resulting reply to the given request.
fn after(
    table: &mut LockTable,
    flaw: Option<Flaw>,
    (client, number): (u32, u32),
    change: LockTableChange,
) -> Option<Reply> {
    let id = RequestId { client: ClientId(client), number };
    table.apply(&Command { id, change, flaw });
    table.answer_to(id)
}

const fn acquire(key: Key) -> LockTableChange {
    LockTableChange::Acquire { key, within: None }
}

#[test]
fn a_lock_is_released_as_often_as_it_was_acquired() {
    let mut table = LockTable::default();
    let mut apply = |id, change| after(&mut table, None, id, change);
    assert_eq!(apply((1, 1), acquire(X)), held(1, 1));
    assert_eq!(apply((1, 1), acquire(X)), held(1, 1), "a retry");
    assert_eq!(apply((1, 2), acquire(X)), held(1, 2));
    assert_eq!(apply((2, 1), acquire(X)), None);
    assert_eq!(apply((2, 2), LockTableChange::Release(X)), Some(Reply::NotHeld));
    assert_eq!(apply((3, 1), acquire(X)), None);
    assert_eq!(apply((1, 3), LockTableChange::Release(X)), held(1, 1));
    assert_eq!(apply((1, 4), LockTableChange::Release(X)), Some(Reply::Released));
    assert_eq!(apply((3, 1), acquire(X)), held(2, 1), "the second client stopped waiting");
    let mut flawed = LockTable::default();
    let flaw = Some(Flaw::RetryNotDeduplicated);
    after(&mut flawed, flaw, (1, 1), acquire(X));
    assert_eq!(after(&mut flawed, flaw, (1, 1), acquire(X)), held(1, 2));
}

#[test]
fn deadlocks_are_refused_and_waits_time_out() {
    let mut table = LockTable::default();
    let mut apply = |id, change| after(&mut table, None, id, change);
    apply((1, 1), acquire(X));
    apply((2, 1), acquire(Y));
    assert_eq!(apply((1, 2), acquire(Y)), None);
    assert_eq!(apply((2, 2), acquire(X)), Some(Reply::Deadlock));
    assert_eq!(apply((1, 2), LockTableChange::GiveUp), Some(Reply::TimedOut));
    assert_eq!(apply((2, 3), acquire(X)), None, "the first one does not wait any more");
}

#[test]
fn an_expiry_frees_locks_unless_the_lease_was_renewed() {
    let mut table = LockTable::default();
    let mut apply = |id, change| after(&mut table, None, id, change);
    apply((1, 1), acquire(X));
    apply((1, 2), acquire(X));
    apply((2, 1), acquire(X));
    apply((1, 1), LockTableChange::Expire);
    assert_eq!(apply((2, 1), acquire(X)), None);
    assert_eq!(apply((1, 2), LockTableChange::Expire), Some(Reply::NotHeld));
    assert_eq!(apply((2, 1), acquire(X)), held(2, 1));
}

#[test]
fn the_store_rejects_a_token_older_than_one_it_has_seen() {
    let write = |token| Request::Write { key: X, token: FencingToken(token) };
    let mut store = TestNode::<LockServiceNode>::new(0, 4, Config::default());
    assert_eq!(store.deliver_request(1, write(0)), ["=> c1#1 not held"]);
    let written = ["write Written(x by c1#2, #2)", "flush", "=> c1#2 written"];
    assert_eq!(store.deliver_request(2, write(2)), written);
    assert_eq!(store.deliver_request(2, write(2)), ["=> c1#2 written"], "a retry");
    assert_eq!(store.deliver_request(3, write(1)), ["reached fenced", "=> c1#3 fenced"]);
    let mut restarted = TestNode::<LockServiceNode>::new(0, 4, Config::default());
    restarted.restart_from([Record::Written { key: X, token: FencingToken(2), id: request(2) }]);
    assert_eq!(restarted.deliver_request(3, write(1)), ["reached fenced", "=> c1#3 fenced"]);
}

#[test]
fn a_single_manager_grants_a_lock_once_it_is_the_leader() {
    let mut node = TestNode::<LockServiceNode>::new(1, 2, Config::default());
    let redirected = node.deliver_request(1, Request::Release { key: X });
    assert_eq!(redirected, ["=> c1#1 ask another"]);
    node.fire_timer(super::Timer::Raft(sim_raft::Timer::Election));
    let within = Some(Duration::from_millis(500));
    let granted = node.deliver_request(1, Request::Acquire { key: X, within });
    assert_eq!(granted[..2], ["timer Lease(c1) in 1s", "timer Limit(c1#1) in 500ms"]);
    assert_eq!(granted.last().expect("the node replies"), "=> c1#1 #1 held 1");
}
