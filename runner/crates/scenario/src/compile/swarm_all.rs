//! Implements `swarm: all`, a preset that randomly injects every fault that the protocol's fault model tolerates.
//!
//! A range under `swarm` takes precedence over a top-level value, which takes precedence over the preset. A written
//! value replaces only its own default, and `~` removes one.
//!
//! The defaults depend on the model of the configured cluster, and are added to the typed scenario before it is compiled.

mod admin;
mod default_limits;
mod faults;
mod model;
mod pitfalls;
mod properties;
mod ranges;
mod section;
mod settings;
mod standalone;
mod timing;

use std::cell::RefCell;
use std::ops::Range;

use sim_core::Duration;
use sim_core::chance::DelayDistribution;
use sim_core::internal::engine::{ConfigId, ProtocolMetadata, ValueStore};
use sim_core::internal::units::InclusiveRange;
use sim_core::subject::FaultClass;
use sim_yaml::Node;

use self::model::ConfiguredModel;
use self::properties::DefaultProperties;
use self::ranges::DefaultRanges;
use self::section::{Section, key};
pub(crate) use self::settings::configured;
pub(super) use self::timing::written_latencies;
use self::timing::{Timing, excessive_round_trip, has_written_delays};
use crate::compile::clients::default_retry;
use crate::compile::diagnostics::given;
use crate::compile::section;
use crate::error::ScenarioDiagnostic;
use crate::error::suggestion::write;
use crate::model::durations::percent;
use crate::model::node_configs::NodeConfigs;
use crate::model::preset::{AdminSource, Preset, requested, weight};
use crate::model::requester::Requester;
use crate::read::de;
use crate::read::schema::{ClientsSpec, NodesSpec, PercentOrWeight, RunSpec, ScenarioDocument};
use crate::read::written_text::WrittenText;

