//! Fills in the `swarm` section with a range for everything that the scenario does not pin.

use sim_core::Duration;
use sim_core::chance::Probability;
use sim_core::internal::units::{InclusiveRange, PartsPerMillion};
use sim_core::subject::FaultClass;

use super::faults::DefaultFaults;
use super::section::{Key, Section, key};
use super::timing::Timing;
use super::{Inputs, range};
use crate::compile::{given, section};
use crate::read::schema::{
    ClockSpec, DiskParameterRanges, NetworkParameterRanges, NetworkSpec, OptionalField, SwarmSpec,
    WorkloadParameterRanges,
};

pub(super) struct DefaultRanges<'a> {
    inputs: &'a Inputs<'a>,
    timing: &'a Timing,
    pinned: Vec<String>,
}

/// Whether a top-level section of the scenario has this field.
fn is_written<S, T>(within: &OptionalField<S>, field: fn(&S) -> &OptionalField<T>) -> bool {
    section(within).is_some_and(|it| field(it).is_some())
}

const fn up_to(percent: u32) -> InclusiveRange<Probability> {
    InclusiveRange { from: Probability::NEVER, to: Probability::from_percent(percent) }
}

impl<'a> DefaultRanges<'a> {
    /// Fills in the section, and returns the keys that the scenario pins.
    pub(super) fn fill(
        swarm: &mut Section<'_, SwarmSpec>,
        inputs: &'a Inputs<'a>,
        timing: &'a Timing,
    ) -> Vec<String> {
        let mut ranges = Self { inputs, timing, pinned: Vec::new() };
        swarm.fill(key!(enable_chance), Probability::from_percent(70));
        ranges.sizes(swarm);
        ranges.network(&mut swarm.section(key!(network)));
        ranges.disk(&mut swarm.section(key!(disk)));
        let clock = &mut swarm.section(key!(clock));
        let bounds_skew = is_written(&inputs.document.clock, |it| &it.skew)
            || clock.has(key!(skew))
            || clock.removes(key!(skew));
        ranges.clock(clock);
        if inputs.has_clients {
            ranges.workloads(&mut swarm.section(key!(clients)));
        }
        DefaultFaults { inputs, unit: timing.fault_unit, bounds_skew }.fill(swarm);
        ranges.pinned
    }

    fn sizes(&mut self, swarm: &mut Section<'_, SwarmSpec>) {
        let model = &self.inputs.model;
        let is_default = !swarm.has(key!(node_count)) && !swarm.removes(key!(node_count));
        if is_default && !model.refused_sizes.is_empty() {
            let sizes = Vec::from_iter(model.refused_sizes.iter().map(ToString::to_string));
            let sizes = sizes.join(" or ");
            self.pinned.push(format!("nodes (never {sizes}, since `config` does not allow that)"));
        }
        swarm.fill_list(key!(node_count), model.sizes.iter().copied());
    }

    /// Gives a key its default range, or records that a value in the top-level section `name` pins it.
    fn vary<S, T>(
        &mut self,
        (name, ranges): (&str, &mut Section<'_, S>),
        key: Key<S, T>,
        range: T,
        is_pinned: bool,
    ) {
        if !is_pinned || ranges.removes(key) {
            ranges.fill(key, range);
            return;
        }
        let when = match (ranges.has(key), name) {
            (false, _) => "",
            (true, "network") => " (in the calm phase and in runs that draw none)",
            (true, _) => " (in runs that draw none)",
        };
        self.pinned.push(format!("{name}.{}{when}", key.name));
    }

    fn network(&mut self, ranges: &mut Section<'_, NetworkParameterRanges>) {
        let none = NetworkSpec::default();
        let written = section(&self.inputs.document.network).unwrap_or(&none);
        let latency = range(self.inputs.model.faults.latency, 1, 100);
        self.vary(("network", ranges), key!(latency), latency, written.latency.is_some());
        let chances: [(Key<NetworkParameterRanges, _>, _, _, _); 3] = [
            (key!(loss), FaultClass::MessageLoss, 20, given(&written.loss)),
            (key!(duplicate), FaultClass::Duplication, 20, given(&written.duplicate)),
            (key!(reorder), FaultClass::Reordering, 30, given(&written.reorder)),
        ];
        for (key, class, most, written) in chances {
            if !self.inputs.tolerates(class) {
                continue;
            }
            self.vary(("network", ranges), key, up_to(most), written.is_some());
            // Unlike no range, a range of one value keeps the faults that target single kinds of messages.
            if let Some(chance) = written.filter(|chance| !chance.is_never()) {
                ranges.fill(key, InclusiveRange { from: chance, to: chance });
            }
        }
    }

    fn disk(&mut self, ranges: &mut Section<'_, DiskParameterRanges>) {
        let written = &self.inputs.document.disk;
        let fsync = InclusiveRange { from: Duration::ZERO, to: self.inputs.disk_time(20) };
        self.vary(("disk", ranges), key!(fsync), fsync, is_written(written, |it| &it.fsync));
        if self.inputs.tolerates(FaultClass::Restarts) {
            let is_pinned = is_written(written, |it| &it.lose_unsynced);
            self.vary(("disk", ranges), key!(lose_unsynced), up_to(100), is_pinned);
            let is_pinned = is_written(written, |it| &it.torn_write);
            self.vary(("disk", ranges), key!(torn_write), up_to(50), is_pinned);
        }
    }

    fn clock(&mut self, ranges: &mut Section<'_, ClockSpec>) {
        let written = &self.inputs.document.clock;
        if self.inputs.tolerates(FaultClass::ClockSkew) {
            let skew = range(self.timing.fault_unit, 0, 2_000);
            self.vary(("clock", ranges), key!(skew), skew, is_written(written, |it| &it.skew));
        }
        if self.inputs.tolerates(FaultClass::ClockDrift) {
            let drift = InclusiveRange { from: PartsPerMillion(0), to: PartsPerMillion(200) };
            self.vary(("clock", ranges), key!(drift), drift, is_written(written, |it| &it.drift));
        }
    }

    fn workloads(&mut self, ranges: &mut Section<'_, WorkloadParameterRanges>) {
        let written = &self.inputs.document.clients;
        if !is_written(written, |it| &it.rate) {
            let think = range(self.timing.unit, 5, 200);
            self.vary(("clients", ranges), key!(think), think, is_written(written, |it| &it.think));
        }
        let keys = ranges.list([1, 2, 3, 10, 30]);
        self.vary(("clients", ranges), key!(keys), keys, is_written(written, |it| &it.keys));
        // Restrict each run to a random subset of the operations only if nodes start quickly. Some subsets test very
        // little, such as writes without any reads, and runs with a slow startup are too expensive to waste on them.
        ranges.fill_if(self.inputs.model.faults.startup.is_zero(), key!(mix), "some".into());
        ranges.fill(key!(final_reads), true);
    }
}
