//! Compiles a document: names become numbers, and everything is checked. All errors are recorded before the scenario is
//! rejected.

mod byzantine;
mod checker;
mod clients;
mod config;
mod doubtful;
mod expect;
mod explore;
mod fault_entry;
mod faults;
mod kinds;
mod measure;
mod network;
mod quorum;
mod review;
mod roles;
mod schedule;
mod sites;
mod swarm;
mod timeline;
mod topology;
mod traffic;
mod traps;

use std::ops::Range;

use sim_core::engine::{Facts, Terms};
use sim_core::time::{Duration, Time};
use sim_core::world::{Limits, World};
use sim_yaml::Node;

use self::checker::{Checker, given, section};
pub(super) use self::config::merged;
use self::expect::Calm;
pub(super) use self::kinds::KINDS;
pub use self::kinds::{Kind, Operand};
pub use self::roles::Roles;
use self::topology::Topology;
use super::de;
use super::de::At;
use super::error::Problem;
use super::knobs::Knobs;
use super::remedy::{meant, set, set_at, write};
use super::schema::{Document, RunSpec};
use super::{Compiled, Outline};
use crate::swarm_all;
use crate::tactics::Tactics;
use crate::unvaried::unvaried;
use crate::vocabulary::Vocabulary;

/// Compiles a scenario for the protocol that `facts` describes, and returns it with any warnings. `terms` parses the
/// protocol-specific values.
pub(super) fn scenario(
    text: &str,
    tree: &Node,
    facts: &Facts,
    terms: &mut dyn Terms,
) -> Result<(Compiled, Vec<Problem>), Vec<Problem>> {
    let words = &Vocabulary::new(facts);
    let (written, expanded) = (tree, swarm_all::expanded(tree, facts));
    let tree = expanded.as_ref().unwrap_or(written);
    let arranged = roles::arranged(text, tree, words, terms);
    let tree = arranged.as_ref().unwrap_or(tree);
    if let Some(problem) = swarm::unknown_name(tree) {
        return Err(vec![problem]);
    }
    let mut problems = Vec::new();
    let Some(document) = de::read::<Document>(tree, &mut problems) else { return Err(problems) };
    let mut check = Checker {
        text,
        problems,
        warnings: Vec::new(),
        chaos: None,
        embedded_messages: &facts.embedded_messages,
    };
    check_protocol(&mut check, words, &document);
    let topology = Topology::new(&mut check, words, &document);
    let run = run(&mut check, &document);
    check.chaos = run.chaos;
    // If the run length is invalid, avoid follow-up errors about times that are too late.
    let end = run.end.unwrap_or(Time::MAX);
    let network = network::network(&mut check, &topology, words, &document);
    let calm = run.chaos.unwrap_or(end);
    let plan =
        faults::faults(&mut check, &topology, &network, words, (tree, &document), (calm, end));
    let knobs = Knobs::of(tree);
    let mut reader = config::Reader { terms: &mut *terms, flaws: &words.flaws };
    let configs = reader.configs(&mut check, tree, &plan.upgrades);
    let turned = match &configs {
        Some(_) => reader.turned(&mut check, tree, &plan.upgrades, &knobs),
        None => Vec::new(),
    };
    let configs = configs.as_ref();
    if let Some(configs) = configs {
        let (regions, upgrades) = (&network.regions.of, &plan.upgrades);
        let clusters =
            review::Clusters { topology: &topology, regions, configs, drawn: &turned, upgrades };
        review::review(&mut check, tree, terms, &clusters);
    }
    let sizes = topology.sizes.iter().copied().filter(|&nodes| nodes > 0);
    let tolerated = sizes.filter_map(|nodes| Some((nodes, terms.liars(&configs?.cluster(nodes)))));
    let tolerated: Vec<(u32, usize)> = tolerated.collect();
    let corrupt = byzantine::drawn(&mut check, &document, &words.forgeries, &tolerated);
    let mut swarm = swarm::swarm(&mut check, (tree, &document), corrupt, run.chaos);
    if let Some(swarm) = &mut swarm {
        let faults = section(&document.swarm).and_then(|swarm| section(&swarm.faults));
        swarm.sites = sites::drawn(&mut check, &words.sites, faults);
        swarm.traps = faults.and_then(|faults| traps::drawn(&mut check, words, faults));
    }
    let unplanned = swarm.as_ref().is_some_and(|s| s.crash.is_some() || s.pause.is_some());
    let unplanned = unplanned || !plan.traps.is_empty();
    timeline::timeline(&mut check, &topology, &plan.faults, unplanned);
    let mut world = World {
        nodes: topology.count,
        twins: Vec::new(),
        late: topology.late.clone(),
        network,
        disk: network::disk(&document, terms.is_service()),
        clocks: network::clocks(&topology, &document),
        clients: clients::clients(&mut check, words, &document, end),
        faults: plan.faults.into_iter().map(|placed| placed.fault).collect(),
        traps: plan.traps,
        core: expect::core(&mut check, &topology, &document),
        safety_only: false,
        chaos: run.chaos.unwrap_or(Time::ZERO),
        end,
        until: measure::until(&mut check, &document, words),
        seeded_ties: seeded_ties(&mut check, &document),
        limits: limits(&mut check, &document),
    };
    let (script, asks) = clients::script(&mut check, (&topology, words), &document, end, terms);
    let schedule = schedule::schedule(&mut check, &topology, words, &document);
    let traffic = traffic::traffic(&mut check, &document, &world);
    world.faults.sort_by_key(|fault| fault.at);
    let waits = world.traps.iter().zip(&plan.entries).find(|(trap, _)| trap.until >= world.end);
    let waits = waits.map(|(_, entry)| (entry.line, entry.number));
    let calm = run.end.map(|end| Calm { from: world.calm_from(), end, waits });
    let queue = clients::queue(&document);
    let expect = expect::expect(&mut check, &document, words, calm.as_ref());
    let answered_within = expect::answered_within(&mut check, &document);
    let is_schedule_optional = expect::is_schedule_optional(&mut check, &document);
    let mut measure = measure::measure(&mut check, &document, words);
    let measured = measure::expected(&mut check, &document, words, facts);
    let unlisted = measured.iter().map(|it| it.name).filter(|name| !measure.contains(name));
    measure.extend(unlisted.collect::<Vec<_>>());
    let explore = explore::explore(&mut check, &topology, words, &document);
    // The remaining checks need to know which nodes are up when, so every fault must be valid.
    let (Some(configs), true) = (configs, check.problems.is_empty()) else {
        return Err(check.problems);
    };
    let cluster = configs.cluster(world.nodes).with_regions(&world.network.regions.of);
    doubtful::warn(&mut check, &plan.doubtful, terms, &cluster);
    let roles = || Roles::of(terms, &cluster);
    roles::check(&mut check, tree, (words, &topology.names), roles);
    let (needed, tolerated) = (terms.quorum(&cluster), terms.liars(&cluster));
    let quorum_remains = quorum::remains(&world, needed);
    byzantine::budget(&mut check, words, &document, &world.faults, (&expect, tolerated));
    quorum::quorum(
        &mut check,
        words,
        &document,
        &topology.names,
        &world,
        &expect,
        (needed, &roles),
    );
    let (Some(seeds), true) = (run.seeds, check.problems.is_empty()) else {
        return Err(check.problems);
    };
    let about = section(&document.about).map_or_else(String::new, |about| about.trim().to_owned());
    let spared = topology.spared.clone();
    let names = clients::names_beside_data(tree, topology.names, terms);
    let implied = expect::implied(&document, &expect);
    // A protocol may lower a default of `swarm: all` to fit a small cluster. Don't warn about values that the author
    // never wrote.
    let defaults = swarm_all::requested(written).map(|word| word.span.clone());
    check.warnings.retain(|warning| defaults.is_none() || warning.span != defaults);
    let warnings = check.warnings.iter().map(|warning| warning.in_a_line(text)).collect();
    let outline = Outline {
        about,
        names,
        world,
        swarm,
        knobs,
        schedule,
        explore,
        traps: plan.entries.into_iter().map(|entry| (entry.line, entry.name)).collect(),
        seeds,
        measure,
        expect,
        quorum_remains,
    };
    let configs = configs.clone();
    let tactics = || Tactics::new(written, facts, &outline.expect, !spared.is_empty());
    let tactics = expanded.is_some().then(tactics);
    let unvaried = unvaried(tree, facts, &outline, tactics.as_ref());
    let compiled = Compiled {
        outline,
        configs,
        turned,
        script,
        asks,
        traffic,
        answered_within,
        is_schedule_optional,
        queue,
        measured,
        spared,
        implied,
        warnings,
        unvaried,
        tactics,
    };
    Ok((compiled, check.warnings))
}