impl Preset {
    /// Adds the defaults to `document`, and the protocol's variations to `tree`, from which it was read with these
    /// `problems`. `tree` is the result of [`configured`] for `written`, and `configs` parses the configs in a tree.
    pub(crate) fn apply(
        (text, requester): (&WrittenText<'_>, Requester),
        (written, tree): (&Node, &mut Node),
        (document, problems): (&mut ScenarioDocument, &mut Vec<ScenarioDiagnostic>),
        (metadata, values): (&ProtocolMetadata, &mut dyn ValueStore),
        configs: impl Fn(&Node, &mut dyn ValueStore) -> Vec<NodeConfigs<ConfigId>>,
    ) -> Result<Self, Vec<ScenarioDiagnostic>> {
        let span = &requested(written).expect("the scenario has a preset").span;
        let original =
            &de::read(text, tree, &mut Vec::new()).expect("the tree has been read before");
        let remaining = RefCell::new(std::mem::take(problems));
        let root = &mut Section::new(document, written, span, &remaining);
        let mut model =
            ConfiguredModel::new((tree, original), &configs(tree, values), metadata, values);
        // A model's time limits allow for its own variations, but a written network or disk may be too slow for some.
        let is_slow =
            |model: &ConfiguredModel| excessive_round_trip(original, &model.faults).is_some();
        let may_time_out = has_written_delays(original) && !is_slow(&model);
        let times_out = |candidate: &Node| {
            may_time_out
                && is_slow(&ConfiguredModel::new(
                    (candidate, original),
                    &configs(candidate, values),
                    metadata,
                    values,
                ))
        };
        let pinned_settings = settings::vary(tree, written, &model.faults, span, times_out);
        let varied =
            ConfiguredModel::new((tree, original), &configs(tree, values), metadata, values);
        model.faults = model.faults.times_out_after(varied.faults.shortest_timeout);
        let inputs = Inputs {
            admin: AdminSource::of(written, original, &model, metadata.fault_model.deaths),
            document: original,
            requester,
            metadata,
            model,
            has_clients: !root.removes(key!(clients)) && has_clients(original, metadata),
        };
        inputs.require_workload(span)?;
        let model = &inputs.model.faults;
        let properties = DefaultProperties::new(&inputs, &mut root.section(key!(expect)));
        let timing = Timing::new(original, model, &properties);

        inputs.fill_environment(root, &timing);
        let mut pinned = DefaultRanges::fill(&mut root.section(key!(swarm)), &inputs, &timing);
        pinned.extend(pinned_settings);
        let expect = &mut root.section(key!(expect));
        properties.fill(expect, &timing);
        let closes_the_loop = !properties.is_explicit
            && expect.has(key!(eventually))
            && section(&original.clients).is_some_and(|clients| clients.rate.is_some());
        let keeps_written_links = keeps_written_links(original);
        let notes = [
            (closes_the_loop, "clients.rate (a closed loop in runs that check liveness)"),
            (keeps_written_links, "the settings of links and regions"),
            (root.has(key!(down)), "down (crashes beyond this limit are skipped)"),
        ];
        pinned.extend(notes.into_iter().filter(|it| it.0).map(|it| it.1.to_owned()));
        // A written mix is only restricted if the default properties need that.
        let admin = match inputs.admin {
            AdminSource::WrittenMix if !properties.need_admin_to_stop => AdminSource::None,
            source => source,
        };
        let is_restricted = admin == AdminSource::WrittenMix;
        pinned.extend(
            is_restricted
                .then(|| "clients.mix (its administrative requests stop with the faults, and some runs have none)".into()),
        );
        let default_limits = default_limits::of(written, &inputs, &properties, &timing);
        let mut warnings = properties.warnings;
        warnings.extend(pitfalls::warnings(&inputs, &timing));
        let short_calm = fill_run(&mut root.section(key!(run)), original, &timing);
        *problems = remaining.into_inner();
        problems.extend(short_calm);
        if !properties.is_explicit {
            problems.extend(timing::overlong_faults(original, model));
        }

        let tree = standalone::with_defaults(tree.clone(), document);
        let model = model.latency_up_to(timing.fault_unit);
        let recovery = timing.recovery;
        Ok(Self {
            tree,
            model,
            recovery,
            is_service: values.is_service(),
            lists_properties: properties.is_explicit,
            allow_for_load: [properties.liveness, properties.undone_by_requests].concat(),
            default_limits,
            pinned,
            warnings,
            closes_the_loop,
            keeps_written_links,
            admin,
        })
    }
}

/// Everything that the defaults depend on.
struct Inputs<'a> {
    /// The scenario without the defaults. An invalid value counts as absent, and is reported when it is compiled.
    document: &'a ScenarioDocument,
    requester: Requester,
    metadata: &'a ProtocolMetadata,
    model: ConfiguredModel,
    /// Whether clients send random requests.
    has_clients: bool,
    admin: AdminSource,
}

