//! Conformance programs for `select!`, `join!` and `try_join!`.

use std::future::{pending, ready};
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::sleep;

use crate::OutputLog;

pub(crate) async fn every_form(notes: OutputLog) {
    let first = tokio::select! {
        number = ready(1) => number,
        _ = pending::<()>() => 2,
    };
    let second = tokio::select! {
        biased;
        Some(number) = ready(None::<u32>) => number,
        number = async { 7 }, if first == 1 => { number }
        else => 0,
    };
    tokio::select! {
        _ = sleep(Duration::from_millis(20)) => notes.add("late"),
        _ = sleep(Duration::from_millis(5)) => notes.add("early"),
    }
    let (third, fourth) = tokio::join!(ready(3), async { 4 });
    let failed = tokio::try_join!(async { Ok::<_, &str>(5) }, async { Err::<u32, _>("no") });
    notes.add(format!("{first} {second} {third} {fourth} {failed:?}"));
}

pub(crate) async fn conditional_compilation(notes: OutputLog) {
    let first = tokio::select! {
        biased;
        #[cfg(windows)]
        number = missing(), if unknown => number,
        #[cfg(windows)]
        () = missing() => { unknown }
        #[cfg(unix)]
        number = ready(1) => number,
        number = ready(2) => { number }
        #[cfg(windows)]
        number = missing() => number
    };
    let second = tokio::select! {
        #[cfg(windows)]
        number = missing() => { number },
        else => 3,
    };
    notes.add(format!("{first} {second}"));
}

pub(crate) async fn conditions_and_else(notes: OutputLog) {
    let (sender, mut receiver) = mpsc::channel(4);
    for number in 0..4 {
        sender.send(number).await.expect("the receiver is open");
    }
    drop(sender);
    let mut is_open = true;
    let mut sum = 0;
    while is_open {
        tokio::select! {
            Some(number) = receiver.recv() => sum += number,
            else => is_open = false,
        }
    }
    notes.add(sum);
}

/// Checks that `select!` does not consume a message from the branch that it did not choose.
pub(crate) async fn loses_nothing(notes: OutputLog) {
    let (left, mut lefts) = mpsc::unbounded_channel();
    let (right, mut rights) = mpsc::unbounded_channel();
    for number in 0..10 {
        left.send(number).expect("the receiver is open");
        right.send(number).expect("the receiver is open");
    }
    drop((left, right));
    let (mut from_left, mut from_right) = (Vec::new(), Vec::new());
    loop {
        tokio::select! {
            Some(number) = lefts.recv() => from_left.push(number),
            Some(number) = rights.recv() => from_right.push(number),
            else => break,
        }
    }
    notes.add(format!("{from_left:?} {from_right:?}"));
}