fn check_protocol(check: &mut Checker<'_>, words: &Vocabulary, document: &Document) {
    let Some(protocol) = &document.protocol else {
        return check
            .missing("missing required key `protocol`", set_at(["protocol"], words.protocol));
    };
    if let Some(name) = protocol.value.as_deref().filter(|name| *name != words.protocol) {
        let what =
            format!("this scenario is written for protocol `{name}`, not `{}`", words.protocol);
        check.error(&protocol.span, what, write(words.protocol));
    }
}

/// The run's phases and seeds. A field is `None` if it is invalid or does not apply.
#[derive(Default)]
struct Run {
    end: Option<Time>,
    chaos: Option<Time>,
    seeds: Option<Range<u64>>,
}

fn run(check: &mut Checker<'_>, document: &Document) -> Run {
    let Some(at) = &document.run else {
        check.missing("missing required key `run`", set_at(["run"], RUN));
        return Run::default();
    };
    let Some(spec) = &at.value else { return Run::default() };
    let seeds = match &spec.seeds {
        Some(seeds) => seeds.value.as_ref().map(|seeds| seeds.0.clone()),
        None => Some(SEEDS),
    };
    let swarm = document.swarm.is_some();
    match (swarm, &spec.length, &spec.chaos, &spec.calm) {
        (false, Some(_), None, None) => {
            let length = check.positive(&spec.length, "`for`", write("20s"));
            Run { end: length.map(|length| Time::ZERO + length), chaos: None, seeds }
        }
        (true, None, Some(_), Some(_)) => {
            let chaos = check.positive(&spec.chaos, "`chaos`", write("60s"));
            let help =
                write("10s").because("liveness properties are checked during the calm phase");
            let calm = check.positive(&spec.calm, "`calm`", help);
            let chaos = chaos.map(|chaos| Time::ZERO + chaos);
            let end = chaos.zip(calm).map(|(chaos, calm)| chaos + calm);
            Run { end, chaos, seeds }
        }
        (true, ..) => {
            let wrong = spec.length.as_ref().map_or(&at.span, |length| &length.span);
            let written =
                |at: &Option<At<Duration>>| Some(check.text[at.as_ref()?.span.clone()].to_owned());
            let chaos = written(&spec.chaos).or_else(|| written(&spec.length));
            let chaos = chaos.unwrap_or_else(|| "60s".into());
            let calm = written(&spec.calm).unwrap_or_else(|| "10s".into());
            let help = set_at(
                ["run"],
                format!("{{ chaos: {chaos}, calm: {calm}, seeds: {} }}", seeds_of(check, spec)),
            );
            check.error(
                wrong,
                "`run` must specify `chaos` and `calm` when the scenario contains a `swarm`",
                help,
            );
            Run { seeds, ..Run::default() }
        }
        (false, length, chaos, calm) => {
            let wrong = chaos.as_ref().or(calm.as_ref()).map_or(&at.span, |at| &at.span);
            if length.is_none() && chaos.is_none() && calm.is_none() {
                check.error(
                    wrong,
                    "`run` is missing the required key `for`, the length of a run",
                    set("for", "20s"),
                );
                return Run { seeds, ..Run::default() };
            }
            let given = [length, chaos, calm].into_iter().filter_map(given);
            let whole = Duration::from_nanos(given.map(Duration::as_nanos).sum());
            let whole = if whole.is_zero() { Duration::from_secs(20) } else { whole };
            let help =
                set_at(["run"], format!("{{ for: {whole}, seeds: {} }}", seeds_of(check, spec)));
            check.error(
                wrong,
                "`chaos` and `calm` can only be used in a scenario that contains a `swarm`",
                help,
            );
            Run { seeds, ..Run::default() }
        }
    }
}

