//! Programs written for tokio on the simulated network and disk: streams under faults, what the program sees of a
//! partition and a crash, back-pressure, tasks, time, files, and determinism.

mod recorded;

use std::fmt;
use std::future::Future;
use std::io::ErrorKind;
use std::pin::Pin;

use recorded::assert_recorded;
use sim_core::chance::Chance;
use sim_core::fault::{Fault, FaultKind};
use sim_core::files::Call;
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::{Medium, Never};
use sim_core::world::{Endpoint, World};
use sim_core::{Cluster, Duration, Seat, Setup, Simulation, Time};
use sim_tokio as tokio;
use sim_tokio::Packet;
use tokio::fs;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream, UdpSocket};
use tokio::time::{Instant, sleep, timeout};

type Running = Pin<Box<dyn Future<Output = ()>>>;
type Log = Vec<String>;

/// A program that a test writes as a closure.
struct Test;

#[derive(Clone, Copy)]
struct Act(fn(Node<Test>) -> Running);

impl fmt::Debug for Act {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Act")
    }
}

impl Program for Test {
    type Config = Act;
    type Message = Packet;
    type Request = Never;
    type Reply = Never;
    type Record = Call;
    type State = Log;
    const DISK: Medium<Call> = Medium::FILES;

    async fn run(node: Node<Self>) {
        let program = async { node.config().0(node.clone()).await };
        sim_tokio::run(node.clone(), &["server", "client"], program).await;
    }
}

type Run = Simulation<Process<Test>>;

const fn ms(length: u64) -> Duration {
    Duration::from_millis(length)
}

fn std_ms(length: u64) -> std::time::Duration {
    std::time::Duration::from_millis(length)
}

fn at(length: u64) -> Time {
    Time::ZERO + ms(length)
}

/// Two nodes whose messages take up to 5 ms, for so many milliseconds.
fn world(end: u64) -> World {
    let mut world = World::calm(2, at(end));
    world.network.link.latency = (ms(1)..=ms(5)).into();
    world
}

fn play(
    seed: u64,
    world: World,
    server: fn(Node<Test>) -> Running,
    client: fn(Node<Test>) -> Running,
) -> Run {
    let mut run =
        Simulation::new(Setup::new(seed, world, Cluster::new(vec![Act(server), Act(client)])));
    run.run();
    assert_eq!(run.violation(), None, "seed {seed}");
    run
}

/// The notes of a node.
fn log(run: &Run, seat: u32) -> Log {
    run.process(Seat(seat)).expect("it is up").state().clone()
}

fn note(node: &Node<Test>, what: impl fmt::Display) {
    let now = node.now().as_nanos() / 1_000_000;
    node.update(|log| log.push(format!("{now} {what}")));
}

fn idle(_: Node<Test>) -> Running {
    Box::pin(async {})
}

/// Byte `at` of the stream that the tests send.
fn pattern(at: usize) -> u8 {
    (at * at / 7 + at) as u8
}

const LENGTH: usize = 300_000;

