//! The replies that properties judge. In each run one reply is swapped for another one that the same kind of request got
//! earlier, and a property has to notice. Not every swap is a mistake, since two replies may both be right: so a kind of
//! request counts as judged if one swap is noticed.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::atomic::Ordering;

use anyhow::Context as _;
use sim_core::subject::Point;

use super::{ZooOptions, path_of};
use crate::threads::in_parallel;
use sim_core::check::builtin::NO_PANIC;
use sim_record::outcome::Verdict;
use sim_record::run::catalogue::{Catalogue, Entry};
use sim_record::run::prepared::Prepared;
use sim_scenario::Source;

/// The runs of a protocol in which a reply is swapped.
pub struct Swaps {
    protocol: &'static str,
    /// The kinds of requests whose replies cannot be judged, each with the reason.
    unjudged: &'static [Point],
    scenario: Box<dyn Prepared>,
}

/// The swapped replies to one kind of request.
#[derive(Clone, Debug)]
pub struct Swapped {
    /// The protocol's name.
    pub protocol: &'static str,
    /// The words of the request.
    pub kind: String,
    /// The number of runs in which a reply to it was swapped.
    pub runs: u64,
    /// The number of these that violated a property.
    pub noticed: u64,
    /// The property that noticed most of them.
    pub by: Option<&'static str>,
    /// Why it cannot be judged, if the protocol says so.
    pub excuse: Option<&'static str>,
}

/// Fewer swaps than this say nothing.
const ENOUGH: u64 = 5;

/// The protocols of these names that have a swarm, or all of them.
pub fn swaps(catalogue: &Catalogue, names: &[String], folder: &Path) -> anyhow::Result<Vec<Swaps>> {
    let is_wanted =
        |entry: &&dyn Entry| names.is_empty() || names.iter().any(|it| it == entry.name());
    let mut swaps = Vec::new();
    for entry in catalogue.entries().filter(is_wanted) {
        let path = path_of(folder, &format!("{}/swarm", entry.name()));
        if Source::exists(&path, catalogue.scenarios()) {
            let about = || format!("cannot swap replies of {}", entry.name());
            let source = catalogue.read(&path).with_context(about)?;
            let scenario = catalogue.prepare(&source).with_context(about)?;
            swaps.push(Swaps { protocol: entry.name(), unjudged: entry.unjudged(), scenario });
        }
    }
    Ok(swaps)
}

/// Swaps replies in so many runs of each protocol. Protocols whose runs were stopped have no results.
pub fn swap(swaps: &[Swaps], runs: u64, options: &ZooOptions<'_>) -> Vec<Swapped> {
    let swap = |place: usize| swaps[place].run(runs, options);
    let swapped = in_parallel(options.jobs, swaps.len(), || swap, |_| false);
    swapped.into_iter().flatten().flatten().collect()
}

impl Swaps {
    fn run(&self, runs: u64, options: &ZooOptions<'_>) -> Option<Vec<Swapped>> {
        let mut kinds: BTreeMap<String, (u64, BTreeMap<&'static str, u64>)> = BTreeMap::new();
        let mut worker = self.scenario.worker();
        for seed in 0..runs {
            if options.stop.load(Ordering::Relaxed) {
                return None;
            }
            let (outcome, kind) = worker.run_swapped(seed);
            let Some(kind) = kind else { continue };
            let (swapped, noticed) = kinds.entry(kind).or_default();
            *swapped += 1;
            if let Verdict::Violated(violation) = &outcome.verdict {
                *noticed.entry(violation.property).or_default() += 1;
            }
        }
        let swapped = kinds.into_iter().map(|(kind, (runs, noticed))| Swapped {
            protocol: self.protocol,
            excuse: self.unjudged.iter().find(|it| it.name == kind).map(|it| it.about),
            kind,
            runs,
            noticed: noticed.values().sum(),
            by: noticed.iter().max_by_key(|(_, count)| **count).map(|(property, _)| *property),
        });
        Some(swapped.collect())
    }
}

impl Swapped {
    /// Why the result is not as expected.
    pub fn wrong(&self) -> Option<String> {
        let Self { protocol, kind, runs, noticed, excuse, .. } = self;
        match (excuse, noticed) {
            (None, 0) if *runs >= ENOUGH => Some(format!(
                "no property of {protocol} checks the replies to `{kind}`: {runs} were replaced with wrong ones, and none was detected"
            )),
            // A client that panics at a wrong reply does not check it.
            (Some(_), 1..) if self.by != Some(NO_PANIC) => Some(format!(
                "{protocol} declares that the replies to `{kind}` cannot be checked, but a property does check them"
            )),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_kind_of_reply_that_nothing_judges_is_reported() {
        let wrong = |runs, noticed, excuse| {
            let (protocol, kind, by) = ("raft", String::from("Get"), None);
            Swapped { protocol, kind, runs, noticed, by, excuse }.wrong()
        };
        assert_eq!(
            [wrong(9, 1, None), wrong(4, 0, None), wrong(9, 0, Some("why"))],
            [None, None, None]
        );
        assert!(wrong(9, 0, None).is_some_and(|why| why.starts_with("no property of raft checks")));
        assert!(wrong(9, 1, Some("why")).is_some(), "an excuse that no longer holds");
    }
}