impl Inputs<'_> {
    fn fill_environment(&self, root: &mut Section<'_, ScenarioDocument>, timing: &Timing) {
        let model = &self.model.faults;
        root.fill(key!(nodes), NodesSpec::Count(self.default_size()));
        root.section(key!(network)).fill(key!(latency), uniform(model.latency, 1, 10));
        root.section(key!(disk)).fill(key!(fsync), DelayDistribution::Fixed(self.disk_time(2)));
        root.fill_if(self.document.ties.is_none(), key!(resume), "seeded".into());
        if !model.down_roles.is_empty() {
            let roles = model.down_roles.iter().map(ToString::to_string);
            root.section(key!(down)).fill_list(key!(roles), roles);
        }
        if self.has_clients {
            self.fill_clients(&mut root.section(key!(clients)), timing);
        }
    }

    /// A table has only one cluster, so it takes one that can survive a loss. Whether several copies of a program form a
    /// cluster is unknown.
    fn default_size(&self) -> u32 {
        let wants_spare_node = self.requester != Requester::Swarm && !self.metadata.runs_programs;
        self.model.redundant_size.filter(|_| wants_spare_node).unwrap_or(self.model.sizes[0])
    }

    fn fill_clients(&self, clients: &mut Section<'_, ClientsSpec>, timing: &Timing) {
        let written = section(&self.document.clients);
        let is_closed = written.is_none_or(|it| it.rate.is_none());
        let retry = percent(timing.unit, 200);
        let timeout = written.and_then(|it| given(&it.timeout)).filter(|it| !it.is_zero());
        let retry = timeout.map_or(retry, |it| default_retry(retry, it, self.document));
        clients
            .fill(key!(count), 4)
            .fill_if(is_closed, key!(think), uniform(timing.unit, 10, 100))
            .fill(key!(timeout), timing.timeout)
            .fill(key!(retry), retry)
            .fill(key!(until), timing.chaos.saturating_add(timing.clients_stop));
        if written.is_some_and(|it| it.mix.is_some()) {
            return;
        }
        let operations = self.metadata.operations.iter().enumerate();
        for (index, name) in operations.filter(|(_, name)| self.model.sends(name)) {
            clients
                .section(key!(mix))
                .push(name, PercentOrWeight::Weight(weight(self.metadata, index)));
        }
    }

    /// Fails if the scenario leaves out a workload that the protocol has no default for.
    fn require_workload(&self, span: &Range<usize>) -> Result<(), Vec<ScenarioDiagnostic>> {
        let lacks_mix = section(&self.document.clients).is_none_or(|it| it.mix.is_none());
        let lacks_properties = section(&self.document.expect).is_none_or(|it| {
            it.always.is_none() && it.eventually.is_none() && it.violated.is_none()
        });
        let keys = match (self.has_clients && lacks_mix, lacks_properties) {
            _ if !self.model.faults.needs_workload => return Ok(()),
            (false, false) => return Ok(()),
            (true, false) => "`clients.mix`",
            (false, true) => "`expect.always`",
            (true, true) => "`clients.mix` and `expect.always`",
        };
        let message = format!(
            "{} cannot tell which operations and properties these nodes support",
            self.requester
        );
        let help = format!("add {keys}; `sim list {}` shows the choices", self.metadata.name);
        Err(vec![ScenarioDiagnostic::at(span.clone(), message).help(help)])
    }

    const fn tolerates(&self, class: FaultClass) -> bool {
        self.model.faults.tolerates(class)
    }

    /// Returns `hundredths` percent of the model's latency, but at most `hundredths` milliseconds, because a slow network
    /// does not imply slow disks.
    fn disk_time(&self, hundredths: u64) -> Duration {
        percent(self.model.faults.latency, hundredths).min(Duration::from_millis(hundredths))
    }
}

/// Returns whether clients should send random requests. If the scenario has a `script`, they only do so if it also has a
/// `clients` section and no script line is assigned to a client with `by`.
fn has_clients(document: &ScenarioDocument, metadata: &ProtocolMetadata) -> bool {
    if document.clients.is_none() {
        return document.script.is_none() && !metadata.operations.is_empty();
    }
    let mut lines = section(&document.script).into_iter().flatten();
    lines.all(|line| line.value.as_ref().is_none_or(|line| line.by.is_none()))
}

fn keeps_written_links(document: &ScenarioDocument) -> bool {
    section(&document.network).is_some_and(|it| it.links.is_some() || it.regions.is_some())
        && section(&document.swarm).is_none_or(|ranges| {
            let network = section(&ranges.network);
            ranges.priorities.is_none() && network.is_none_or(|it| it.latency.is_none())
        })
}

/// Sets the length of each phase. Returns an error if the written calm phase would end before the default time limits.
fn fill_run(
    run: &mut Section<'_, RunSpec>,
    document: &ScenarioDocument,
    timing: &Timing,
) -> Option<ScenarioDiagnostic> {
    run.fill(key!(chaos), timing.chaos).fill(key!(calm), timing.calm);
    let calm = run.value(key!(calm)).filter(|calm| !calm.is_zero() && **calm < timing.calm)?;
    // Otherwise, each of those limits would be a further error.
    *calm = timing.calm;
    let written = section(&document.run)?.calm.as_ref()?;
    let what = "the calm phase is too short for the default liveness limits";
    let help =
        write(timing.calm.to_string()).or("set or remove the limits under `expect.eventually`");
    Some(ScenarioDiagnostic::at(written.span.clone(), what).help(help))
}

/// Builds a range of durations from two percentages of `unit`. With the default unit, they are milliseconds.
const fn range(unit: Duration, from: u64, to: u64) -> InclusiveRange<Duration> {
    InclusiveRange { from: percent(unit, from), to: percent(unit, to) }
}

const fn uniform(unit: Duration, from: u64, to: u64) -> DelayDistribution {
    DelayDistribution::Uniform { from: percent(unit, from), to: percent(unit, to) }
}
