//! Exports a run as a ShiViz log (<https://bestchai.bitbucket.io/shiviz/>), in which each event has a vector clock. The
//! first line of the file is the regular expression used to parse the log. The second line, which would give the
//! delimiter between executions, is empty because there is only one execution.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write as _};
use std::rc::Rc;

use serde::Serializer as _;
use sim_core::internal::plan::Endpoint;
use sim_run::trace::run_trace::{ENVIRONMENT, EventId, RunTrace};

use super::Buffered;

/// The regular expression that ShiViz uses to parse the log.
const EXPRESSION: &str = r"(?<host>\S*) (?<clock>{.*})\n(?<event>.*)";

/// A vector clock, indexed as described by [`VectorClockIndices`].
type VectorClock = Rc<[u32]>;

/// Assigns each node and client an index in the vector clock. Global events share one additional index.
struct VectorClockIndices {
    names: BTreeMap<String, usize>,
    /// The vector clock index of each endpoint. The last element is the index for global events.
    numbers: Vec<usize>,
}

impl VectorClockIndices {
    fn of(run: &RunTrace) -> Self {
        let names = run.places.iter().map(|place| run.name(*place)).chain([ENVIRONMENT.into()]);
        let names: Vec<String> = names.collect();
        let sorted = names.iter().cloned().collect::<BTreeSet<String>>().into_iter().zip(0..);
        let sorted: BTreeMap<String, usize> = sorted.collect();
        Self { numbers: names.iter().map(|name| sorted[name]).collect(), names: sorted }
    }

    fn number(&self, run: &RunTrace, place: Option<Endpoint>) -> usize {
        let index = place.and_then(|place| run.index(place));
        self.numbers[index.unwrap_or(run.places.len())]
    }
}

pub(super) fn write(run: &RunTrace, out: &mut Buffered<'_>) -> io::Result<()> {
    write!(out, "{EXPRESSION}\n\n")?;
    let (lanes, last_use) = (VectorClockIndices::of(run), last_use(run));
    // Faults are independent, but ShiViz treats them as events on one host, so each fault's clock includes all earlier
    // faults.
    let nothing: VectorClock = vec![0; lanes.names.len()].into();
    let mut last = vec![nothing; lanes.names.len()];
    // The vector clocks of past events. To save memory, an event's clock is only kept until the last event that depends
    // on it has been written.
    let mut clocks: BTreeMap<EventId, VectorClock> = BTreeMap::new();
    for id in (0..run.events.len()).map(EventId) {
        let event = run.event(id);
        let own = lanes.number(run, event.place);
        let mut clock = last[own].to_vec();
        for cause in run.causes(id) {
            let received = &clocks[&cause];
            clock
                .iter_mut()
                .zip(&**received)
                .for_each(|(known, received)| *known = (*known).max(*received));
            if last_use[cause.0] == id {
                clocks.remove(&cause);
            }
        }
        clock[own] += 1;
        let known = lanes.names.iter().map(|(name, at)| (name, clock[*at]));
        write!(out, "{} ", run.whose(id))?;
        serde_json::Serializer::new(&mut *out)
            .collect_map(known.filter(|(_, count)| *count > 0))?;
        writeln!(out, "\n{} {}", event.time, run.headline(id).replace('\n', " "))?;
        let clock: VectorClock = clock.into();
        last[own] = Rc::clone(&clock);
        if last_use[id.0] > id {
            clocks.insert(id, clock);
        }
    }
    Ok(())
}

/// Returns, for each event, the last event that directly depends on it. An event with no dependents maps to itself.
fn last_use(run: &RunTrace) -> Vec<EventId> {
    let mut last: Vec<EventId> = (0..run.events.len()).map(EventId).collect();
    for id in (0..run.events.len()).map(EventId) {
        run.causes(id).for_each(|cause| last[cause.0] = id);
    }
    last
}
