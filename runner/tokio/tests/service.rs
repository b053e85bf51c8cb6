//! Tests tokio programs on the simulated network and disk: streams under faults, back-pressure, tasks, time, files and
//! determinism.

mod fingerprints;

use std::fmt;
use std::future::Future;
use std::io::ErrorKind;
use std::pin::Pin;

use fingerprints::print_fingerprints;
use sim_core::chance::Probability;
use sim_core::files::FileOperation;
use sim_core::internal::fault::{Fault, FaultKind};
use sim_core::internal::plan::{Endpoint, Plan};
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::{Cluster, Never, StorageFormat};
use sim_core::{Duration, MachineId, Time};
use sim_tokio as tokio;
use sim_tokio::Packet;
use tokio::fs;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream, UdpSocket};
use tokio::time::{Instant, sleep, timeout};

type BoxedFuture = Pin<Box<dyn Future<Output = ()>>>;
type Log = Vec<String>;

/// A program that runs an arbitrary function. Each test supplies the function as the node's configuration.
struct TestProgram;

/// The async function that a test runs on a node.
#[derive(Clone, Copy)]
struct NodeFn(fn(Node<TestProgram>) -> BoxedFuture);

impl fmt::Debug for NodeFn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("NodeFn")
    }
}

impl Program for TestProgram {
    type Config = NodeFn;
    type Message = Packet;
    type Request = Never;
    type Reply = Never;
    type Record = FileOperation;
    type State = Log;
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    async fn run(node: Node<Self>) {
        let program = async { node.config().0(node.clone()).await };
        sim_tokio::run(node.clone(), &["server", "client"], program).await;
    }
}

type Run = Simulation<Process<TestProgram>>;

const fn ms(length: u64) -> Duration {
    Duration::from_millis(length)
}

fn std_ms(length: u64) -> std::time::Duration {
    std::time::Duration::from_millis(length)
}

fn at(length: u64) -> Time {
    Time::ZERO + ms(length)
}

/// Returns an environment with two nodes and up to 5 ms of network latency. The run ends after `end` milliseconds.
fn plan(end: u64) -> Plan {
    let mut plan = Plan::calm(2, at(end));
    plan.network.link.latency = (ms(1)..=ms(5)).into();
    plan
}

fn simulate(
    seed: u64,
    plan: Plan,
    server: fn(Node<TestProgram>) -> BoxedFuture,
    client: fn(Node<TestProgram>) -> BoxedFuture,
) -> Run {
    let mut run = Simulation::new(SimulationSetup::new(
        seed,
        plan,
        Cluster::new(vec![NodeFn(server), NodeFn(client)]),
    ));
    run.run();
    assert_eq!(run.violation(), None, "seed {seed}");
    run
}

/// Returns the lines that a node has logged.
fn log(run: &Run, machine: u32) -> Log {
    run.process(MachineId(machine)).expect("the node is running").state().clone()
}

fn note(node: &Node<TestProgram>, what: impl fmt::Display) {
    let now = node.now().as_nanos() / 1_000_000;
    node.update(|log| log.push(format!("{now} {what}")));
}

fn idle(_: Node<TestProgram>) -> BoxedFuture {
    Box::pin(async {})
}

/// Returns the byte at offset `at` of the test data.
fn pattern(at: usize) -> u8 {
    (at * at / 7 + at) as u8
}

const LENGTH: usize = 300_000;

/// Runs a server that reads the test data from each connection, verifies it, and logs how many bytes arrived.
fn reads_the_pattern(node: Node<TestProgram>) -> BoxedFuture {
    Box::pin(async move {
        let listener = TcpListener::bind("0.0.0.0:80").await.expect("the port is free");
        loop {
            let (mut stream, _) = listener.accept().await.expect("the server is listening");
            let (mut read, mut bytes) = (0, [0; 5_000]);
            let end = loop {
                match stream.read(&mut bytes).await {
                    Ok(0) => break "end".to_owned(),
                    Ok(length) => {
                        assert!((0..length).all(|place| bytes[place] == pattern(read + place)));
                        read += length;
                    }
                    Err(error) => break error.kind().to_string(),
                }
            };
            note(&node, format!("{read} {end}"));
        }
    })
}

fn writes_the_pattern(node: Node<TestProgram>) -> BoxedFuture {
    Box::pin(async move {
        let mut stream = TcpStream::connect("server:80").await.expect("the server is listening");
        let (mut at, mut size) = (0, 1);
        while at < LENGTH {
            size = size * 7 % 40_009;
            let bytes: Vec<u8> = (at..(at + size).min(LENGTH)).map(pattern).collect();
            if let Err(error) = stream.write_all(&bytes).await {
                return note(&node, error.kind());
            }
            at += bytes.len();
        }
        drop(stream);
        note(&node, "written");
    })
}

