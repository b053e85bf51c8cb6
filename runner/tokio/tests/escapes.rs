//! Tests that each kind of call that would bypass the simulation is refused before it has any effect.

#![cfg(all(target_os = "linux", target_env = "gnu"))]
#![expect(clippy::disallowed_methods, reason = "the simulation must detect them")]

use std::io::{ErrorKind, Write as _};
use std::net::{TcpListener, TcpStream, UdpSocket};
use std::time::Duration;
use std::{fs, process, thread};

use sim_tokio::hosts::{Builder, Result};
use sim_tokio::{escape, runtime, sync};

fn run<T>(call: impl FnOnce() -> T + 'static) -> Result {
    let mut sim = Builder::new().build();
    sim.client("node", async {
        escape::set_strict(true);
        drop(call());
        Ok(())
    });
    sim.run()
}

#[track_caller]
fn assert_refused<T>(expected: &str, call: impl FnOnce() -> T + 'static) {
    let error = run(call).expect_err("the call is refused").to_string();
    assert!(error.contains(expected) && error.contains("Linux executable"), "{error}");
}

#[test]
fn real_files_can_be_read_but_not_changed() {
    let temporary = tempfile::tempdir().unwrap();
    let [folder, old, new] =
        ["", "old", "new"].map(|name| &*Box::leak(temporary.path().join(name).into_boxed_path()));
    fs::write(old, "contents").unwrap();
    let mut open = fs::File::options().write(true).open(old).unwrap();
    assert_refused("`write`", move || open.write_all(b"x"));
    assert_refused("`open64`", move || fs::write(old, "x").unwrap());
    assert_refused("`mkdir`", move || fs::create_dir(new));
    assert_refused("`rename`", move || fs::rename(old, new));
    assert_refused("`linkat`", move || fs::hard_link(old, new));
    assert_refused("`unlink`", move || fs::remove_file(old));
    assert_refused("`unlinkat`", move || fs::remove_dir_all(folder));
    assert_refused("real disk", move || tempfile::tempfile_in(folder)?.write_all(b"x"));
    assert_refused("new/../old", move || {
        escape::allow_path(new);
        fs::write(new.join("../old"), "x")
    });
    run(move || assert_eq!(fs::read(old).unwrap(), b"contents")).unwrap();
    assert_eq!(fs::read_dir(folder).unwrap().count(), 1);
}

#[test]
fn real_sockets_are_refused_with_their_address() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    assert_refused(&format!("`connect` for {address}"), move || TcpStream::connect(address));
    assert_refused("opens a real port", move || TcpListener::bind(address));
    listener.set_nonblocking(true).unwrap();
    assert_eq!(listener.accept().unwrap_err().kind(), ErrorKind::WouldBlock);
    let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
    assert_refused("`sendto` for 127.0.0.1:", move || socket.send_to(b"x", socket.local_addr()?));
}

#[test]
fn threads_and_processes_are_refused() {
    assert_refused("starts a thread", || thread::spawn(|| ()));
    assert_refused("for \"true\"", || process::Command::new("true").status());
    assert_refused("for \"true\"", || sim_tokio::process::Command::new("true").spawn());
}

#[test]
fn a_blocking_call_is_refused_only_if_it_has_to_wait() {
    const DAY: Duration = Duration::from_secs(86_400);
    assert_refused("nanosleep`", || thread::sleep(DAY));
    assert_refused("`futex`", || std::sync::mpsc::channel::<()>().1.recv_timeout(DAY));
    assert_refused("`blocking_recv`", || sync::mpsc::channel::<()>(1).1.blocking_recv());
    assert_refused("`block_on`", || {
        runtime::Handle::current().block_on(sim_tokio::time::sleep(DAY))
    });
    run(|| assert_eq!(*sync::Mutex::new(7).blocking_lock(), 7)).unwrap();
    run(|| assert_eq!(runtime::Handle::current().block_on(async { 7 }), 7)).unwrap();
}

#[test]
fn a_node_has_four_processors() {
    run(|| assert_eq!(thread::available_parallelism().unwrap().get(), 4)).unwrap();
}

#[test]
fn looking_for_simulated_files_on_the_real_disk_is_never_a_pass() {
    let after_saving = |is_strict, call: fn() -> bool| {
        let mut sim = Builder::new().build();
        sim.client("node", async move {
            escape::set_strict(is_strict);
            sim_tokio::fs::write("values", "7").await?;
            call();
            Ok(())
        });
        sim.run()
    };
    type Call = fn() -> bool;
    let calls: [(&str, Call); 4] = [
        ("`statx` for \"values\"", || std::path::Path::new("values").exists()),
        ("`open64` for \"values\"", || fs::read("values").is_ok()),
        ("`opendir` for \".\"", || fs::read_dir(".").is_ok()),
        ("`open64` for \".\"", || fs::File::open(".").is_ok()),
    ];
    for is_strict in [true, false] {
        for (expected, call) in calls {
            let error = after_saving(is_strict, call).unwrap_err().to_string();
            assert!(error.contains("simulated files") && error.contains(expected), "{error}");
        }
        after_saving(is_strict, || fs::read("Cargo.toml").unwrap().is_empty()).unwrap();
        after_saving(is_strict, || fs::exists("/tmp").unwrap()).unwrap();
    }
    assert_refused("`fsync`", || fs::File::open(".")?.sync_all());
}

#[test]
#[expect(unsafe_code, reason = "the standard library does not call this function")]
fn gettimeofday_is_simulated_when_it_asks_for_the_time_zone() {
    run(|| {
        let (mut now, mut zone) = (libc::timeval { tv_sec: 0, tv_usec: 0 }, [1, 1]);
        // SAFETY: both pointers refer to local variables, and `struct timezone` is two `int`s.
        unsafe { libc::gettimeofday(&raw mut now, (&raw mut zone).cast()) };
        assert_eq!((now.tv_sec, zone), (1_767_225_600, [0, 0]));
    })
    .unwrap();
}

#[test]
fn exit_outside_a_simulation_does_not_wait_for_standard_output() {
    if std::env::var_os("IS_CHILD").is_none() {
        let mut child = process::Command::new(std::env::current_exe().unwrap());
        let output = child.arg("exit_outside").env("IS_CHILD", "1").output().unwrap();
        return assert_eq!(output.status.code(), Some(7));
    }
    run(|| ()).unwrap();
    let _held = std::io::stdout().lock();
    thread::spawn(|| process::exit(7));
    // If `exit` waits for the lock, end the child instead of hanging.
    thread::sleep(Duration::from_secs(60));
    process::abort();
}