/// Reads the pattern and notes whether it came whole.
fn reads_the_pattern(node: Node<Test>) -> Running {
    Box::pin(async move {
        let listener = TcpListener::bind("0.0.0.0:80").await.expect("it is free");
        loop {
            let (mut stream, _) = listener.accept().await.expect("it listens");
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

fn writes_the_pattern(node: Node<Test>) -> Running {
    Box::pin(async move {
        let mut stream = TcpStream::connect("server:80").await.expect("it listens");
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
        let mut world = world(600_000);
        world.network.link.loss = Chance::from_percent(5);
        world.network.link.duplicate = Chance::from_percent(5);
        world.network.link.reorder = Chance::from_percent(20);
        let groups = [0, 1].map(|seat| vec![Endpoint::Seat(Seat(seat))]).into();
        world.faults.push(Fault {
            at: at(100),
            until: Some(at(2_000)),
            kind: FaultKind::Partition { groups },
        });
        let run = play(seed, world, reads_the_pattern, writes_the_pattern);
        assert!(log(&run, 0)[0].ends_with("300000 end"), "{:?}", log(&run, 0));
        fingerprints.insert(run.fingerprint());
    }
    assert_eq!(fingerprints.len(), 20, "each seed has its own run");
    assert_recorded("stream", fingerprints);
}

#[test]
fn a_restarted_node_resets_the_streams_of_its_predecessor() {
    let mut world = world(60_000);
    let crash = FaultKind::Crash { seats: vec![Seat(0)], mid_step: false };
    world.faults.push(Fault { at: at(15), until: Some(at(500)), kind: crash });
    let run = play(3, world, reads_the_pattern, writes_the_pattern);
    let end = &log(&run, 1)[0];
    assert!(end.ends_with("connection reset"), "{end}");
    assert_recorded("stream/crash", [run.fingerprint()]);
}

#[test]
fn the_program_sees_what_tcp_would_show_it() {
    let server = |node: Node<Test>| -> Running {
        Box::pin(async move {
            let listener = TcpListener::bind("10.0.0.1:80").await.expect("it is free");
            let taken = TcpListener::bind("0.0.0.0:80").await.expect_err("the port is taken");
            assert_eq!(taken.kind(), ErrorKind::AddrInUse);
            let (mut stream, from) = listener.accept().await.expect("it listens");
            assert_eq!(from, stream.peer_addr().expect("it is connected"));
            // Half open: the client has ended, and still reads.
            let mut text = String::new();
            stream.read_to_string(&mut text).await.expect("it ends");
            stream.write_all(text.to_uppercase().as_bytes()).await.expect("it reads");
            note(&node, text);
        })
    };
    let client = |node: Node<Test>| -> Running {
        Box::pin(async move {
            let refused = TcpStream::connect("server:81").await.expect_err("nothing listens");
            assert_eq!(refused.kind(), ErrorKind::ConnectionRefused);
            let unknown = TcpStream::connect("sever:80").await.expect_err("there is no such host");
            assert_eq!(unknown.to_string(), "unknown host \"sever\": the nodes are server, client");
            let nowhere = TcpStream::connect("192.0.2.1:80").await.expect_err("it is no node");
            assert_eq!(nowhere.kind(), ErrorKind::HostUnreachable);
            let (mut reads, mut writes) =
                TcpStream::connect("server:80").await.expect("it listens").into_split();
            writes.write_all(b"hello").await.expect("it is open");
            drop(writes);
            let mut text = String::new();
            reads.read_to_string(&mut text).await.expect("it ends");
            note(&node, text);
        })
    };
    let run = play(1, world(60_000), server, client);
    assert!(log(&run, 0)[0].ends_with("hello") && log(&run, 1)[0].ends_with("HELLO"));
}

#[test]
fn a_reader_that_does_not_read_stops_the_writer() {
    let server = |node: Node<Test>| -> Running {
        Box::pin(async move {
            let listener = TcpListener::bind("0.0.0.0:80").await.expect("it is free");
            let (mut stream, _) = listener.accept().await.expect("it listens");
            sleep(std_ms(10_000)).await;
            let read = tokio::io::copy(&mut stream, &mut tokio::io::sink()).await;
            note(&node, read.expect("it ends"));
        })
    };
    let run = play(1, world(60_000), server, writes_the_pattern);
    let written: u64 =
        log(&run, 1)[0].split(' ').next().and_then(|at| at.parse().ok()).expect("a time");
    assert!(written >= 10_000, "it wrote all within {written} ms");
    assert!(log(&run, 0)[0].ends_with("300000"));
}

#[test]
fn a_node_talks_to_itself_without_the_network() {
    let server = |node: Node<Test>| -> Running {
        Box::pin(async move {
            let listener = TcpListener::bind("127.0.0.1:0").await.expect("it is free");
            let at = listener.local_addr().expect("it is bound");
            let echo = tokio::spawn(async move {
                let (stream, _) = listener.accept().await.expect("it listens");
                let (mut reads, mut writes) = tokio::io::split(stream);
                tokio::io::copy(&mut reads, &mut writes).await.expect("it ends")
            });
            let mut stream = TcpStream::connect(at).await.expect("it listens");
            stream.write_all(b"hello").await.expect("it is open");
            stream.shutdown().await.expect("it is open");
            let mut text = String::new();
            stream.read_to_string(&mut text).await.expect("it ends");
            note(&node, format!("{text} {}", echo.await.expect("it returns")));
        })
    };
    let run = play(1, world(1_000), server, idle);
    assert_eq!(log(&run, 0), ["0 hello 5"]);
}

#[test]
fn a_listener_of_the_loopback_address_hears_no_other_node() {
    let server = |_: Node<Test>| -> Running {
        Box::pin(async move {
            let inside = TcpListener::bind("127.0.0.1:80").await.expect("it is free");
            let outside = TcpListener::bind("10.0.0.1:80").await.expect("it is another address");
            drop(outside);
            inside.accept().await.expect("it listens");
        })
    };
    let client = |node: Node<Test>| -> Running {
        Box::pin(async move {
            sleep(std_ms(10)).await;
            let refused = TcpStream::connect("server:80").await.expect_err("nothing hears it");
            note(&node, refused.kind());
        })
    };
    let run = play(1, world(1_000), server, client);
    assert!(log(&run, 1)[0].ends_with("connection refused"), "{:?}", log(&run, 1));
}

/// TCP keeps no bounds, so a program that takes one read for one message is wrong.
#[test]
fn a_message_may_arrive_in_several_reads() {
    let server = |node: Node<Test>| -> Running {
        Box::pin(async move {
            let listener = TcpListener::bind("0.0.0.0:80").await.expect("it is free");
            let (mut stream, _) = listener.accept().await.expect("it listens");
            let mut bytes = [0; 100];
            for _ in 0..100 {
                let length = stream.read(&mut bytes).await.expect("it is open");
                stream.read_exact(&mut bytes[length..]).await.expect("it is open");
                stream.write_all(b"x").await.expect("it is open");
                note(&node, length);
            }
        })
    };
    let client = |_: Node<Test>| -> Running {
        Box::pin(async move {
            let mut stream = TcpStream::connect("server:80").await.expect("it listens");
            while stream.write_all(&[7; 100]).await.is_ok() {
                if stream.read_u8().await.is_err() {
                    return;
                }
            }
        })
    };
    let notes = log(&play(1, world(60_000), server, client), 0);
    let parts = notes.iter().filter(|note| !note.ends_with(" 100")).count();
    assert!((3..30).contains(&parts), "{parts} of 100 messages came in parts");
}

#[test]
fn datagrams_arrive_from_the_connected_peer_alone() {
    let server = |node: Node<Test>| -> Running {
        Box::pin(async move {
            let socket = UdpSocket::bind("0.0.0.0:53").await.expect("it is free");
            let mut bytes = [0; 3];
            let (length, from) = socket.recv_from(&mut bytes).await.expect("it is open");
            socket.send_to(&bytes[..length], from).await.expect("it is a node");
            note(&node, String::from_utf8_lossy(&bytes));
        })
    };
    let client = |node: Node<Test>| -> Running {
        Box::pin(async move {
            let socket = UdpSocket::bind("0.0.0.0:0").await.expect("there are ports");
            socket.connect("server:53").await.expect("it is a node");
            let me = socket.local_addr().expect("it is bound");
            let other = UdpSocket::bind("0.0.0.0:0").await.expect("there are ports");
            other.send_to(b"no", me).await.expect("it is this node");
            socket.send(b"hello").await.expect("it is connected");
            let mut bytes = [0; 9];
            let length = socket.recv(&mut bytes).await.expect("it is open");
            note(&node, String::from_utf8_lossy(&bytes[..length]));
        })
    };
    let run = play(1, world(1_000), server, client);
    assert!(log(&run, 1)[0].ends_with("hel"), "{:?}", log(&run, 1));
    assert_recorded("datagrams", [run.fingerprint()]);
}

#[test]
fn time_tasks_and_select_are_those_of_the_node() {
    let program = |node: Node<Test>| -> Running {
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
            assert_eq!(tasks.join_next().await.expect("a task").expect("it returned"), 10);
            endless.abort();
            assert!(tasks.join_next().await.expect("a task").expect_err("aborted").is_cancelled());
            assert_eq!(tasks.join_all().await, [20, 30]);
            // Two branches that are always ready: the seed decides, and each comes first at times.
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
        [1, 1, 2, 3, 4].map(|seed| log(&play(seed, world(1_000), program, idle), 0)).into();
    assert_eq!(lefts[0], lefts[1]);
    assert!(lefts.iter().any(|log| *log != lefts[0]), "the seed decides: {lefts:?}");
}

#[test]
fn a_crash_keeps_the_files_that_were_synced() {
    let program = |node: Node<Test>| -> Running {
        Box::pin(async move {
            if let Ok(text) = fs::read_to_string("data/kept").await {
                let names = fs::read_dir("data").await.expect("it is there").next_entry().await;
                assert_eq!(names.expect("it is there").expect("a file").file_name(), "kept");
                return note(
                    &node,
                    format!("{text} {}", fs::try_exists("data/lost").await.expect("a path")),
                );
            }
            fs::create_dir_all("data").await.expect("it can be made");
            let mut new = fs::File::create("data/new").await.expect("it can be made");
            new.write_all(b"hello").await.expect("it is open");
            new.sync_all().await.expect("the disk is well");
            fs::rename("data/new", "data/kept").await.expect("it exists");
            fs::File::open("data")
                .await
                .expect("a directory")
                .sync_all()
                .await
                .expect("the disk is well");
            fs::write("data/lost", "never synced").await.expect("it can be made");
            std::future::pending().await
        })
    };
    let mut world = world(1_000);
    world.disk.lose_unsynced = Chance::from_percent(100);
    let crash = FaultKind::Crash { seats: vec![Seat(0)], mid_step: false };
    world.faults.push(Fault { at: at(500), until: Some(at(600)), kind: crash });
    let run = play(1, world, program, idle);
    assert_eq!(log(&run, 0), ["600 hello false"]);
    assert_recorded("files/crash", [run.fingerprint()]);
}

/// Notes the contents of the file `a`, which the first process writes with `O_SYNC` and the second appends to without.
fn writes_with_o_sync(node: Node<Test>) -> Running {
    Box::pin(async move {
        let found = fs::read_to_string("a").await.unwrap_or_default();
        note(&node, &found);
        let flags = if found.is_empty() { libc::O_SYNC } else { 0 };
        let mut options = fs::OpenOptions::new();
        let file = options.append(true).create(true).custom_flags(flags).open("a").await;
        let mut file = file.expect("it can be made");
        file.write_all(b"x").await.expect("it is open");
        file.flush().await.expect("the disk is well");
        std::future::pending().await
    })
}

#[test]
fn o_sync_makes_a_write_durable_and_a_kill_loses_nothing() {
    let ext4 = |node: Node<Test>| -> Running {
        fs::set_sync_covers_names(true);
        writes_with_o_sync(node)
    };
    let found = |program: fn(Node<Test>) -> Running, kind: FaultKind| {
        let mut world = world(1_000);
        let fault = |start| Fault { at: at(start), until: Some(at(start + 1)), kind: kind.clone() };
        world.faults.extend([100, 200].map(fault));
        log(&play(1, world, program, idle), 0)
    };
    let crash = FaultKind::Crash { seats: vec![Seat(0)], mid_step: false };
    assert_eq!(found(ext4, crash.clone()), ["201 x"]);
    assert_eq!(found(writes_with_o_sync, crash), ["201 "], "the name was never synced");
    assert_eq!(found(writes_with_o_sync, FaultKind::kill(Seat(0))), ["201 xx"]);
}
