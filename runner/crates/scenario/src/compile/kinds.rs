//! The table of fault types that a scenario can use.
//!
//! The parser, JSON schema, error messages, triggers, traces and `shrink` all use this table. Each row describes how to
//! convert a fault in a scenario into one or more faults for the simulation engine. The row's [`FaultCategory`]
//! determines whether the fault counts as an outage and whether it has a duration.

use sim_core::fault::{DiskFault, FaultCategory, FaultKind};
use sim_core::id::{Endpoint, MachineId};
use sim_core::trap::{IT, MessageTampering, REST};
use sim_yaml::Node;

use self::FaultCompileFn::{Many, One, Tamper};
use self::FaultOperandKind::{All, Length, Link, Nodes, Sides, Sites, Truth};
use super::fault_entry::FaultEntryCompiler;
use crate::error::suggestion::{cut_entry, write};

/// All fault types, in the order in which error messages list them.
pub(crate) static KINDS: &[FaultTypeDefinition] = &[
    FaultTypeDefinition::new(FaultCategory::Partition, Sides, One(|entry| entry.partition()))
        .ends("heal {targets}"),
    FaultTypeDefinition {
        key: "isolate",
        ..FaultTypeDefinition::new(FaultCategory::Partition, Nodes, One(isolate))
    },
    FaultTypeDefinition::new(
        FaultCategory::Cut,
        Link,
        One(|entry| entry.link().map(|(from, to)| FaultKind::Cut { from, to })),
    )
    .ends("heal {targets}"),
    FaultTypeDefinition::new(
        FaultCategory::Clog,
        Link,
        One(|entry| entry.link().map(|(from, to)| FaultKind::Clog { from, to })),
    )
    .begins("clog {targets}: messages are held")
    .ends("{targets}: no longer clogged, held messages arrive"),
    FaultTypeDefinition::new(FaultCategory::Link, Link, Many(|entry| entry.changed_links()))
        .with(&["latency", "loss", "duplicate", "reorder"])
        .begins("{targets}: {settings}")
        .ends("{targets}: as before"),
    FaultTypeDefinition::new(
        FaultCategory::BreakConnections,
        Nodes,
        Many(|entry| entry.connection_breaks()),
    )
    .with(&["silently"])
    .begins("the TCP connections of {targets} are {settings}"),
    FaultTypeDefinition::new(FaultCategory::Crash, Nodes, One(|entry| entry.crash()))
        .with(&["mid_step"])
        .begins("crash {targets}{settings}")
        .ends("restart {targets}"),
    FaultTypeDefinition::new(
        FaultCategory::Kill,
        Nodes,
        Many(|entry| entry.per_node(|seats| FaultKind::Kill { seats })),
    )
    .ends("restart {targets}"),
    FaultTypeDefinition::new(
        FaultCategory::Restart,
        Nodes,
        One(|entry| Some(FaultKind::Restart { seats: entry.seats()? })),
    ),
    FaultTypeDefinition::new(FaultCategory::Upgrade, Nodes, Many(|entry| entry.upgrades()))
        .with(&["config"])
        .ends("restart {targets}, upgraded"),
    FaultTypeDefinition::new(
        FaultCategory::Pause,
        Nodes,
        One(|entry| Some(FaultKind::Pause { seats: entry.seats()? })),
    )
    .ends("resume {targets}"),
    FaultTypeDefinition::new(
        FaultCategory::Resume,
        Nodes,
        One(|entry| Some(FaultKind::Resume { seats: entry.seats()? })),
    ),
    FaultTypeDefinition::new(
        FaultCategory::Start,
        Nodes,
        One(|entry| Some(FaultKind::Start { seats: entry.seats()? })),
    ),
    FaultTypeDefinition::new(
        FaultCategory::Leave,
        Nodes,
        One(|entry| Some(FaultKind::Leave { seats: entry.seats()? })),
    )
    .begins("{targets} leaves permanently"),
    FaultTypeDefinition::new(FaultCategory::ClockJump, Nodes, One(|entry| entry.jump()))
        .with(&["by"])
        .begins("the wall clock of {targets} jumps {settings}"),
    FaultTypeDefinition::new(
        FaultCategory::ClockStops,
        Nodes,
        One(|entry| Some(FaultKind::ClockStops { seats: entry.seats()? })),
    )
    .begins("the clock of {targets} stops")
    .ends("the clock of {targets} runs again"),
    FaultTypeDefinition::new(
        FaultCategory::DiskFails,
        Nodes,
        One(|entry| entry.disks(|_| Some(DiskFault::Fails))),
    )
    .begins("the disk of {targets} fails")
    .ends("the disk of {targets} works again"),
    FaultTypeDefinition::new(
        FaultCategory::DiskFull,
        Nodes,
        One(|entry| entry.disks(|_| Some(DiskFault::Full))),
    )
    .begins("the disk of {targets} is full")
    .ends("the disk of {targets} has free space again"),
    FaultTypeDefinition::new(
        FaultCategory::DiskSlow,
        Nodes,
        One(|entry| entry.disks(FaultEntryCompiler::slow_disk)),
    )
    .with(&["fsync"])
    .begins("the disk of {targets} is slow: an fsync takes {settings}")
    .ends("the disk of {targets} is back to normal speed"),
    FaultTypeDefinition::new(
        FaultCategory::DiskStalls,
        Nodes,
        Many(|entry| entry.per_node(|seats| FaultKind::DiskStalls { seats })),
    )
    .begins("the disk of {targets} stalls: no fsync completes")
    .ends("the disk of {targets} completes its pending fsyncs"),
    FaultTypeDefinition::new(
        FaultCategory::DiskCorruption,
        Nodes,
        One(|entry| entry.disks(FaultEntryCompiler::disk_corruption)),
    )
    .with(&["place"])
    .begins("{settings} record on the disk of {targets} is corrupted"),
    FaultTypeDefinition::new(
        FaultCategory::DiskWipe,
        Nodes,
        One(|entry| entry.disks(|_| Some(DiskFault::Forgets))),
    )
    .begins("the disk of {targets} loses all its data"),
    FaultTypeDefinition::new(FaultCategory::Buggify, Sites, Many(|entry| entry.sites()))
        .begins("buggify {targets}: at random")
        .ends("buggify {targets} ends"),
    FaultTypeDefinition::new(FaultCategory::Byzantine, Nodes, One(|entry| entry.corruption()))
        .with(&["how", "towards", "late"])
        .begins("corrupt {targets}: {settings}")
        .ends("{targets} follows its protocol again"),
    FaultTypeDefinition::new(FaultCategory::Heal, All, One(|_| Some(FaultKind::Heal))),
    FaultTypeDefinition::new(
        FaultCategory::Drop,
        Truth,
        Tamper(|entry| entry.is_true().then_some(MessageTampering::Drop)),
    ),
    FaultTypeDefinition::new(
        FaultCategory::Delay,
        Length,
        Tamper(|entry| entry.length().map(MessageTampering::Delay)),
    ),
    FaultTypeDefinition::new(
        FaultCategory::Copy,
        Length,
        Tamper(|entry| entry.length().map(MessageTampering::Copy)),
    ),
];

