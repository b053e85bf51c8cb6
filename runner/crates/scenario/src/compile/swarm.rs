//! Compiles the `swarm` section, which defines the ranges from which each run's settings are randomly chosen.

use sim_core::chance::Probability;
use sim_core::internal::plan::AffectedNodeLimit;
use sim_core::internal::units::InclusiveRange;
use sim_core::{Duration, Time};
use sim_yaml::Node;

use super::diagnostics::{Diagnostics, given, section, span_of};
use crate::draw::clock_jumps::JumpSettings;
use crate::error::ScenarioDiagnostic;
use crate::error::suggestion::{did_you_mean, remove_at, set, set_at, write};
use crate::model::preset::{ALL, EXTENDS};
use crate::model::swarm::{
    ByzantineSettings, DataLossSettings, DiskFaultSettings, LinkStallSettings,
    MessagePrioritySettings, OutageSettings, OutageTarget, PartitionSettings, PartitionShape, Span,
    SwarmSettings,
};
use crate::read::de::{OneOrMore, Spanned};
use crate::read::schema::{
    DiskParameterRanges, MessagePrioritiesSpec, OptionalField, RandomDataLossSpec,
    RandomFaultsSpec, RandomOutageSpec, ScenarioDocument, SwarmSpec, WorkloadParameterRanges,
};
use crate::read::shape::keys_of;
use crate::read::written_text::WrittenText;

pub(super) fn swarm(
    diagnostics: &mut Diagnostics<'_>,
    (tree, document): (&Node, &ScenarioDocument),
    corrupt: Option<ByzantineSettings>,
    chaos: Option<Time>,
) -> Option<SwarmSettings> {
    let at = document.swarm.as_ref()?;
    let spec = at.value.as_ref()?;
    let enable_chance = enable_chance(diagnostics, at, spec);
    if let (Some(startup), None) = (&spec.startup, &spec.extends) {
        let what = "`startup` only applies to a swarm that extends `all`";
        diagnostics.error(&startup.span, what, "add `extends: all`, or remove this key");
    }
    let network = section(&spec.network);
    let none = RandomFaultsSpec::default();
    let faults = section(&spec.faults).unwrap_or(&none);
    let clock = section(&spec.clock);
    let chaos = chaos.unwrap_or(Time::ZERO);
    let sizes = section(&spec.node_count).map_or(&[][..], |counts| &counts.0);
    let swarm = SwarmSettings {
        enable_chance,
        node_count: sizes.iter().filter_map(|count| count.value).collect(),
        latency: network.and_then(|network| span(&network.latency)),
        loss: network.and_then(|network| span(&network.loss)),
        duplicate: network.and_then(|network| span(&network.duplicate)),
        reorder: network.and_then(|network| span(&network.reorder)),
        fsync: section(&spec.disk).and_then(|disk| span(&disk.fsync)),
        skew: clock.and_then(|clock| span(&clock.skew)),
        drift_ppm: clock
            .and_then(|clock| given(&clock.drift))
            .map(|drift| (drift.from.0, drift.to.0)),
        partition: partitions(diagnostics, faults, chaos),
        crash: crashes(diagnostics, faults, chaos),
        pause: pauses(diagnostics, "pause", &faults.pause, chaos),
        clog: clogs(diagnostics, faults, chaos),
        clock_stops: pauses(diagnostics, "clock_stops", &faults.clock_stops, chaos),
        disks: disks(diagnostics, section(&spec.disk), faults, chaos),
        corrupt,
        triggers: None,
        priorities: section(&spec.priorities)
            .and_then(|value| priorities(diagnostics, spec, value)),
        think: section(&spec.clients).and_then(|clients| think(diagnostics, document, clients)),
        keys: section(&spec.clients).map_or_else(Vec::new, |clients| keys(diagnostics, clients)),
        some_operations: section(&spec.clients).is_some_and(|clients| mix(diagnostics, clients)),
        sites: Vec::new(),
        remains: given(&spec.majority_remains).unwrap_or(Probability::NEVER),
        excess: given(&spec.beyond_budget).unwrap_or(Probability::NEVER),
        chaos,
    };
    if spec.extends.is_none() && draws_nothing(diagnostics.written, spec, tree) {
        let help = set("network", "{ loss: 0%..20% }");
        let help = help.or("add ranges under `node_count`, `disk`, `clock`, `clients` or `faults`");
        diagnostics.error(&at.span, "`swarm` does not specify anything to randomise", help);
    }
    Some(swarm)
}

