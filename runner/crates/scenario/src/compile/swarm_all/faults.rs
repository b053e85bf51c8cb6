//! Fills in `swarm.faults` with every kind of fault that the model tolerates.

use sim_core::Duration;
use sim_core::chance::Probability;
use sim_core::internal::adversary::ByzantineBehaviour;
use sim_core::internal::units::InclusiveRange;
use sim_core::subject::{FaultClass, PermanentCrashTolerance};

use super::section::{Section, key};
use super::{Inputs, range};
use crate::compile::{given, section};
use crate::model::durations::{percent, slow_case};
use crate::model::preset::ALL;
use crate::model::swarm::{OutageTarget, PartitionShape};
use crate::read::schema::{RandomFaultsSpec, RandomOutageSpec, SwarmSpec};

type Faults<'a> = Section<'a, RandomFaultsSpec>;
/// A range of times in hundredths of the unit, which are milliseconds under the default model.
type Times = (u64, u64);

const OFTEN: Times = (500, 4_000);
const SELDOM: Times = (1_000, 5_000);
const ANY: &str = "any";
const MINORITY: &str = "minority";

pub(super) struct DefaultFaults<'a> {
    pub(super) inputs: &'a Inputs<'a>,
    pub(super) unit: Duration,
    /// Whether the scenario bounds the skew of the clocks. A jump would break any such bound.
    pub(super) bounds_skew: bool,
}