/// Builds a partition that puts each selected node or client on its own side, and all remaining nodes on another.
fn isolate(entry: &mut FaultEntryCompiler<'_, '_>) -> Option<FaultKind> {
    let (ends, topology) = (entry.endpoints()?, entry.topology);
    let is_placeholder = |end: &Endpoint| matches!(end, Endpoint::Seat(seat) if seat.index() >= topology.names.len());
    let named = ends.iter().filter(|end| !is_placeholder(end)).count();
    let others = match topology.sizes[..] {
        _ if ends.contains(&Endpoint::Seat(REST)) => {
            Err(("`rest` cannot be used with `isolate`", write("it")))
        }
        // The placeholder `rest` does not include the node that triggered the fault (`it`), so list both placeholders.
        _ if named == 0 => Ok(vec![IT, REST]),
        // Reject a list that mixes node names with roles or placeholders, because a role or placeholder could resolve
        // to a node that is also listed by name.
        _ if named < ends.len() => Err((
            "`isolate` cannot combine node names with a role or a placeholder such as `it`",
            "write a separate entry for each".into(),
        )),
        [size] => Ok((0..size).map(MachineId).collect()),
        _ => Err((
            "cannot isolate a node by name when `node_count` randomises the cluster size",
            "specify a role, or use `isolate: it` together with `when`".into(),
        )),
    };
    let others = others.map_err(|(what, help)| entry.error(what, help)).ok()?;
    let others = others.into_iter().map(Endpoint::Seat).filter(|end| !ends.contains(end)).collect();
    let sides = ends.iter().map(|end| vec![*end]).chain([others]);
    let groups: Vec<Vec<Endpoint>> = sides.filter(|side| !side.is_empty()).collect();
    if groups.len() < 2 {
        entry.error("cannot isolate this node: the cluster contains no other nodes", cut_entry());
    }
    Some(FaultKind::Partition { groups })
}

