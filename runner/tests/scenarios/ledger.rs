//! Compares the behaviour of every scenario with `tests/ledger.txt`, which is the same for every build and platform.
//!
//! | column | what it hashes |
//! |---|---|
//! | `runs` | the events of the first two seeds, which is the part that is cheap enough for every `cargo test` |
//! | `summary` | `summary.json` for ten seeds |
//! | `schedules` | the faults, scripted requests and settings of 200 seeds, which are not simulated |
//!
//! `PROTOCOLS="raft paxos"` selects rows, `SIM` names the binary that simulates, and `BLESS=1` records the results.
//! [`folders`] adds tables, Linux programs and a tokio service.

mod file;
mod folders;
mod row;
mod standalone;
mod summary;

use std::collections::BTreeMap;
use std::num::NonZeroUsize;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{env, thread};

use sim_runner::Catalogue;

use self::file::{Ledger, LedgerFile};
use self::row::Row;
use crate::root;

fn file() -> LedgerFile {
    let path = root().join("runner/tests/ledger.txt");
    LedgerFile { path, columns: &["runs", "summary", "schedules"] }
}

#[test]
fn every_scenario_has_its_recorded_runs() {
    let rows = Row::all();
    file().compare(rows.keys(), &measure(&rows, |row| vec![row.runs()]));
}

#[test]
#[ignore = "takes minutes without optimisation: `.ci/run ledger`"]
fn every_scenario_has_its_recorded_behaviour() {
    let rows = Row::all();
    let measured = measure(&rows, |row| vec![row.runs(), row.summary(), row.schedules()]);
    file().bless_and_compare(rows.keys(), &measured);
}

#[test]
#[ignore = "takes minutes without optimisation: `.ci/run ledger`"]
fn every_seed_of_a_default_swarm_is_the_run_of_its_standalone_scenario() {
    let mut rows = Row::all();
    rows.retain(|name, _| name.ends_with("/swarm:all") || name.starts_with("ledger/"));
    rows.retain(|_, row| row.has("swarm:") && !row.depends_on_host());
    let differences = measure(&rows, standalone::differences);
    let lines = differences
        .iter()
        .flat_map(|(name, all)| all.iter().map(move |it| format!("{name}: {it}")));
    let lines = Vec::from_iter(lines);
    assert!(lines.is_empty(), "{}", lines.join("\n"));
}

pub(crate) fn selected_protocols() -> Vec<String> {
    let known: Vec<String> =
        Catalogue::standard().entries().map(|it| it.metadata.name.into()).collect();
    let names = env::var_os("PROTOCOLS").unwrap_or_default();
    let names: Vec<String> = names.to_string_lossy().split_whitespace().map(String::from).collect();
    for name in &names {
        assert!(known.contains(name), "PROTOCOLS names `{name}`, which is not a protocol");
    }
    let mut selected = if names.is_empty() { known } else { names };
    // Compiling a server's scenario looks up its command on the host.
    selected
        .retain(|name| name != "linux" || cfg!(all(target_os = "linux", target_arch = "x86_64")));
    selected
}

/// Computes the hashes, or other texts, of the selected rows on all cores.
fn measure(rows: &BTreeMap<String, Row>, hashes: fn(&Row) -> Vec<String>) -> Ledger {
    let protocols = selected_protocols();
    let rows: Vec<_> = rows.iter().filter(|(_, row)| protocols.contains(&row.protocol)).collect();
    let next = AtomicUsize::new(0);
    let work = || -> Ledger {
        std::iter::from_fn(|| rows.get(next.fetch_add(1, Ordering::Relaxed)))
            .map(|&(name, row)| (name.clone(), hashes(row)))
            .collect()
    };
    let cores = thread::available_parallelism().map_or(1, NonZeroUsize::get);
    thread::scope(|scope| {
        let workers: Vec<_> = (0..cores).map(|_| scope.spawn(work)).collect();
        workers.into_iter().flat_map(|it| it.join().expect("every scenario runs")).collect()
    })
}
