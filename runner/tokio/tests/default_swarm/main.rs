//! Tests a tokio service under the default swarm.
//!
//! Every commit runs these tests, so the service uses no library, and calls `sim-tokio` by name.
#![cfg(all(target_os = "linux", target_env = "gnu"))]

mod counter;
mod service;

use sim_runner::Test;
use sim_tokio::io::{AsyncReadExt, AsyncWriteExt};

use self::service::{HOSTS, Service};

fn test(folder: &tempfile::TempDir) -> Test {
    Test::of::<Service>().regressions(folder.path())
}

#[test]
fn a_correct_service_passes_the_default_swarm() {
    test(&tempfile::tempdir().unwrap()).seeds(40).run();
}

/// The client gives up before the second execution, which therefore lies outside its request.
#[test]
fn the_default_test_shows_both_executions_of_a_retry_and_no_redirect() {
    let folder = tempfile::tempdir().unwrap();
    let error = test(&folder).set("config.repeats_retries=true").try_run().unwrap_err();
    let report = error.to_string();
    for write in ["journal at 0: 24 bytes", "journal at 24: 24 bytes"] {
        assert!(report.contains(write), "{write} in\n{report}");
    }
    assert!(!report.contains("redirect to"), "{report}");
}

#[test]
fn a_restart_of_the_forwarding_node_loses_no_later_request() {
    let scenario = "
protocol: service
nodes: [service, client, spare]
network: { latency: 1ms }
clients: { count: 2, think: 100ms, timeout: 1s, until: 3s }
faults: [{ crash: client, at: 4s, until: 5s }]
run: { for: 6s, seeds: 0..5 }
expect: { always: [fresh_reads, still_works] }";
    test(&tempfile::tempdir().unwrap()).scenario(scenario).run();
}

#[test]
fn a_connection_that_breaks_before_the_reply_causes_a_retry() {
    for node in HOSTS {
        for silently in [false, true] {
            let run = |repeats_retries: bool| {
                let scenario = format!(
                    "
protocol: service
nodes: [service, client]
config: {{ repeats_retries: {repeats_retries} }}
network: {{ latency: 1ms }}
disk: {{ fsync: 20ms }}
script: [{{ at: 1s, through: client, do: add 1 }}, {{ at: 4s, through: client, do: read }}]
clients: {{ timeout: 2s }}
faults: [{{ break_connections: {node}, at: 1010ms, silently: {silently} }}]
run: {{ for: 6s, seeds: 0..1 }}
expect: {{ always: [fresh_reads] }}"
                );
                test(&tempfile::tempdir().unwrap()).scenario(&scenario).try_run().map(drop)
            };
            run(false).unwrap();
            let report = run(true).unwrap_err().to_string();
            let how = if silently { "silently dropped" } else { "reset" };
            assert!(report.contains(&format!("connections of {node} are {how}")), "{report}");
        }
    }
}

#[test]
fn a_retry_does_not_get_a_reply_that_a_crash_has_cancelled() {
    let scenario = "
protocol: service
nodes: [service, client]
config: { is_embedded: true }
disk: { fsync: 100ms, lose_unsynced: 100% }
clients: { count: 1, timeout: 1s, retry: 200ms }
script:
  - { at: 1s, by: c1, do: add 1 }
  - { at: 2s, by: c1, do: add 2 }
  - { at: 4s, by: c1, do: read }
faults: [{ crash: client, at: 2050ms, until: 2100ms }]
run: { for: 6s, seeds: 0..5 }
expect: { always: [fresh_reads] }";
    test(&tempfile::tempdir().unwrap()).scenario(scenario).run();
}

#[test]
fn an_explanation_shows_both_executions_of_a_retry_with_their_lines() {
    let scenario = "
protocol: service
nodes: [service, client]
config: { repeats_retries: true }
network: { latency: 1ms }
script: [{ at: 100ms, through: client, do: add 1 }, { at: 3s, through: client, do: read }]
clients: { timeout: 2s }
faults: [{ cut: service -> client, at: 102500us, until: 750ms }]
run: { for: 5s, seeds: 0..1 }
expect: { always: [fresh_reads] }";
    let folder = tempfile::tempdir().unwrap();
    let report = test(&folder).scenario(scenario).try_run().unwrap_err().to_string();
    let position = |code| {
        let line = include_str!("counter.rs").lines().position(|line| line.contains(code));
        format!("counter.rs:{}", line.unwrap() + 1)
    };
    for code in [".write_all([id, amount, checksum", "journal.sync_data"] {
        assert_eq!(report.matches(&position(code)).count(), 2, "{code} in\n{report}");
    }
    assert!(report.contains(&position("let (id, amount) = (stream.read_u64()")), "{report}");
    // A packet without data only appears as the input of a step that does something else.
    let effects = report.lines().filter(|line| line.starts_with("    "));
    for noise in [" Fin ", " Ack ", "Sleep timer"] {
        assert!(!effects.clone().any(|line| line.contains(noise)), "{noise} in\n{report}");
    }
}

/// A server may be generic over these traits, and must still be able to send its futures to other threads.
#[test]
fn reads_and_writes_continue_where_a_full_pipe_stopped_them() {
    async fn produce(mut pipe: impl AsyncWriteExt + Unpin) -> std::io::Result<()> {
        pipe.write_u32(0x0102_0304).await?;
        pipe.write_f64_le(1.5).await?;
        pipe.write_all("abcdé and the rest".as_bytes()).await?;
        pipe.shutdown().await
    }
    async fn consume(mut pipe: impl AsyncReadExt + Unpin) -> std::io::Result<String> {
        let (mut start, mut text) = ([0; 4], format!("{:x} ", pipe.read_u32_le().await?));
        text += &pipe.read_f64_le().await?.to_string();
        let lengths = (pipe.read_exact(&mut start).await?, pipe.read_to_string(&mut text).await?);
        let end = pipe.read_u8().await.map_err(|error| error.kind());
        Ok(format!("{text} {start:?} {lengths:?} {end:?}"))
    }
    let (near, far) = sim_tokio::io::duplex(3);
    let both = async { sim_tokio::join!(produce(near), consume(far)) };
    let mut both: std::pin::Pin<Box<dyn Future<Output = _> + Send>> = Box::pin(both);
    let mut cx = std::task::Context::from_waker(std::task::Waker::noop());
    let ready = |_| match both.as_mut().poll(&mut cx) {
        std::task::Poll::Ready(results) => Some(results),
        std::task::Poll::Pending => None,
    };
    let (produced, consumed) = (0..100).find_map(ready).unwrap();
    produced.unwrap();
    let expected = "4030201 1.5é and the rest [97, 98, 99, 100] (4, 15) Err(UnexpectedEof)";
    assert_eq!(consumed.unwrap(), expected);
}