/// Returns an error if `swarm` or `swarm.extends` names an unknown preset. The only preset is `all`.
pub(super) fn unknown_name(tree: &Node) -> Option<ScenarioDiagnostic> {
    let swarm = tree.get("swarm")?;
    let word = swarm.get(EXTENDS).unwrap_or(swarm);
    let name = word.text().filter(|name| *name != ALL)?;
    let help = write(ALL).because("it generates every kind of fault that the protocol tolerates");
    Some(ScenarioDiagnostic::at(word.span.clone(), format!("unknown swarm `{name}`")).help(help))
}

fn enable_chance(
    diagnostics: &mut Diagnostics<'_>,
    at: &Spanned<SwarmSpec>,
    spec: &SwarmSpec,
) -> Probability {
    match &spec.enable_chance {
        None => {
            let help = set("enable_chance", "50%").because(
                "`enable_chance` is the probability that each setting or fault is enabled in a \
                 run",
            );
            diagnostics.error(
                &at.span,
                "`swarm` is missing the required key `enable_chance`",
                help,
            );
        }
        Some(keep) if keep.value.is_some_and(Probability::is_never) => {
            diagnostics.error(&keep.span, "`enable_chance` must be greater than 0%", write("50%"));
        }
        Some(_) => {}
    }
    given(&spec.enable_chance).unwrap_or(Probability::ALWAYS)
}

fn draws_nothing(text: &WrittenText<'_>, spec: &SwarmSpec, tree: &Node) -> bool {
    let faults = tree.get("swarm").and_then(|swarm| swarm.get("faults"));
    let is_given = |key| faults.is_some_and(|faults| span_of(text, faults, key).is_some());
    let faults_too = !keys_of::<RandomFaultsSpec>().any(is_given);
    let strengths = spec.node_count.is_none()
        && spec.network.is_none()
        && spec.disk.is_none()
        && spec.clients.is_none()
        && spec.config.is_none()
        && spec.priorities.is_none()
        && spec.majority_remains.is_none()
        && spec.clock.is_none();
    faults_too && strengths
}

fn partitions(
    diagnostics: &mut Diagnostics<'_>,
    faults: &RandomFaultsSpec,
    chaos: Time,
) -> Option<PartitionSettings> {
    let at = faults.partition.as_ref()?;
    let spec = at.value.as_ref()?;
    let timing = timing(diagnostics, "partition", at, (&spec.every, &spec.lasting), chaos);
    if spec.shape.is_none() {
        diagnostics.error(
            &at.span,
            "`partition` is missing the required key `shape`",
            set("shape", listed(&PartitionShape::ALL)),
        );
    }
    let unknown = |text: &str| format!("unknown partition shape `{text}`");
    let shapes = choices(
        diagnostics,
        ("shape", &spec.shape),
        &PartitionShape::ALL,
        "The shapes are",
        unknown,
    );
    let (every, lasting) = timing?;
    Some(PartitionSettings { every, lasting, shapes })
}

