//! The disk faults that a swarm draws.

use sim_core::swarm::{Decay, Disks, Outages, Span};
use sim_core::time::{Duration, Time};

use super::checker::Checker;
use super::swarm;
use crate::scenario::de::At;
use crate::scenario::remedy::set;
use crate::scenario::schema::{Maybe, SwarmDecay, SwarmDisk, SwarmFaults, SwarmPause};

/// The disk faults that a swarm may draw.
pub(super) fn drawn(
    check: &mut Checker<'_>,
    disk: Option<&SwarmDisk>,
    faults: Option<&SwarmFaults>,
    chaos: Time,
) -> Disks {
    let mut disks = Disks {
        torn_write: disk.and_then(|disk| swarm::span(&disk.torn_write)),
        lose_unsynced: disk.and_then(|disk| swarm::span(&disk.lose_unsynced)),
        ..Disks::healthy()
    };
    let Some(faults) = faults else { return disks };
    disks.fails = swarm::outages(check, "disk_fails", &faults.disk_fails, chaos);
    disks.full = swarm::outages(check, "disk_full", &faults.disk_full, chaos);
    if let Some((slow, fsync)) = slow_ones(check, faults, chaos) {
        (disks.slow, disks.slow_fsync) = (Some(slow), fsync);
    }
    disks.rots = decay(check, "disk_rots", &faults.disk_rots, chaos);
    disks.forgets = decay(check, "disk_forgets", &faults.disk_forgets, chaos);
    disks
}

fn slow_ones(
    check: &mut Checker<'_>,
    faults: &SwarmFaults,
    chaos: Time,
) -> Option<(Outages, Span<Duration>)> {
    let at = faults.disk_slow.as_ref()?;
    let spec = at.value.as_ref()?;
    let as_pause = At {
        value: Some(SwarmPause {
            every: spec.every.clone(),
            lasting: spec.lasting.clone(),
            at_most: spec.at_most.clone(),
        }),
        span: at.span.clone(),
    };
    let outages = swarm::outages(check, "disk_slow", &Some(as_pause), chaos);
    if spec.fsync.is_none() {
        check.error(&at.span, "`disk_slow` lacks `fsync`", set("fsync", "20ms..200ms"));
    }
    Some((outages?, swarm::span(&spec.fsync)?))
}

fn decay(
    check: &mut Checker<'_>,
    what: &str,
    field: &Maybe<SwarmDecay>,
    chaos: Time,
) -> Option<Decay> {
    let at = field.as_ref()?;
    let spec = at.value.as_ref()?;
    let every = swarm::how_often(check, what, at, &spec.every, chaos);
    let at_most = swarm::at_most(check, at, &spec.at_most);
    Some(Decay { every: every?, at_most: at_most? })
}
