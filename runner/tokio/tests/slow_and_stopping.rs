//! Tests the default swarm on services that wait for minutes, and on services that stop when a sync fails.
#![cfg(all(target_os = "linux", target_env = "gnu"))]

use std::time::Duration;

use serde::Deserialize;
use sim_core::files::FileOperation;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::StorageFormat;
use sim_runner::internal::{ScenarioSource, SweepSummary};
use sim_runner::prelude::*;
use sim_runner::{Catalogue, TestErrorKind};
use sim_tokio::Packet;
use sim_tokio::fs::File;
use sim_tokio::io::AsyncWriteExt;
use sim_tokio::task::spawn_local;
use sim_tokio::time::{interval, sleep};

/// Appends to a journal each second.
#[derive(Subject)]
#[subject(name = "journal", protocol = Process<Self>, messages = Packet, sometimes = [a_record_is_synced])]
#[subject(fault_model = FaultModel::CRASH_RECOVERY.cluster_sizes(&[1]))]
struct Journal;

fn a_record_is_synced(nodes: &RunningNodes<'_, Process<Journal>>) -> bool {
    nodes.iter().any(|(_, node)| *node.state())
}

#[derive(Clone, Default, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Config {
    panics: Panics,
}

#[derive(Clone, Copy, PartialEq, Eq, Default, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Panics {
    #[default]
    OnSyncError,
    /// The error is returned from `sim_tokio::run`, and unwrapped there.
    OnReturnedError,
    OnSyncErrorInTask,
    AfterSyncError,
    OnRotation,
}

async fn append_forever(node: Node<Journal>) -> std::io::Result<()> {
    let mut file = File::create("journal").await.expect("the file can be created");
    loop {
        file.write_all(b"record").await.expect("only a sync can fail");
        let synced = file.sync_data().await;
        if node.config().panics == Panics::AfterSyncError {
            sleep(Duration::from_millis(10)).await;
        }
        if node.config().panics == Panics::OnReturnedError && synced.is_err() {
            return synced;
        }
        synced.expect("the disk has failed");
        node.publish(true);
        sleep(Duration::from_secs(1)).await;
    }
}

impl Program for Journal {
    type Config = Config;
    type Message = Packet;
    type Request = Never;
    type Reply = Never;
    type Record = FileOperation;
    type State = bool;
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    async fn run(node: Node<Self>) {
        let panics = node.config().panics;
        let program = async {
            sim_tokio::spawn(async move {
                sleep(Duration::from_secs(120)).await;
                assert!(panics != Panics::OnRotation, "rotation is not implemented");
            });
            sim_tokio::spawn(async {
                let mut hours = interval(Duration::from_secs(3_600));
                loop {
                    hours.tick().await;
                }
            });
            match panics {
                Panics::OnSyncErrorInTask => spawn_local(append_forever(node.clone())).await?,
                _ => append_forever(node.clone()).await,
            }
        };
        sim_tokio::run(node.clone(), &["service"], program)
            .await
            .expect("the service has no error");
    }

    fn kind(packet: &Packet) -> MessageKindId {
        packet.kind()
    }
}

/// Returns the report of a test that must fail with a panic.
fn report_of_panic(panics: &str) -> String {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let test = Test::of::<Journal>().regressions(folder.path()).seeds(200);
    let error = test.set(&format!("config.panics={panics}")).try_run().expect_err("the test fails");
    assert_eq!(error.kind(), TestErrorKind::Violated("no_panic"), "{error}");
    error.to_string()
}

#[test]
fn the_main_future_may_panic_on_a_failed_sync() {
    for panics in ["on_sync_error", "on_returned_error"] {
        Test::of::<Journal>().set(&format!("config.panics={panics}")).seeds(100).run();
    }
}

#[test]
fn any_other_panic_after_a_failed_sync_fails_and_names_the_way_to_stop() {
    for panics in ["on_sync_error_in_task", "after_sync_error"] {
        let report = report_of_panic(panics);
        assert!(report.contains("`exit_with_error`"), "{report}");
    }
}

#[test]
fn a_timer_of_two_minutes_fires_in_a_long_run() {
    let report = report_of_panic("on_rotation");
    assert!(report.contains("rotation is not") && !report.contains("exit_with_error"), "{report}");
}

#[test]
fn a_pass_names_the_sleeps_that_never_ended() {
    let source = ScenarioSource::new("journal.yaml", "{ protocol: journal, swarm: all }");
    let scenario = Catalogue::empty().with::<Journal>().prepare(&source).unwrap();
    let unfired = |seeds: std::ops::Range<u64>| {
        let (mut summary, mut worker) =
            (SweepSummary::of(&scenario, seeds.clone(), 1), scenario.worker());
        seeds.for_each(|seed| summary.add(&worker.run(seed)));
        Vec::from_iter(summary.extent().unwrap().unfired_timers().map(String::from))
    };
    let [rotation, hourly] = ["from_secs(120)", "from_secs(3_600)"].map(|code| {
        let line =
            include_str!("slow_and_stopping.rs").lines().position(|line| line.contains(code));
        format!("slow_and_stopping.rs:{}", line.unwrap() + 1)
    });
    assert_eq!(unfired(0..9), [rotation, hourly.clone()]);
    assert_eq!(unfired(50..151), [hourly]);
}