/// The source text of `seeds`, or an example if it is missing or invalid.
fn seeds_of(check: &Checker<'_>, spec: &RunSpec) -> String {
    let written = spec.seeds.as_ref().filter(|at| at.value.is_some());
    written.map_or("0..1_000", |at| &check.text[at.span.clone()]).to_owned()
}

/// The default seeds.
const SEEDS: Range<u64> = 0..1_000;

/// An example value for `run`, used in suggested fixes.
const RUN: &str = "{ for: 20s, seeds: 0..1_000 }";

fn seeded_ties(check: &mut Checker<'_>, document: &Document) -> bool {
    let Some(At { span, value: Some(text) }) = &document.ties else { return false };
    if !["seeded", "arrival"].contains(&text.as_str()) {
        let help = meant(text, ["seeded", "arrival"], "The choices are");
        check.error(span, format!("`{text}` is not a valid value here"), help);
    }
    text == "seeded"
}

fn limits(check: &mut Checker<'_>, document: &Document) -> Limits {
    let mut limits = Limits::default();
    let Some(spec) = section(&document.limits) else { return limits };
    limits.events = given(&spec.events).unwrap_or(limits.events);
    limits.events_at_one_instant =
        given(&spec.events_at_one_instant).unwrap_or(limits.events_at_one_instant);
    let zero = [
        spec.events.as_ref().filter(|at| at.value == Some(0)).map(|at| &at.span),
        spec.events_at_one_instant.as_ref().filter(|at| at.value == Some(0)).map(|at| &at.span),
    ];
    for span in zero.into_iter().flatten() {
        check.error(span, "the event limit must be at least 1", write("1"));
    }
    limits
}