#[test]
fn a_stream_keeps_every_byte_in_order_under_loss_and_partitions() {
    let mut fingerprints = std::collections::BTreeSet::new();
    for seed in 0..20 {
        let mut plan = plan(600_000);
        plan.network.link.loss = Probability::from_percent(5);
        plan.network.link.duplicate = Probability::from_percent(5);
        plan.network.link.reorder = Probability::from_percent(20);
        let groups = [0, 1].map(|machine| vec![Endpoint::Machine(MachineId(machine))]).into();
        plan.faults.push(Fault::new(at(100), Some(at(2_000)), FaultKind::Partition { groups }));
        let run = simulate(seed, plan, reads_the_pattern, writes_the_pattern);
        assert!(log(&run, 0)[0].ends_with("300000 end"), "{:?}", log(&run, 0));
        fingerprints.insert(run.fingerprint());
    }
    assert_eq!(fingerprints.len(), 20, "each seed has its own run");
    print_fingerprints("stream", fingerprints);
}

#[test]
fn a_restarted_node_resets_the_streams_of_its_predecessor() {
    let mut plan = plan(60_000);
    let crash = FaultKind::Crash { machines: vec![MachineId(0)], mid_step: false };
    plan.faults.push(Fault::new(at(15), Some(at(500)), crash));
    let run = simulate(3, plan, reads_the_pattern, writes_the_pattern);
    let end = &log(&run, 1)[0];
    assert!(end.ends_with("connection reset"), "{end}");
    print_fingerprints("stream/crash", [run.fingerprint()]);
}

#[test]
fn the_program_sees_what_tcp_would_show_it() {
    let server = |node: Node<TestProgram>| -> BoxedFuture {
        Box::pin(async move {
            let listener = TcpListener::bind("10.0.0.1:80").await.expect("the port is free");
            let taken = TcpListener::bind("0.0.0.0:80").await.expect_err("the port is taken");
            assert_eq!(taken.kind(), ErrorKind::AddrInUse);
            let (mut stream, from) = listener.accept().await.expect("the server is listening");
            assert_eq!(from, stream.peer_addr().expect("the socket is connected"));
            // The connection is half-closed: the client has finished writing, but can still read.
            let mut text = String::new();
            stream.read_to_string(&mut text).await.expect("the stream ends cleanly");
            stream
                .write_all(text.to_uppercase().as_bytes())
                .await
                .expect("the client is still reading");
            note(&node, text);
        })
    };
    let client = |node: Node<TestProgram>| -> BoxedFuture {
        Box::pin(async move {
            let refused = TcpStream::connect("server:81").await.expect_err("nothing listens");
            assert_eq!(refused.kind(), ErrorKind::ConnectionRefused);
            let unknown = TcpStream::connect("sever:80").await.expect_err("there is no such host");
            assert_eq!(unknown.to_string(), "unknown host \"sever\": the nodes are server, client");
            let nowhere =
                TcpStream::connect("192.0.2.1:80").await.expect_err("no node has this address");
            assert_eq!(nowhere.kind(), ErrorKind::HostUnreachable);
            let (mut reads, mut writes) = TcpStream::connect("server:80")
                .await
                .expect("the server is listening")
                .into_split();
            writes.write_all(b"hello").await.expect("the handle is open");
            drop(writes);
            let mut text = String::new();
            reads.read_to_string(&mut text).await.expect("the stream ends cleanly");
            note(&node, text);
        })
    };
    let run = simulate(1, plan(60_000), server, client);
    assert!(log(&run, 0)[0].ends_with("hello") && log(&run, 1)[0].ends_with("HELLO"));
}

#[test]
fn a_reader_that_does_not_read_stops_the_writer() {
    let server = |node: Node<TestProgram>| -> BoxedFuture {
        Box::pin(async move {
            let listener = TcpListener::bind("0.0.0.0:80").await.expect("the port is free");
            let (mut stream, _) = listener.accept().await.expect("the server is listening");
            sleep(std_ms(10_000)).await;
            let read = tokio::io::copy(&mut stream, &mut tokio::io::sink()).await;
            note(&node, read.expect("the stream ends cleanly"));
        })
    };
    let run = simulate(1, plan(60_000), server, writes_the_pattern);
    let written: u64 =
        log(&run, 1)[0].split(' ').next().and_then(|at| at.parse().ok()).expect("a time");
    assert!(written >= 10_000, "it wrote all within {written} ms");
    assert!(log(&run, 0)[0].ends_with("300000"));
}

