//! Writes the fault of a row, and the moments at which it begins.

use std::ops::Range;

use sim_core::internal::adversary::ByzantineBehaviour;
use sim_core::{Duration, NodeId, Time};
use sim_yaml::{Node, list, map, scalar};

use super::moments;
use super::rehearsal::Restart;
use super::rows::RowSubject;
use super::single_fault::SingleFault;
use super::targets::{Target, TargetNodes};
use super::template::{Injection, RowTemplate, RowTimes, System, time};
use crate::model::quantity::ExpectedRange;

/// The action that restarts a Linux program by its stop signal.
const RESTART_ACTION: &str = "graceful_restart";
/// How long that program may take to shut down, unless it is a service. `docker compose restart` waits as long by default.
const GRACE: Duration = Duration::from_secs(10);

/// The length of the fault of a long row. It exceeds the usual leases, timeouts and budgets for retries.
const LONG_FAULT: Duration = Duration::from_secs(120);
/// The time after which the kernel has made every write durable by itself; see `docs/reference/disk.md`.
const WRITEBACK: Duration = Duration::from_secs(75);
/// How long the machine of a smoke test that has been killed stays down.
const KILLED_TEST: Duration = Duration::from_millis(100);

/// The time between two events that must come in order, with nothing between them.
const INSTANT: Duration = Duration::from_nanos(1);

const STEP_FORWARDS: &str = "+1h";
const STEP_BACK: &str = "-3s";
/// A step back only repeats timestamps if the system has already used them.
const LOAD_BEFORE_STEP_BACK: Duration = Duration::from_secs(5);

/// The scenario of a row.
pub(super) struct WrittenRow {
    pub(super) labels: [String; 2],
    pub(super) scenario: String,
    /// How many moments its seeds take in turn.
    pub(super) moments: usize,
    pub(super) subject: RowSubject,
    /// The latest end of its fault.
    pub(super) calm: Time,
}