/// Looks up each name of a list in the table `all`. Reports an error if the list is empty.
fn choices<T: Copy>(
    diagnostics: &mut Diagnostics<'_>,
    (key, list): (&str, &OptionalField<OneOrMore<Spanned<String>>>),
    all: &[(&'static str, T)],
    they_are: &str,
    unknown: impl Fn(&str) -> String,
) -> Vec<T> {
    let Some(Spanned { span, value: Some(OneOrMore(names)) }) = list else { return Vec::new() };
    if names.is_empty() {
        diagnostics.error(span, format!("`{key}` must not be empty"), write(listed(all)));
    }
    names.iter().filter_map(|name| named(diagnostics, name, all, they_are, &unknown)).collect()
}

/// Formats all names in a lookup table as a YAML list.
fn listed<T>(all: &[(&str, T)]) -> String {
    format!("[{}]", all.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(", "))
}

/// Looks up a name in a table, and reports an error if it is unknown.
pub(super) fn named<T: Copy>(
    diagnostics: &mut Diagnostics<'_>,
    name: &Spanned<String>,
    all: &[(&'static str, T)],
    they_are: &str,
    unknown: impl Fn(&str) -> String,
) -> Option<T> {
    let text = name.value.as_deref()?;
    let known = all.iter().find(|(known, _)| *known == text);
    if known.is_none() {
        let help = did_you_mean(text, all.iter().map(|(known, _)| *known), they_are);
        diagnostics.error(&name.span, unknown(text), help);
    }
    known.map(|(_, meant)| *meant)
}

fn crashes(
    diagnostics: &mut Diagnostics<'_>,
    faults: &RandomFaultsSpec,
    chaos: Time,
) -> Option<OutageSettings> {
    let at = faults.crash.as_ref()?;
    let spec = at.value.as_ref()?;
    let outages =
        outages(diagnostics, "crash", at, (&spec.every, &spec.lasting), &spec.at_most, chaos);
    let unknown = |text: &str| format!("unknown crash target `{text}`");
    let aims = choices(
        diagnostics,
        ("target", &spec.target),
        &OutageTarget::ALL,
        "The choices are",
        unknown,
    );
    let mid_step = given(&spec.mid_step).unwrap_or(Probability::NEVER);
    let permanent = given(&spec.permanent).unwrap_or(Probability::NEVER);
    Some(OutageSettings { mid_step, aims, permanent, ..outages? })
}

pub(super) fn kill_share(document: &ScenarioDocument) -> Probability {
    let faults = section(&document.swarm).and_then(|swarm| section(&swarm.faults));
    faults.and_then(|it| given(&section(&it.crash)?.kill)).unwrap_or(Probability::NEVER)
}

pub(super) fn clock_jumps(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
    chaos: Time,
) -> Option<JumpSettings> {
    let faults = section(&section(&document.swarm)?.faults)?;
    let (at, spec) = (faults.clock_jump.as_ref()?, section(&faults.clock_jump)?);
    if spec.by.is_none() {
        diagnostics.error(
            &at.span,
            "`clock_jump` is missing the required key `by`",
            set("by", "10ms..2s"),
        );
    }
    let (every, lasting) =
        timing(diagnostics, "clock_jump", at, (&spec.every, &spec.lasting), chaos)?;
    Some(JumpSettings { every, lasting, by: span(&spec.by)? })
}

/// Returns whether the scenario allows runs to end with reads of every key.
pub(super) fn final_reads(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
    has_preset: bool,
) -> bool {
    let Some(spec) = section(&document.swarm) else { return false };
    let Some(at) = section(&spec.clients).and_then(|it| it.final_reads.as_ref()) else {
        return false;
    };
    if !has_preset {
        let what = "`final_reads` only applies to a swarm that extends `all`";
        diagnostics.error(&at.span, what, "add `extends: all`, or remove this key");
    }
    at.value == Some(true)
}

fn disks(
    diagnostics: &mut Diagnostics<'_>,
    disk: Option<&DiskParameterRanges>,
    faults: &RandomFaultsSpec,
    chaos: Time,
) -> DiskFaultSettings {
    let mut disks = DiskFaultSettings {
        torn_write: disk.and_then(|disk| span(&disk.torn_write)),
        lose_unsynced: disk.and_then(|disk| span(&disk.lose_unsynced)),
        fails: pauses(diagnostics, "disk_fails", &faults.disk_fails, chaos),
        full: pauses(diagnostics, "disk_full", &faults.disk_full, chaos),
        rots: data_loss(diagnostics, "disk_corruption", &faults.disk_corruption, chaos),
        forgets: data_loss(diagnostics, "disk_wipe", &faults.disk_wipe, chaos),
        ..DiskFaultSettings::healthy()
    };
    if let Some(at @ Spanned { value: Some(spec), .. }) = &faults.disk_slow {
        let timing = (&spec.every, &spec.lasting);
        disks.slow = outages(diagnostics, "disk_slow", at, timing, &spec.at_most, chaos);
        if spec.fsync.is_none() {
            diagnostics.error(
                &at.span,
                "`disk_slow` is missing the required key `fsync`",
                set("fsync", "20ms..200ms"),
            );
        }
        disks.slow_fsync = span(&spec.fsync).unwrap_or(disks.slow_fsync);
    }
    disks
}

fn data_loss(
    diagnostics: &mut Diagnostics<'_>,
    what: &str,
    field: &OptionalField<RandomDataLossSpec>,
    chaos: Time,
) -> Option<DataLossSettings> {
    let (at, spec) = (field.as_ref()?, section(field)?);
    let every = interval(diagnostics, what, at, &spec.every, chaos);
    let at_most = at_most(diagnostics, at, &spec.at_most);
    Some(DataLossSettings { every: every?, at_most: at_most? })
}

fn clogs(
    diagnostics: &mut Diagnostics<'_>,
    faults: &RandomFaultsSpec,
    chaos: Time,
) -> Option<LinkStallSettings> {
    let at = faults.clog.as_ref()?;
    let spec = at.value.as_ref()?;
    let (every, lasting) = timing(diagnostics, "clog", at, (&spec.every, &spec.lasting), chaos)?;
    let swizzle = given(&spec.swizzle).unwrap_or(Probability::NEVER);
    Some(LinkStallSettings { every, lasting, swizzle })
}

fn priorities(
    diagnostics: &mut Diagnostics<'_>,
    spec: &SwarmSpec,
    priorities: &MessagePrioritiesSpec,
) -> Option<MessagePrioritySettings> {
    let at = spec.priorities.as_ref()?;
    let MessagePrioritiesSpec { latency, changes } = priorities;
    if latency.is_none() {
        let help = set("latency", "1ms..400ms")
            .because("the two bounds are the latencies at the highest and the lowest priority");
        diagnostics.error(&at.span, "`priorities` is missing the required key `latency`", help);
    }
    let Some(changes) = changes else {
        let help =
            set("changes", "2").because("`changes` is the number of priority changes in a run");
        diagnostics.error(&at.span, "`priorities` is missing the required key `changes`", help);
        return None;
    };
    if changes.value.is_some_and(|changes| changes > MAX_CHANGES) {
        let help = write("10")
            .because(format!("the limit is {MAX_CHANGES}, and a small number is usually enough"));
        diagnostics.error(&changes.span, "`changes` is too large", help);
        return None;
    }
    Some(MessagePrioritySettings { latency: span(latency)?, changes: changes.value? })
}

const MAX_CHANGES: u32 = 1_000;

/// Compiles the range of think times. The think time is how long a client waits after a reply before sending its next
/// request.
fn think(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
    spec: &WorkloadParameterRanges,
) -> Option<Span<Duration>> {
    let at = spec.think.as_ref()?;
    if section(&document.clients).is_none_or(|clients| clients.think.is_none()) {
        let help = set_at(["clients", "think"], "10ms..20ms").and(remove_at(["clients", "rate"]));
        diagnostics.error(&at.span, "cannot vary `think`: it is not set under `clients`", help);
    }
    span(&spec.think)
}

/// Compiles the `keys` setting, which lists the possible numbers of keys for the clients to use.
fn keys(diagnostics: &mut Diagnostics<'_>, spec: &WorkloadParameterRanges) -> Vec<u32> {
    let list = section(&spec.keys).map_or(&[][..], |list| &list.0);
    for zero in list.iter().filter(|count| count.value == Some(0)) {
        diagnostics.error(&zero.span, "`keys` must be at least 1", write("1"));
    }
    list.iter().filter_map(|count| count.value).filter(|count| *count > 0).collect()
}

/// Compiles the `mix` setting. Returns `true` if each run should use a random subset of the operations.
fn mix(diagnostics: &mut Diagnostics<'_>, spec: &WorkloadParameterRanges) -> bool {
    let unknown = |text: &str| format!("`{text}` is not a valid value for `mix` in a swarm");
    let mix = spec.mix.as_ref();
    mix.and_then(|mix| named(diagnostics, mix, &[("some", true)], "The only choice is", unknown))
        .unwrap_or(false)
}

/// Compiles outages that have no extra settings: pauses, stopped clocks and temporary disk failures.
fn pauses(
    diagnostics: &mut Diagnostics<'_>,
    what: &str,
    field: &OptionalField<RandomOutageSpec>,
    chaos: Time,
) -> Option<OutageSettings> {
    let RandomOutageSpec { every, lasting, at_most } = section(field)?;
    outages(diagnostics, what, field.as_ref()?, (every, lasting), at_most, chaos)
}

fn outages<T>(
    diagnostics: &mut Diagnostics<'_>,
    what: &str,
    at: &Spanned<T>,
    times: FaultTiming<'_>,
    most: &OptionalField<String>,
    chaos: Time,
) -> Option<OutageSettings> {
    let (timing, at_most) =
        (timing(diagnostics, what, at, times, chaos), at_most(diagnostics, at, most));
    let (every, lasting) = timing?;
    let (aims, mid_step, permanent) = (Vec::new(), Probability::NEVER, Probability::NEVER);
    Some(OutageSettings { every, lasting, at_most: at_most?, mid_step, aims, permanent })
}

fn at_most<T>(
    diagnostics: &mut Diagnostics<'_>,
    at: &Spanned<T>,
    field: &OptionalField<String>,
) -> Option<AffectedNodeLimit> {
    let Some(given) = field else {
        let help = set("at_most", "minority").or(set("at_most", "any"));
        diagnostics.error(
            &at.span,
            "this fault is missing the key `at_most`, the maximum number of nodes affected at once",
            help,
        );
        return None;
    };
    let unknown = |text: &str| format!("`{text}` is not a valid value here");
    named(diagnostics, given, &AffectedNodeLimit::ALL, "The choices are", unknown)
}

type FaultTiming<'a> =
    (&'a OptionalField<InclusiveRange<Duration>>, &'a OptionalField<InclusiveRange<Duration>>);

/// Compiles the interval between faults and the duration of each.
fn timing<T>(
    diagnostics: &mut Diagnostics<'_>,
    what: &str,
    at: &Spanned<T>,
    (every, lasting): FaultTiming<'_>,
    chaos: Time,
) -> Option<(Span<Duration>, Span<Duration>)> {
    let every = interval(diagnostics, what, at, every, chaos);
    if lasting.is_none() {
        diagnostics.error(
            &at.span,
            format!("`{what}` is missing the required key `lasting`"),
            set("lasting", "50ms..5s"),
        );
    }
    Some((every?, span(lasting)?))
}

/// Compiles the interval between faults. Tiny intervals are rejected, because generating that many faults would exhaust
/// memory.
pub(super) fn interval<T>(
    diagnostics: &mut Diagnostics<'_>,
    what: &str,
    at: &Spanned<T>,
    every: &OptionalField<InclusiveRange<Duration>>,
    chaos: Time,
) -> Option<Span<Duration>> {
    let Some(field) = every else {
        diagnostics.error(
            &at.span,
            format!("`{what}` is missing the required key `every`"),
            set("every", "1s..10s"),
        );
        return None;
    };
    let range = field.value?;
    let most = range.from.as_nanos().saturating_mul(MAX_FAULTS);
    if most < chaos.as_nanos() || range.from.is_zero() {
        let what =
            format!("a fault every {} would produce too many faults in {chaos:?}", range.from);
        diagnostics.error(
            &field.span,
            what,
            write("1s..10s").because("the limit is 100_000 faults of each kind"),
        );
        return None;
    }
    Some((range.from, range.to))
}

pub(super) fn span<T: Copy>(field: &OptionalField<InclusiveRange<T>>) -> Option<Span<T>> {
    given(field).map(|range| (range.from, range.to))
}

const MAX_FAULTS: u64 = 100_000;