#[test]
fn a_node_talks_to_itself_without_the_network() {
    let server = |node: Node<TestProgram>| -> BoxedFuture {
        Box::pin(async move {
            let listener = TcpListener::bind("127.0.0.1:0").await.expect("the port is free");
            let at = listener.local_addr().expect("the socket is bound");
            let echo = tokio::spawn(async move {
                let (stream, _) = listener.accept().await.expect("the server is listening");
                let (mut reads, mut writes) = tokio::io::split(stream);
                tokio::io::copy(&mut reads, &mut writes).await.expect("the stream ends cleanly")
            });
            let mut stream = TcpStream::connect(at).await.expect("the server is listening");
            stream.write_all(b"hello").await.expect("the handle is open");
            stream.shutdown().await.expect("the handle is open");
            let mut text = String::new();
            stream.read_to_string(&mut text).await.expect("the stream ends cleanly");
            note(&node, format!("{text} {}", echo.await.expect("the task completes")));
        })
    };
    let run = simulate(1, plan(1_000), server, idle);
    assert_eq!(log(&run, 0), ["0 hello 5"]);
}

#[test]
fn a_loopback_listener_refuses_other_nodes() {
    let server = |_: Node<TestProgram>| -> BoxedFuture {
        Box::pin(async move {
            let inside = TcpListener::bind("127.0.0.1:80").await.expect("the port is free");
            let outside =
                TcpListener::bind("10.0.0.1:80").await.expect("the two addresses do not overlap");
            drop(outside);
            inside.accept().await.expect("the server is listening");
        })
    };
    let client = |node: Node<TestProgram>| -> BoxedFuture {
        Box::pin(async move {
            sleep(std_ms(10)).await;
            let refused = TcpStream::connect("server:80")
                .await
                .expect_err("the listener only accepts local connections");
            note(&node, refused.kind());
        })
    };
    let run = simulate(1, plan(1_000), server, client);
    assert!(log(&run, 1)[0].ends_with("connection refused"), "{:?}", log(&run, 1));
}

/// TCP does not preserve message boundaries, so a program must not assume one read per message.
#[test]
fn a_message_may_arrive_in_several_reads() {
    let server = |node: Node<TestProgram>| -> BoxedFuture {
        Box::pin(async move {
            let listener = TcpListener::bind("0.0.0.0:80").await.expect("the port is free");
            let (mut stream, _) = listener.accept().await.expect("the server is listening");
            let mut bytes = [0; 100];
            for _ in 0..100 {
                let length = stream.read(&mut bytes).await.expect("the handle is open");
                stream.read_exact(&mut bytes[length..]).await.expect("the handle is open");
                stream.write_all(b"x").await.expect("the handle is open");
                note(&node, length);
            }
        })
    };
    let client = |_: Node<TestProgram>| -> BoxedFuture {
        Box::pin(async move {
            let mut stream =
                TcpStream::connect("server:80").await.expect("the server is listening");
            while stream.write_all(&[7; 100]).await.is_ok() {
                if stream.read_u8().await.is_err() {
                    return;
                }
            }
        })
    };
    let notes = log(&simulate(1, plan(60_000), server, client), 0);
    let parts = notes.iter().filter(|note| !note.ends_with(" 100")).count();
    assert!((3..30).contains(&parts), "{parts} of 100 messages came in parts");
}

#[test]
fn datagrams_arrive_from_the_connected_peer_alone() {
    let server = |node: Node<TestProgram>| -> BoxedFuture {
        Box::pin(async move {
            let socket = UdpSocket::bind("0.0.0.0:53").await.expect("the port is free");
            let mut bytes = [0; 3];
            let (length, from) = socket.recv_from(&mut bytes).await.expect("the handle is open");
            socket.send_to(&bytes[..length], from).await.expect("the address belongs to a node");
            note(&node, String::from_utf8_lossy(&bytes));
        })
    };
    let client = |node: Node<TestProgram>| -> BoxedFuture {
        Box::pin(async move {
            let socket = UdpSocket::bind("0.0.0.0:0").await.expect("a port is free");
            socket.connect("server:53").await.expect("the address belongs to a node");
            let me = socket.local_addr().expect("the socket is bound");
            let other = UdpSocket::bind("0.0.0.0:0").await.expect("a port is free");
            other.send_to(b"no", me).await.expect("the address is local");
            socket.send(b"hello").await.expect("the socket is connected");
            let mut bytes = [0; 9];
            let length = socket.recv(&mut bytes).await.expect("the handle is open");
            note(&node, String::from_utf8_lossy(&bytes[..length]));
        })
    };
    let run = simulate(1, plan(1_000), server, client);
    assert!(log(&run, 1)[0].ends_with("hel"), "{:?}", log(&run, 1));
    print_fingerprints("datagrams", [run.fingerprint()]);
}