impl RowTemplate {
    /// Writes a row whose facts count from `serving`, and whose fault waits for its moment during `period`.
    pub(super) fn row(
        &self,
        (serving, period): (Time, &Range<Time>),
        target: &Target,
        fault: SingleFault,
        bounds: &[ExpectedRange],
    ) -> WrittenRow {
        let (system, from, wait) = (&self.system, period.start, period.end.since(period.start));
        let loss = target.loss.filter(|_| fault == SingleFault::Loss);
        let from = loss.map_or(from, |loss| from.max(loss.from));
        let only = loss.and_then(|loss| loss.only);
        let (node, nodes) =
            only.map_or((target.node, &target.nodes), |node| (node, &TargetNodes::One));
        let length = match fault {
            _ if fault.is_long() => self.long_length(),
            SingleFault::NewAddress => self.length.max(WRITEBACK),
            SingleFault::KilledTest => KILLED_TEST,
            _ => self.length,
        };
        let (latest, over) = (from + wait, from + wait + length);
        let mut numbers = moments::choose(fault, &target.effects, system.kind.is_linux());
        let effect = ("effect", list(numbers.iter().map(|it| scalar(it.to_string())).collect()));
        let name = system.names.node(node);
        let (counted, operand) = match nodes {
            TargetNodes::One => (("node", scalar(&name)), name.clone()),
            TargetNodes::Role(role) => (("role", scalar(*role)), "it".into()),
            TargetNodes::Several(nodes) => (("node", scalar(&name)), system.listed(nodes)),
        };
        let when = |from, until| {
            map([effect.clone(), counted.clone(), ("from", time(from)), ("until", time(until))])
        };
        let lasting = ("lasting", scalar(length.to_string()));
        let triggered = |key, operand: &str| {
            map([(key, scalar(operand)), ("when", when(from, over)), lasting.clone()])
        };
        let temporary =
            |key, operand: &str| (Injection::Temporary(vec![triggered(key, operand)]), over);
        // Each stage has the whole length, because a correct program may need that time for its old lock to expire.
        let (restart, second_end) = (from + length, from + length + length);
        let instant = |key, at, other: Option<(&'static str, &str)>| {
            let other = other.map(|(key, value)| (key, scalar(value)));
            let entry = map([(key, scalar(&operand)), ("at", time(at))].into_iter().chain(other));
            (Injection::Instant(entry), at)
        };
        // A break of connections cannot wait for an effect, but the first seed repeats the rehearsal until it begins.
        let while_connected = target.first_message.map_or(from, |it| it + INSTANT);
        let (injection, calm) = match fault {
            SingleFault::Kill | SingleFault::LongOutage | SingleFault::KilledTest => {
                temporary("kill", &operand)
            }
            SingleFault::PowerCut => temporary("crash", &operand),
            SingleFault::Pause | SingleFault::LongPause => temporary("pause", &operand),
            SingleFault::FullDisk => (Injection::FullDisk(triggered("disk_full", &operand)), over),
            SingleFault::ConnectionReset => instant("break_connections", while_connected, None),
            SingleFault::SilentDrop => {
                instant("break_connections", while_connected, Some(("silently", "true")))
            }
            SingleFault::ClockForwards => instant("clock_jump", from, Some(("by", STEP_FORWARDS))),
            SingleFault::ClockBack => {
                instant("clock_jump", from + LOAD_BEFORE_STEP_BACK, Some(("by", STEP_BACK)))
            }
            SingleFault::NewAddress => {
                (new_address(&name, target, from..from + length), from + length)
            }
            SingleFault::SlowStart => {
                let restarted = [&[node][..], &target.traits.early_dependants].concat();
                // A container has its names before its program runs, so this refuses connections as a slow program does.
                let faults = vec![
                    fixed("kill", &system.listed(&restarted), from..restart),
                    fixed("pause", &name, restart + INSTANT..second_end),
                ];
                (Injection::Temporary(faults), second_end)
            }
            SingleFault::RestartAlone => {
                let dependencies = system.listed(&target.traits.skipped_dependencies);
                let faults = vec![
                    fixed("kill", &dependencies, from..second_end),
                    fixed("kill", &name, from..restart),
                ];
                (Injection::Temporary(faults), second_end)
            }
            SingleFault::KillInRestart => {
                let start = self.period_of_restart(from);
                let (when, calm) = (when(start.start, start.end + length), start.end + length);
                let second = map([("kill", scalar(&name)), ("when", when), lasting.clone()]);
                (Injection::Temporary(vec![fixed("kill", &name, from..restart), second]), calm)
            }
            SingleFault::Isolation | SingleFault::LongIsolation => {
                let side = [&operand].into_iter().chain(system.clients.first());
                let side = Vec::from_iter(side.map(String::as_str)).join(",");
                temporary("partition", &format!("{side} | {}", system.others(target).join(",")))
            }
            SingleFault::HeldMessages => {
                let receivers = [system.others(target), system.clients.clone()].concat();
                temporary("clog", &format!("{operand} -> {}", receivers.join(",")))
            }
            SingleFault::Loss => (
                Injection::Loss(map([("crash", scalar(&operand)), ("when", when(from, latest))])),
                over,
            ),
            SingleFault::Restart => {
                let when = map([effect.clone(), ("from", time(from))]);
                let line = [
                    ("at", time(latest)),
                    ("through", scalar(&name)),
                    ("do", scalar(RESTART_ACTION)),
                    ("when", when),
                ];
                let own = system.grace_periods.get(&target.node).copied();
                let grace = own.is_none().then(|| ("grace", scalar(GRACE.to_string())));
                let down = ("restart", scalar(self.length.to_string()));
                let definition = map([down].into_iter().chain(grace));
                (
                    Injection::Action { name: RESTART_ACTION, definition, line: map(line) },
                    over + own.unwrap_or(GRACE),
                )
            }
            SingleFault::Byzantine => {
                (Injection::Byzantine(self.byzantine(&name, from)), from + self.length)
            }
        };
        if !fault.waits_for_moment() {
            numbers.clear();
        }
        // A retry that backs off can be as far away as the outage was long.
        let is_long = fault.is_long() || fault == SingleFault::NewAddress;
        let times = RowTimes {
            serving,
            calm,
            certain: matches!(
                injection,
                Injection::Temporary(_) | Injection::FullDisk(_) | Injection::Action { .. }
            )
            .then(|| latest..from + length),
            grace: if is_long { length } else { Duration::ZERO },
        };
        let Target { label, .. } = target;
        let about = format!("The row \"{label}, {}\" of `faults: each`.", fault.label());
        let seeds = self.seeds_of(Some(fault), numbers.len());
        WrittenRow {
            labels: [label.clone(), fault.label().into()],
            scenario: self.write(&about, Some((injection, bounds)), &times, seeds),
            moments: numbers.len(),
            subject: RowSubject {
                node: (*nodes == TargetNodes::One && fault != SingleFault::KilledTest)
                    .then_some(node),
                is_full_disk: fault == SingleFault::FullDisk,
            },
            calm,
        }
    }

