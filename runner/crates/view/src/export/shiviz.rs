//! A run as a log that ShiViz draws (<https://bestchai.bitbucket.io/shiviz/>): each event with the vector clock of its
//! place. The first line is the expression with which ShiViz parses the others. The second line is empty, since there
//! is one execution.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::rc::Rc;

use sim_core::world::Endpoint;

use sim_record::chronicle::{Chronicle, EventId, WORLD};

/// The expression with which ShiViz parses the log.
const EXPRESSION: &str = r"(?<host>\S*) (?<clock>{.*})\n(?<event>.*)";

/// A vector clock: the number of known events of each place, in the order of [`Lanes`].
type Clock = Rc<[u32]>;

/// The world and all places, by name.
struct Lanes {
    names: BTreeMap<String, usize>,
    /// Of each place of the run, and then of the world, its number in a clock.
    numbers: Vec<usize>,
}

impl Lanes {
    fn of(run: &Chronicle) -> Self {
        let names = run.places.iter().map(|place| run.name(*place)).chain([WORLD.into()]);
        let names: Vec<String> = names.collect();
        let sorted = names.iter().cloned().collect::<BTreeSet<String>>().into_iter().zip(0..);
        let sorted: BTreeMap<String, usize> = sorted.collect();
        Self { numbers: names.iter().map(|name| sorted[name]).collect(), names: sorted }
    }

    fn number(&self, run: &Chronicle, place: Option<Endpoint>) -> usize {
        let index = place.and_then(|place| run.index(place));
        self.numbers[index.unwrap_or(run.places.len())]
    }
}

pub(super) fn write(run: &Chronicle, out: &mut dyn io::Write) -> io::Result<()> {
    write!(out, "{EXPRESSION}\n\n")?;
    let (lanes, last_use) = (Lanes::of(run), last_use(run));
    // Faults do not depend on one another, but ShiViz treats the world as a place like any other: its clock includes
    // all earlier faults.
    let nothing: Clock = vec![0; lanes.names.len()].into();
    let mut last = vec![nothing; lanes.names.len()];
    // The clocks that a later event needs, and for each event those that it needs last.
    let mut clocks: BTreeMap<EventId, Clock> = BTreeMap::new();
    for id in (0..run.events.len()).map(EventId) {
        let event = run.event(id);
        let own = lanes.number(run, event.place);
        let mut clock = last[own].to_vec();
        for cause in run.causes(id) {
            let heard = &clocks[&cause];
            clock.iter_mut().zip(&**heard).for_each(|(known, heard)| *known = (*known).max(*heard));
            if last_use[cause.0] == id {
                clocks.remove(&cause);
            }
        }
        clock[own] += 1;
        let known = lanes.names.iter().filter(|(_, place)| clock[**place] > 0);
        let known: BTreeMap<&str, u32> = known.map(|(name, at)| (&**name, clock[*at])).collect();
        write!(out, "{} ", run.whose(id))?;
        serde_json::to_writer(&mut *out, &known)?;
        writeln!(out, "\n{} {}", event.time, run.headline(id).replace('\n', " "))?;
        let clock: Clock = clock.into();
        last[own] = Rc::clone(&clock);
        if last_use[id.0] > id {
            clocks.insert(id, clock);
        }
    }
    Ok(())
}

/// For each event the last one that depends on it directly; itself if there is none.
fn last_use(run: &Chronicle) -> Vec<EventId> {
    let mut last: Vec<EventId> = (0..run.events.len()).map(EventId).collect();
    for id in (0..run.events.len()).map(EventId) {
        run.causes(id).for_each(|cause| last[cause.0] = id);
    }
    last
}