/// A type of fault that a scenario can use.
pub struct FaultTypeDefinition {
    /// The key that selects this type in an entry of `faults`.
    pub(crate) key: &'static str,
    /// The category of the engine faults that this type produces.
    pub(crate) family: FaultCategory,
    /// The type of value that follows `key` in a scenario, such as a list of nodes for `crash: A,B`.
    pub operand: FaultOperandKind,
    /// The additional keys that only this fault type accepts.
    pub(super) extra_keys: &'static [&'static str],
    pub(super) build: FaultCompileFn,
    /// The trace message for the start of the fault, with placeholders `{key}`, `{targets}` and `{settings}`.
    pub beginning: &'static str,
    /// The trace message for the end of the fault. It can use the same placeholders as `beginning`.
    pub end: Option<&'static str>,
}

/// The type of a fault's main value, such as the `A` in `crash: A`.
#[derive(Clone, Copy)]
pub enum FaultOperandKind {
    /// The sides of a partition: `A,B | C`.
    Sides,
    /// A directed link: `A -> B`.
    Link,
    /// One or more nodes: `B,C`.
    Nodes,
    /// The names of `buggify` sites, where the protocol can take a legal but unlikely path.
    Sites,
    /// The word `all`.
    All,
    /// A boolean.
    Truth,
    /// A duration: `50ms`.
    Length,
}

/// A function that converts an entry of a scenario's `faults` list into engine faults. If the entry is invalid, the
/// function records an error and may return no faults.
pub(super) enum FaultCompileFn {
    One(fn(&mut FaultEntryCompiler<'_, '_>) -> Option<FaultKind>),
    Many(fn(&mut FaultEntryCompiler<'_, '_>) -> Vec<FaultKind>),
    /// Builds an action that drops, delays or duplicates the message that triggers the fault.
    Tamper(fn(&mut FaultEntryCompiler<'_, '_>) -> Option<MessageTampering>),
}

impl FaultTypeDefinition {
    const fn new(family: FaultCategory, operand: FaultOperandKind, build: FaultCompileFn) -> Self {
        let (key, beginning) = (family.name(), "{key} {targets}");
        Self { key, family, operand, extra_keys: &[], build, beginning, end: None }
    }

    const fn with(self, extra_keys: &'static [&'static str]) -> Self {
        Self { extra_keys, ..self }
    }

    const fn begins(self, beginning: &'static str) -> Self {
        Self { beginning, ..self }
    }

    const fn ends(self, end: &'static str) -> Self {
        Self { end: Some(end), ..self }
    }

    /// Looks up a fault type by its key.
    pub fn called(key: &str) -> Option<&'static Self> {
        KINDS.iter().find(|kind| kind.key == key)
    }

    /// Returns the definition that is used to describe an engine fault. A fault that was written as `isolate`, for
    /// example, is described as a `partition`.
    pub fn of(fault: &FaultKind) -> &'static Self {
        Self::called(fault.name()).expect("every fault family has a definition")
    }

    /// Whether an entry of `faults` names an instantaneous fault.
    pub fn is_instant_entry(entry: &Node) -> bool {
        KINDS.iter().any(|kind| !kind.family.has_an_end() && entry.get(kind.key).is_some())
    }

    /// Whether the fault accepts `when` and roles, which all do that are about particular nodes or messages.
    pub(super) const fn may_wait(&self) -> bool {
        !matches!(self.operand, Sites | All)
    }

    pub(super) const fn tampers(&self) -> bool {
        matches!(self.build, Tamper(_))
    }

    /// Returns a phrase that names this fault type in error messages, such as "a `crash` fault" or "an `upgrade`
    /// fault".
    pub(super) fn noun_phrase(&self) -> String {
        let article = if self.key.starts_with(['a', 'e', 'i', 'o', 'u']) { "an" } else { "a" };
        format!("{article} `{}` fault", self.key)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_family_has_a_row_and_each_key_one() {
        for family in FaultCategory::ALL {
            assert_eq!(
                FaultTypeDefinition::called(family.name()).map(|kind| kind.family),
                Some(family)
            );
        }
        for kind in KINDS {
            assert_eq!(
                KINDS.iter().filter(|other| other.key == kind.key).count(),
                1,
                "{}",
                kind.key
            );
        }
    }

    #[test]
    fn the_manual_has_each_kind_with_its_further_keys() {
        let manual = include_str!("../../../../../docs/reference/scenarios/faults.md");
        for kind in KINDS.iter().filter(|kind| !kind.tampers()) {
            let begins = format!("| `{}: ", kind.key);
            let row = manual.lines().find(|line| line.starts_with(&begins));
            let row = row.unwrap_or_else(|| panic!("no row begins with {begins}"));
            assert!(kind.extra_keys.iter().all(|key| row.contains(&format!("`{key}"))), "{row}");
        }
    }
}
