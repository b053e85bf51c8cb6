//! Chooses the properties that `swarm: all` adds to `expect`, and explains which ones it leaves out.

use sim_core::Duration;
use sim_core::internal::check::builtin;
use sim_core::internal::engine::PropertyKind;
use sim_core::subject::FaultClass;
use sim_text::suggest;

use super::Inputs;
use super::section::{Section, key};
use super::timing::{MAX_LASTING_LOSS, Timing, excessive_round_trip, written_loss};
use crate::compile::{given, section};
use crate::model::durations::percent;
use crate::model::preset::{ALL, AdminSource};
use crate::model::requester::Requester;
use crate::read::schema::{ExpectationsSpec, PercentOrWeight, ScenarioDocument};

/// The properties that are checked without being named in the scenario.
pub(super) struct DefaultProperties {
    /// The entries to add to `expect.always`.
    always: Vec<String>,
    /// The unguaranteed invariants that the scenario names beside `all`.
    opted_in: Vec<&'static str>,
    /// The liveness properties that get a default time limit.
    pub(super) liveness: Vec<&'static str>,
    /// The liveness properties whose time limit counts from the last request.
    pub(super) undone_by_requests: Vec<&'static str>,
    /// The liveness properties whose written time limit does not apply.
    replaced: Vec<&'static str>,
    /// Whether the scenario lists all of its properties itself.
    pub(super) is_explicit: bool,
    /// Whether the liveness properties only hold if the administrative requests in `clients.mix` stop with the faults.
    pub(super) need_admin_to_stop: bool,
    /// The warnings about defaults that are not checked.
    pub(super) warnings: Vec<String>,
    requester: Requester,
}

/// Returns the time limits under `expect.eventually`.
pub(super) fn written_limits(
    document: &ScenarioDocument,
) -> impl Iterator<Item = (&str, Duration)> {
    let limits = section(&document.expect).and_then(|expect| section(&expect.eventually));
    let limits = limits.into_iter().flat_map(|limits| &limits.0);
    limits.filter_map(|(name, limit)| Some((name.value.as_deref()?, limit.value?)))
}

impl DefaultProperties {
    pub(super) fn new(inputs: &Inputs<'_>, target: &mut Section<'_, ExpectationsSpec>) -> Self {
        let Inputs { document, metadata, model, .. } = inputs;
        let expect = section(&document.expect);
        let lists = [expect.map(|it| &it.always), expect.map(|it| &it.violated)];
        let [always, violated] = lists.map(|list| -> Option<Vec<&str>> {
            Some(section(list?)?.0.iter().filter_map(|name| name.value.as_deref()).collect())
        });
        let has_all = always.as_ref().is_some_and(|names| names.contains(&ALL));
        // A scenario that expects a violation gets no defaults, because one of them could stop the run first.
        let is_explicit =
            (always.is_some() && !has_all) || violated.is_some() || model.faults.needs_workload;
        let is_named = |name: &str| {
            let mut entries = always.iter().chain(&violated).flatten();
            entries.any(|entry| entry.strip_prefix("not ").unwrap_or(entry).trim() == name)
                || written_limits(document).any(|(written, _)| written == name)
        };
        let (mut invariants, mut liveness) = (Vec::new(), Vec::new());
        liveness.extend(inputs.has_clients.then_some(builtin::REPLY));
        for property in metadata.properties.iter().filter(|_| !model.faults.needs_workload) {
            match property.kind {
                PropertyKind::Eventually => liveness.push(property.name),
                PropertyKind::EachStep | PropertyKind::History => invariants.push(property.name),
            }
        }
        invariants.retain(|name| !metadata.opt_in_properties.contains(name));
        let mut defaults = Self {
            always: Vec::new(),
            opted_in: Vec::new(),
            liveness: Vec::new(),
            undone_by_requests: model.undone_by_requests.clone(),
            replaced: Vec::new(),
            is_explicit,
            need_admin_to_stop: false,
            warnings: Vec::new(),
            requester: inputs.requester,
        };
        let is_early = |name: &str| builtin::EARLY_WARNINGS.contains(&name);
        if !is_explicit {
            let is_opt_in = |name: &&str| !model.guarantees(name) && !is_early(name);
            defaults.opted_in = invariants.iter().copied().filter(is_opt_in).collect();
        }
        let keeps_invariants = !target.removes(key!(always));
        invariants.retain(|name| keeps_invariants && !is_named(name));
        // An unknown name stays among the limits, so that it is reported.
        let mut limits = target.section(key!(eventually));
        let known = metadata.properties.iter().map(|it| it.name).chain([builtin::REPLY]);
        let removed: Vec<&str> = known.filter(|name| limits.take_removal(name)).collect();
        let keeps_list = inputs.requester.replaces_limits()
            && expect.is_some_and(|it| it.always.is_some() || it.eventually.is_some());
        if keeps_list {
            liveness.clear();
            defaults.replace_limits(inputs);
        }
        liveness.retain(|name| !removed.contains(name) && !is_named(name));

        if is_explicit && keeps_list {
            defaults.fit(inputs);
            return defaults;
        }
        if is_explicit {
            invariants.retain(|name| !has_all || is_early(name));
            let left_out = invariants.into_iter().chain(liveness).filter(|it| model.guarantees(it));
            defaults.warn(left_out, "`expect` lists its own properties");
            return defaults;
        }
        let is_lost = |name: &&str| {
            !model.guarantees(name) && !metadata.fault_model.unguaranteed.contains(name)
        };
        let lost = invariants.iter().chain(&liveness).copied().filter(is_lost);
        defaults.warn(lost, "the protocol guarantees less in this configuration");

        defaults.always.extend((keeps_invariants && !has_all).then(|| ALL.to_owned()));
        for name in invariants {
            if !model.guarantees(name) {
                defaults.always.push(format!("not {name}"));
            } else if is_early(name) {
                defaults.always.push(name.to_owned());
            }
        }
        liveness.retain(|name| model.guarantees(name));
        defaults.liveness.extend(liveness);
        defaults.fit(inputs);
        defaults
    }

