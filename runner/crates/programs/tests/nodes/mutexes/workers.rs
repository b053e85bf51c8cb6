//! Two workers use locks in the way that the first argument names. With a second argument, the program exits without them.

use std::sync::{Condvar, Mutex, RwLock};
use std::thread;
use std::time::Duration;

static LOCKS: [Mutex<()>; 2] = [Mutex::new(()), Mutex::new(())];
static TABLE: RwLock<()> = RwLock::new(());
static CHANGED: Condvar = Condvar::new();

fn work(mode: &str, me: usize) {
    let first = if mode == "ordered" { 0 } else { me };
    let guard = LOCKS[first].lock().unwrap();
    thread::sleep(Duration::from_millis(50));
    match mode {
        "idle" => drop(CHANGED.wait(guard)),
        "upgrade" => drop((TABLE.read(), TABLE.write())),
        "downgrade" => drop((TABLE.write(), TABLE.read())),
        _ => drop(LOCKS[1 - first].lock()),
    }
}

fn main() {
    // This gives the futex the value of a contended mutex.
    CHANGED.notify_all();
    CHANGED.notify_all();
    for me in 0..2 {
        let mode = std::env::args().nth(1).unwrap();
        thread::spawn(move || {
            loop {
                work(&mode, me);
            }
        });
    }
    for _ in 0..if std::env::args().len() > 2 { 5 } else { u32::MAX } {
        thread::sleep(Duration::from_millis(400));
        println!("round");
    }
}
