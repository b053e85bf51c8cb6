//! A worker uses `parking_lot` or `dashmap` in the way that the argument names.

use std::thread;
use std::time::Duration;

use dashmap::DashMap;
use parking_lot::{Condvar, Mutex, RwLock};

fn work(mode: &str) {
    // Each of these takes one byte, so most are not aligned.
    let mutexes = [const { Mutex::new(()) }; 2];
    let (table, map) = (RwLock::new(()), DashMap::<u8, u8>::from_iter([(1, 1)]));
    match mode {
        "first" => drop((mutexes[0].lock(), mutexes[0].lock())),
        "second" => drop((mutexes[1].lock(), mutexes[1].lock())),
        "upgrade" => drop((table.read(), table.write())),
        "downgrade" => drop((table.write(), table.read())),
        "upgradable" => drop((table.upgradable_read(), table.upgradable_read())),
        "insert" => drop((map.get(&1), map.insert(1, 2))),
        "get" => drop((map.get_mut(&1), map.get(&1))),
        _ => Condvar::new().wait(&mut mutexes[1].lock()),
    }
}

fn main() {
    thread::spawn(|| work(&std::env::args().nth(1).unwrap()));
    loop {
        thread::sleep(Duration::from_millis(400));
        println!("round");
    }
}