#[test]
fn time_tasks_and_select_are_simulated() {
    let program = |node: Node<TestProgram>| -> BoxedFuture {
        Box::pin(async move {
            let start = Instant::now();
            assert!(timeout(std_ms(20), std::future::pending::<()>()).await.is_err());
            assert_eq!(start.elapsed(), std_ms(20));
            let mut beats = tokio::time::interval(std_ms(10));
            for _ in 0..3 {
                beats.tick().await;
            }
            assert_eq!(start.elapsed(), std_ms(40), "the first tick comes at once");
            let mut tasks = tokio::task::JoinSet::new();
            for length in [30, 10, 20] {
                tasks.spawn(async move {
                    sleep(std_ms(length)).await;
                    length
                });
            }
            let endless = tasks.spawn(std::future::pending());
            assert_eq!(
                tasks.join_next().await.expect("the set is not empty").expect("the task completes"),
                10
            );
            endless.abort();
            assert!(
                tasks
                    .join_next()
                    .await
                    .expect("the set is not empty")
                    .expect_err("aborted")
                    .is_cancelled()
            );
            assert_eq!(tasks.join_all().await, [20, 30]);
            // Both branches are always ready, so `select!` should choose between them at random and pick each about
            // half of the time.
            let (mut left, mut right) = (0, 0);
            for _ in 0..100 {
                tokio::select! {
                    () = async {} => left += 1,
                    () = async {} => right += 1,
                }
                tokio::task::yield_now().await;
            }
            assert!(left > 20 && right > 20, "{left} {right}");
            note(&node, left);
        })
    };
    let lefts: Vec<Log> =
        [1, 1, 2, 3, 4].map(|seed| log(&simulate(seed, plan(1_000), program, idle), 0)).into();
    assert_eq!(lefts[0], lefts[1]);
    assert!(lefts.iter().any(|log| *log != lefts[0]), "the seed decides: {lefts:?}");
}

#[test]
fn a_crash_keeps_the_files_that_were_synced() {
    let program = |node: Node<TestProgram>| -> BoxedFuture {
        Box::pin(async move {
            if let Ok(text) = fs::read_to_string("data/kept").await {
                let names = fs::read_dir("data").await.expect("the path exists").next_entry().await;
                assert_eq!(names.expect("the path exists").expect("a file").file_name(), "kept");
                return note(
                    &node,
                    format!("{text} {}", fs::try_exists("data/lost").await.expect("a path")),
                );
            }
            fs::create_dir_all("data").await.expect("the path can be created");
            let mut new = fs::File::create("data/new").await.expect("the path can be created");
            new.write_all(b"hello").await.expect("the handle is open");
            new.sync_all().await.expect("the disk does not fail");
            fs::rename("data/new", "data/kept").await.expect("the path exists");
            fs::File::open("data")
                .await
                .expect("a directory")
                .sync_all()
                .await
                .expect("the disk does not fail");
            fs::write("data/lost", "never synced").await.expect("the path can be created");
            std::future::pending().await
        })
    };
    let mut plan = plan(1_000);
    plan.disk.lose_unsynced = Probability::from_percent(100);
    let crash = FaultKind::Crash { machines: vec![MachineId(0)], mid_step: false };
    plan.faults.push(Fault::new(at(500), Some(at(600)), crash));
    let run = simulate(1, plan, program, idle);
    assert_eq!(log(&run, 0), ["600 hello false"]);
    print_fingerprints("files/crash", [run.fingerprint()]);
}

/// Logs the contents of the file `a`, and then appends a byte. The file is opened with `O_SYNC` only if it was empty.
fn writes_with_o_sync(node: Node<TestProgram>) -> BoxedFuture {
    Box::pin(async move {
        let found = fs::read_to_string("a").await.unwrap_or_default();
        note(&node, &found);
        let flags = if found.is_empty() { libc::O_SYNC } else { 0 };
        let mut options = fs::OpenOptions::new();
        let file = options.append(true).create(true).custom_flags(flags).open("a").await;
        let mut file = file.expect("the path can be created");
        file.write_all(b"x").await.expect("the handle is open");
        file.flush().await.expect("the disk does not fail");
        std::future::pending().await
    })
}

#[test]
fn o_sync_makes_a_write_durable_and_a_kill_loses_nothing() {
    let ext4 = |node: Node<TestProgram>| -> BoxedFuture {
        fs::set_sync_covers_names(true);
        writes_with_o_sync(node)
    };
    let found = |program: fn(Node<TestProgram>) -> BoxedFuture, kind: FaultKind| {
        let mut plan = plan(1_000);
        let fault = |start| Fault::new(at(start), Some(at(start + 1)), kind.clone());
        plan.faults.extend([100, 200].map(fault));
        log(&simulate(1, plan, program, idle), 0)
    };
    let crash = FaultKind::Crash { machines: vec![MachineId(0)], mid_step: false };
    assert_eq!(found(ext4, crash.clone()), ["201 x"]);
    assert_eq!(found(writes_with_o_sync, crash), ["201 "], "the name was never synced");
    assert_eq!(
        found(writes_with_o_sync, FaultKind::Kill { machines: vec![MachineId(0)] }),
        ["201 xx"]
    );
}