impl DefaultFaults<'_> {
    pub(super) fn fill(&self, swarm: &mut Section<'_, SwarmSpec>) {
        let faults = &mut swarm.section(key!(faults));
        self.links(faults);
        self.crashes(faults);
        if self.inputs.tolerates(FaultClass::Pauses) {
            self.outages(faults.section(key!(pause)), OFTEN, (10, 1_500));
        }
        self.clocks(faults);
        self.disks(faults);
        self.byzantine(faults);
        if !self.inputs.metadata.sites.is_empty() {
            faults.fill_list(key!(buggify), [ALL.into()]);
        }
        // Triggers and `majority_remains` crash, pause and isolate nodes, so they need all three kinds of faults.
        let may_disable =
            faults.has(key!(crash)) && faults.has(key!(pause)) && faults.has(key!(partition));
        self.triggered(faults, may_disable);
        let share = Probability::from_percent(25);
        swarm.fill_if(may_disable && self.minority_may_die(), key!(majority_remains), share);
    }

    const fn range(&self, (from, to): Times) -> InclusiveRange<Duration> {
        range(self.unit, from, to)
    }

    fn minority_may_die(&self) -> bool {
        self.inputs.model.faults.deaths == PermanentCrashTolerance::Minority
    }

    fn outages(&self, mut spec: Section<'_, RandomOutageSpec>, every: Times, lasting: Times) {
        spec.fill(key!(every), self.range(every))
            .fill(key!(lasting), self.range(lasting))
            .fill(key!(at_most), ANY.into());
    }

    fn links(&self, faults: &mut Faults<'_>) {
        if self.inputs.tolerates(FaultClass::Partitions) {
            faults
                .section(key!(partition))
                .fill(key!(every), self.range(OFTEN))
                .fill(key!(lasting), self.range((50, 3_000)))
                .fill_list(key!(shape), PartitionShape::ALL.map(|(name, _)| name.into()));
        }
        if self.inputs.tolerates(FaultClass::LongDelays) {
            faults
                .section(key!(clog))
                .fill(key!(every), self.range(SELDOM))
                .fill(key!(lasting), self.range((50, 2_000)))
                .fill(key!(swizzle), Probability::from_percent(50));
        }
    }

    fn crashes(&self, faults: &mut Faults<'_>) {
        let restarts = self.inputs.tolerates(FaultClass::Restarts);
        let (at_most, permanent) = match (restarts, self.minority_may_die()) {
            (true, true) => (ANY, 5),
            (true, false) => (ANY, 0),
            (false, true) => (MINORITY, 100),
            (false, false) => return,
        };
        // Without a disk, a kill is the same as a crash.
        let kills = if self.inputs.metadata.has_disk && restarts { 25 } else { 0 };
        faults
            .section(key!(crash))
            .fill(key!(every), self.range((300, 4_000)))
            .fill(key!(lasting), self.range((10, 2_000)))
            .fill(key!(at_most), at_most.into())
            .fill_list(key!(target), OutageTarget::ALL.map(|(name, _)| name.into()))
            .fill(key!(mid_step), Probability::from_percent(50))
            .fill(key!(permanent), Probability::from_percent(permanent))
            .fill(key!(kill), Probability::from_percent(kills));
    }

    fn clocks(&self, faults: &mut Faults<'_>) {
        if self.inputs.tolerates(FaultClass::StoppedClocks) {
            self.outages(faults.section(key!(clock_stops)), SELDOM, (10, 1_000));
        }
        if faults.has(key!(clock_jump))
            || self.inputs.tolerates(FaultClass::ClockJumps) && !self.bounds_skew
        {
            faults
                .section(key!(clock_jump))
                .fill(key!(every), self.range(OFTEN))
                .fill(key!(lasting), self.range((10, 2_000)))
                .fill(key!(by), self.range((10, 2_000)));
        }
    }

    fn disks(&self, faults: &mut Faults<'_>) {
        let Inputs { document, metadata, model, .. } = self.inputs;
        // A written entry is completed even if the configured cluster would not get this fault by default.
        let applies = |class, is_written| {
            metadata.has_disk && self.inputs.tolerates(class)
                || is_written && metadata.fault_model.tolerates(class)
        };
        if applies(FaultClass::DiskErrors, faults.has(key!(disk_fails))) {
            self.outages(faults.section(key!(disk_fails)), SELDOM, (1, 500));
        }
        if applies(FaultClass::DiskErrors, faults.has(key!(disk_full))) {
            self.outages(faults.section(key!(disk_full)), SELDOM, (1, 500));
        }
        if applies(FaultClass::SlowDisks, faults.has(key!(disk_slow))) {
            let written = section(&document.disk).and_then(|disk| given(&disk.fsync));
            let usual = written.map_or(Duration::ZERO, slow_case);
            let [from, to] =
                [20, 200].map(|it| usual.saturating_add(percent(model.faults.latency, it)));
            faults
                .section(key!(disk_slow))
                .fill(key!(every), self.range(SELDOM))
                .fill(key!(lasting), self.range((100, 1_000)))
                .fill(key!(at_most), ANY.into())
                .fill(key!(fsync), InclusiveRange { from, to });
        }
        if applies(FaultClass::DiskCorruption, faults.has(key!(disk_corruption))) {
            faults
                .section(key!(disk_corruption))
                .fill(key!(every), self.range((500, 5_000)))
                .fill(key!(at_most), MINORITY.into());
        }
    }

    fn byzantine(&self, faults: &mut Faults<'_>) {
        if !self.inputs.tolerates(FaultClass::Byzantine) {
            return;
        }
        let plain = ByzantineBehaviour::PLAIN.map(ByzantineBehaviour::name).into_iter();
        let forgeries =
            self.inputs.metadata.forging_behaviours().into_iter().map(ByzantineBehaviour::name);
        faults
            .section(key!(byzantine))
            .fill(key!(at_most), "f".into())
            .fill_list(key!(how), plain.chain(["late"]).chain(forgeries).map(String::from))
            .fill(key!(late), self.range((10, 2_000)));
    }

    /// Triggers can strike any number of nodes, so they are left out if crashes or pauses are restricted.
    fn triggered(&self, faults: &mut Faults<'_>, may_disable: bool) {
        let is_any = |limit: Option<&String>| limit.is_some_and(|limit| limit == ANY);
        let is_unrestricted = may_disable
            && is_any(faults.value(key!(crash)).and_then(|it| section(&it.at_most)))
            && is_any(faults.value(key!(pause)).and_then(|it| section(&it.at_most)));
        if !self.inputs.metadata.messages.is_empty()
            && (is_unrestricted || faults.has(key!(triggered)))
        {
            faults
                .section(key!(triggered))
                .fill_list(key!(at), ["messages".into()])
                .fill(key!(count), 3)
                .fill(key!(after), self.range((0, 50)))
                .fill(key!(lasting), self.range((10, 400)));
        }
    }
}