    /// Treats the listed liveness properties like defaults, because a script may satisfy one that other requests do not.
    fn replace_limits(&mut self, Inputs { document, metadata, model, .. }: &Inputs<'_>) {
        let own = metadata.properties.iter().filter(|it| it.kind == PropertyKind::Eventually);
        let known = std::iter::once(builtin::REPLY).chain(own.map(|it| it.name));
        let is_listed = |name: &&str| written_limits(document).any(|(listed, _)| listed == *name);
        self.replaced = known.filter(is_listed).collect();
        self.liveness.clone_from(&self.replaced);
        self.leave_out(
            |it| !model.guarantees(it),
            "the protocol guarantees less for generated requests",
        );
    }

    /// Returns the time limits under `expect.eventually` that apply as they are written.
    pub(super) fn kept_limits<'d>(
        &self,
        document: &'d ScenarioDocument,
    ) -> impl Iterator<Item = (&'d str, Duration)> {
        written_limits(document).filter(|(name, _)| !self.replaced.contains(name))
    }

    /// Leaves out the liveness properties that a correct protocol may violate in this scenario.
    fn fit(&mut self, inputs: &Inputs<'_>) {
        self.fit_to_cluster(inputs);
        self.fit_to_workload(inputs);
    }

    /// Leaves out the liveness properties if a correct protocol need not make progress in the scenario's cluster.
    fn fit_to_cluster(&mut self, Inputs { document, model, .. }: &Inputs<'_>) {
        if model.loses_needed_node {
            let reason = "a crash under `faults` has no `until`, but the protocol needs every node to return";
            self.leave_out(|_| true, reason);
        }
        // A protocol that assumes reliable links keeps its properties, so that the run shows what the loss breaks.
        if written_loss(document) > MAX_LASTING_LOSS
            && model.faults.tolerates(FaultClass::MessageLoss)
        {
            let contrast = match self.requester {
                Requester::Swarm => ", unlike `swarm.network.loss`,",
                Requester::Table { .. } => "",
            };
            let reason =
                format!("`network.loss` exceeds {MAX_LASTING_LOSS} and{contrast} never ends");
            self.leave_out(|_| true, &reason);
        }
        if let Some(round_trip) = excessive_round_trip(document, &model.faults) {
            let reason = format!(
                "a round trip can take {round_trip} with this network and disk, but the protocol's \
                 timeouts under `config` allow {}",
                model.faults.shortest_timeout
            );
            self.leave_out(|_| true, &reason);
        }
    }

    /// Leaves out the liveness properties that a correct protocol may violate under the scenario's workload.
    fn fit_to_workload(&mut self, inputs: &Inputs<'_>) {
        let Inputs { document, metadata, model, .. } = inputs;
        let clients = section(&document.clients);
        let sent: Vec<&str> = match clients.and_then(|clients| section(&clients.mix)) {
            Some(mix) => {
                let sent = mix.0.iter().filter(|(_, share)| share.value.is_some_and(is_positive));
                sent.filter_map(|(name, _)| name.value.as_deref()).collect()
            }
            None => metadata.operations.iter().copied().filter(|name| model.sends(name)).collect(),
        };
        let (optional, ordinary): (Vec<&str>, Vec<&str>) =
            sent.iter().partition(|name| model.may_not_answer(name));
        // A `reply` that the scenario names applies to every request of its mix.
        let may_stop = inputs.admin == AdminSource::WrittenMix
            && self.liveness.contains(&builtin::REPLY)
            && !ordinary.is_empty();
        match optional.iter().find(|name| !(may_stop && model.recovers_from(name))) {
            Some(name) => self.leave_out(|_| true, &format!("`{name}` requests need not complete")),
            None => self.need_admin_to_stop = !optional.is_empty(),
        }
        if let Some(name) = sent.iter().find(|name| model.may_refuse(name)) {
            self.leave_out(|it| it == builtin::REPLY, &format!("`{name}` requests are refused"));
        }
        let timeout = clients.and_then(|clients| given(&clients.timeout));
        if timeout.is_some_and(|it| it < percent(model.faults.timeout_or_default(), 50)) {
            let reason = "`clients.timeout` is much shorter than a correct reply may take";
            self.leave_out(|it| it == builtin::REPLY, reason);
        }
        let until = clients.and_then(|clients| given(&clients.until));
        if until.is_some_and(|until| until <= Timing::chaos(document, &model.faults)) {
            let needs_requests = !model.faults.tolerates(FaultClass::SilentClients);
            let reason = "the clients stop before the faults do";
            self.leave_out(|it| needs_requests || it == builtin::REPLY, reason);
        }
    }

    fn leave_out(&mut self, is_affected: impl Fn(&str) -> bool, reason: &str) {
        let left_out: Vec<&str> = self.liveness.extract_if(.., |name| is_affected(name)).collect();
        self.warn(left_out.into_iter(), reason);
    }

    fn warn(&mut self, left_out: impl Iterator<Item = &'static str>, reason: &str) {
        let names: Vec<&str> = left_out.collect();
        if !names.is_empty() {
            let names = suggest::list(names, "or");
            self.warnings.push(format!("{reason}, so {} does not check {names}", self.requester));
        }
    }

    /// Adds the properties to `expect`.
    pub(super) fn fill(&self, expect: &mut Section<'_, ExpectationsSpec>, timing: &Timing) {
        let added = expect.list(self.always.iter().cloned());
        if let Some(written) = expect.value(key!(always)) {
            // `all` covers these, because they are not excluded.
            written
                .0
                .retain(|it| it.value.as_deref().is_none_or(|it| !self.opted_in.contains(&it)));
            written.0.extend(added.0);
        } else {
            expect.fill_if(!self.always.is_empty(), key!(always), added);
        }
        if let Some(limits) = expect.value(key!(eventually)) {
            let is_kept = |name: &str| !self.replaced.contains(&name);
            limits.0.retain(|(name, _)| name.value.as_deref().is_none_or(is_kept));
        }
        for &name in &self.liveness {
            expect.section(key!(eventually)).push(name, timing.limit(name, self));
        }
        if expect.value(key!(eventually)).is_some_and(|limits| limits.0.is_empty()) {
            expect.clear(key!(eventually));
        }
    }
}

const fn is_positive(share: PercentOrWeight) -> bool {
    match share {
        PercentOrWeight::Percent(share) => !share.is_never(),
        PercentOrWeight::Weight(weight) => weight > 0,
    }
}
