//! The table of fault types that a scenario can use.
//!
//! The parser, JSON schema, error messages, triggers, traces and `shrink` all use this table. A row's [`FaultCategory`]
//! determines whether the fault counts as an outage, whether it has a duration, and how the compiler converts it into
//! faults for the simulation engine.

use sim_core::internal::fault::{FaultCategory, FaultKind};
use sim_yaml::Node;

use self::FaultOperandKind::{All, Length, Link, Nodes, Sides, Sites, Truth};

/// All fault types, in the order in which error messages list them.
pub(crate) static KINDS: &[FaultTypeDefinition] = &[
    FaultTypeDefinition::new(FaultCategory::Partition, Sides).ends("heal {targets}"),
    FaultTypeDefinition {
        key: "isolate",
        ..FaultTypeDefinition::new(FaultCategory::Partition, Nodes)
    },
    FaultTypeDefinition::new(FaultCategory::Cut, Link).ends("heal {targets}"),
    FaultTypeDefinition::new(FaultCategory::Clog, Link)
        .begins("clog {targets}: messages are held")
        .ends("{targets}: no longer clogged, held messages arrive"),
    FaultTypeDefinition::new(FaultCategory::Link, Link)
        .with(&["latency", "loss", "duplicate", "reorder"])
        .begins("{targets}: {settings}")
        .ends("{targets}: as before"),
    FaultTypeDefinition::new(FaultCategory::BreakConnections, Nodes)
        .with(&["silently"])
        .begins("the TCP connections of {targets} are {settings}"),
    FaultTypeDefinition::new(FaultCategory::Crash, Nodes)
        .with(&["mid_step"])
        .begins("crash {targets}{settings}")
        .ends("restart {targets}"),
    FaultTypeDefinition::new(FaultCategory::Kill, Nodes).ends("restart {targets}"),
    FaultTypeDefinition::new(FaultCategory::Restart, Nodes),
    FaultTypeDefinition::new(FaultCategory::Upgrade, Nodes)
        .with(&["config"])
        .ends("restart {targets}, upgraded"),
    FaultTypeDefinition::new(FaultCategory::Pause, Nodes).ends("resume {targets}"),
    FaultTypeDefinition::new(FaultCategory::Resume, Nodes),
    FaultTypeDefinition::new(FaultCategory::Start, Nodes),
    FaultTypeDefinition::new(FaultCategory::Leave, Nodes).begins("{targets} leaves permanently"),
    FaultTypeDefinition::new(FaultCategory::ClockJump, Nodes)
        .with(&["by"])
        .begins("the wall clock of {targets} jumps {settings}"),
    FaultTypeDefinition::new(FaultCategory::ClockStops, Nodes)
        .begins("the clock of {targets} stops")
        .ends("the clock of {targets} runs again"),
    FaultTypeDefinition::new(FaultCategory::DiskFails, Nodes)
        .begins("the disk of {targets} fails")
        .ends("the disk of {targets} works again"),
    FaultTypeDefinition::new(FaultCategory::DiskFull, Nodes)
        .begins("the disk of {targets} is full")
        .ends("the disk of {targets} has free space again"),
    FaultTypeDefinition::new(FaultCategory::DiskSlow, Nodes)
        .with(&["fsync"])
        .begins("the disk of {targets} is slow: an fsync takes {settings}")
        .ends("the disk of {targets} is back to normal speed"),
    FaultTypeDefinition::new(FaultCategory::DiskStalls, Nodes)
        .begins("the disk of {targets} stalls: no fsync completes")
        .ends("the disk of {targets} completes its pending fsyncs"),
    FaultTypeDefinition::new(FaultCategory::DiskCorruption, Nodes)
        .with(&["place"])
        .begins("{settings} record on the disk of {targets} is corrupted"),
    FaultTypeDefinition::new(FaultCategory::DiskWipe, Nodes)
        .begins("the disk of {targets} loses all its data"),
    FaultTypeDefinition::new(FaultCategory::Buggify, Sites)
        .begins("buggify {targets}: at random")
        .ends("buggify {targets} ends"),
    FaultTypeDefinition::new(FaultCategory::Byzantine, Nodes)
        .with(&["how", "towards", "late"])
        .begins("corrupt {targets}: {settings}")
        .ends("{targets} follows its protocol again"),
    FaultTypeDefinition::new(FaultCategory::Heal, All),
    FaultTypeDefinition::new(FaultCategory::Drop, Truth),
    FaultTypeDefinition::new(FaultCategory::Delay, Length),
    FaultTypeDefinition::new(FaultCategory::Copy, Length),
];

/// A type of fault that a scenario can use.
pub struct FaultTypeDefinition {
    /// The key that selects this type in an entry of `faults`.
    pub(crate) key: &'static str,
    /// The category of the engine faults that this type produces.
    pub(crate) category: FaultCategory,
    /// The type of value that follows `key` in a scenario, such as a list of nodes for `crash: A,B`.
    pub operand: FaultOperandKind,
    /// The additional keys that only this fault type accepts.
    pub(crate) extra_keys: &'static [&'static str],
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

impl FaultTypeDefinition {
    const fn new(category: FaultCategory, operand: FaultOperandKind) -> Self {
        let (key, beginning) = (category.name(), "{key} {targets}");
        Self { key, category, operand, extra_keys: &[], beginning, end: None }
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
        KINDS.iter().any(|kind| !kind.category.has_an_end() && entry.get(kind.key).is_some())
    }

    /// Whether the fault accepts `when` and roles, which all do that are about particular nodes or messages.
    pub(crate) const fn may_wait(&self) -> bool {
        !matches!(self.operand, Sites | All)
    }

    /// Whether the fault drops, delays or duplicates the message that triggers it.
    pub(crate) const fn tampers(&self) -> bool {
        matches!(self.category, FaultCategory::Drop | FaultCategory::Delay | FaultCategory::Copy)
    }

    /// Returns a phrase that names this fault type in error messages, such as "a `crash` fault" or "an `upgrade`
    /// fault".
    pub(crate) fn noun_phrase(&self) -> String {
        let article = if self.key.starts_with(['a', 'e', 'i', 'o', 'u']) { "an" } else { "a" };
        format!("{article} `{}` fault", self.key)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_category_has_a_row_and_each_key_one() {
        for category in FaultCategory::ALL {
            assert_eq!(
                FaultTypeDefinition::called(category.name()).map(|kind| kind.category),
                Some(category)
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