    /// Returns the restart in the row that kills the target during it. Up to its second kill, the row is the same run.
    pub(super) fn restart(&self, times: (Time, &Range<Time>), target: &Target) -> Restart {
        Restart {
            scenario: self.row(times, target, SingleFault::KillInRestart, &[]).scenario,
            node: target.node,
            period: self.period_of_restart(times.1.start),
        }
    }

    /// Returns the period in which the second kill may follow one at `first`.
    fn period_of_restart(&self, first: Time) -> Range<Time> {
        let restart = first + self.length;
        restart - INSTANT..restart + self.length.max(self.wait)
    }

    pub(super) fn long_length(&self) -> Duration {
        LONG_FAULT.max(self.length)
    }

    /// A second process needs its machine from the start of the run, so this names a node even if the target is a role.
    fn byzantine(&self, node: &str, at: Time) -> Node {
        let how = self.behaviours().into_iter().map(|how| scalar(how.name()));
        map([
            ("byzantine", scalar(node)),
            ("at", time(at)),
            ("how", list(how.collect())),
            ("late", scalar(self.lateness().to_string())),
        ])
    }

    /// The behaviours that the seeds of a Byzantine row take in turn.
    pub(super) fn behaviours(&self) -> Vec<ByzantineBehaviour> {
        let forged = self.system.forgeries.iter().copied();
        let late = ByzantineBehaviour::Late(self.lateness());
        ByzantineBehaviour::PLAIN.into_iter().chain([late]).chain(forged).collect()
    }

    const fn lateness(&self) -> Duration {
        Duration::from_nanos(self.length.as_nanos() / 4)
    }
}

/// Writes a fault that has fixed times.
fn fixed(key: &'static str, nodes: &str, period: Range<Time>) -> Node {
    map([(key, scalar(nodes)), ("at", time(period.start)), ("until", time(period.end))])
}

/// Takes a service away for `period`, and returns it with another address. An `upgrade` cuts the power, so it only comes at
/// the end, when that can no longer lose anything.
fn new_address(name: &str, target: &Target, period: Range<Time>) -> Injection {
    let address = target.traits.spare_address.expect("only such a service has this row");
    let entry = |key, at, last| {
        map([(key, scalar(name)), ("at", time(at)), last, ("allow_overlap", scalar("true"))])
    };
    let config = map([("address", scalar(address.to_string()))]);
    Injection::Temporary(vec![
        entry("kill", period.start, ("until", time(period.end))),
        entry("upgrade", period.end - Duration::from_millis(1), ("config", config)),
    ])
}

impl System {
    /// Names the nodes other than the target, as they appear in a partition or a link.
    fn others(&self, target: &Target) -> Vec<String> {
        let name = self.names.node(target.node);
        let others = self.names.iter().filter(|other| *other != name).map(String::from);
        match target.nodes {
            TargetNodes::Role(_) => others.take(1).map(|_| "rest".into()).collect(),
            TargetNodes::One | TargetNodes::Several(_) => others.collect(),
        }
    }

    fn listed(&self, nodes: &[NodeId]) -> String {
        Vec::from_iter(nodes.iter().map(|node| self.names.node(*node))).join(",")
    }
}
