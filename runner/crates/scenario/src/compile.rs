//! Compiles a document: names become numbers, and everything is checked. All errors are recorded before the scenario is
//! rejected.
//!
//! # Order of the passes
//!
//! Each phase of [`scenario`] uses the results of earlier ones:
//!
//! 1. **Expand and parse.** Shorthands rewrite the YAML tree, so later passes see only the long forms.
//! 2. **Nodes and run length.** Most other sections refer to node names, or to times within the run.
//! 3. **Network and planned faults.** Faults can refer to the network's regions.
//! 4. **Protocol configuration.** This follows the faults because each upgrade adds a configuration.
//! 5. **Random faults.** The configuration determines how many Byzantine nodes are tolerated. The timeline of planned
//!    faults is checked last, because random crashes and pauses make a node's state unpredictable.
//! 6. **Environment and workload.** The results so far are combined into a [`World`].
//! 7. **Expectations and measurements.** Liveness properties need to know when the last fault ends.
//! 8. **Whole-scenario checks**, such as whether a quorum survives. They run only if there were no errors, because an
//!    invalid fault that was skipped would make their results misleading.
//! 9. **Assemble** the compiled scenario.
//!
//! A pass that finds an error records it and returns a fallback value, so later passes can report their errors too.

mod ambiguous;
mod byzantine;
mod clients;
mod config;
mod diagnostics;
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
mod run;
mod schedule;
mod sites;
mod swarm;
mod timeline;
mod topology;
mod traffic;
mod traps;

use sim_core::engine::{Facts, Terms};
use sim_core::time::Time;
use sim_core::world::World;
use sim_yaml::Node;

pub(super) use self::config::merged;
use self::diagnostics::{Diagnostics, section};
use self::expect::CalmPhase;
pub(super) use self::kinds::KINDS;
pub use self::kinds::{FaultDefinition, Operand};
pub use self::roles::Roles;
use self::topology::Topology;
use super::de;
use super::error::Problem;
use super::knobs::Knobs;
use super::remedy::{set_at, write};
use super::schema::Document;
use super::{CompiledScenario, Outline};
use crate::swarm_all;
use crate::tactics::SwarmTactics;
use crate::unvaried::unvaried;
use crate::vocabulary::Vocabulary;

/// Compiles a scenario for the protocol that `facts` describes, and returns it with any warnings. `terms` parses the
/// protocol-specific values.
pub(super) fn scenario(
    text: &str,
    tree: &Node,
    facts: &Facts,
    terms: &mut dyn Terms,
) -> Result<(CompiledScenario, Vec<Problem>), Vec<Problem>> {
    let vocabulary = &Vocabulary::new(facts);

    // 1. Expand and parse.
    let (written, expanded) = (tree, swarm_all::expanded(tree, facts));
    let tree = expanded.as_ref().unwrap_or(written);
    let arranged = roles::arranged(text, tree, vocabulary, terms);
    let tree = arranged.as_ref().unwrap_or(tree);
    if let Some(problem) = swarm::unknown_name(tree) {
        return Err(vec![problem]);
    }
    let mut problems = Vec::new();
    let Some(document) = de::read::<Document>(tree, &mut problems) else { return Err(problems) };
    let mut check = Diagnostics {
        text,
        problems,
        warnings: Vec::new(),
        chaos: None,
        embedded_messages: &facts.embedded_messages,
    };
    check_protocol(&mut check, vocabulary, &document);

    // 2. Nodes and run length.
    let topology = Topology::new(&mut check, vocabulary, &document);
    let run = run::run(&mut check, &document);
    check.chaos = run.chaos;
    // If the run length is invalid, avoid follow-up errors about times that are too late.
    let end = run.end.unwrap_or(Time::MAX);

    // 3. Network and planned faults.
    let network = network::network(&mut check, &topology, vocabulary, &document);
    let calm = run.chaos.unwrap_or(end);
    let plan =
        faults::faults(&mut check, &topology, &network, vocabulary, (tree, &document), (calm, end));

    // 4. Protocol configuration.
    let knobs = Knobs::of(tree);
    let mut reader = config::ConfigReader { terms: &mut *terms, flaws: &vocabulary.flaws };
    let configs = reader.configs(&mut check, tree, &plan.upgrades);
    let turned = match &configs {
        Some(_) => reader.variants(&mut check, tree, &plan.upgrades, &knobs),
        None => Vec::new(),
    };
    let configs = configs.as_ref();
    if let Some(configs) = configs {
        let (regions, upgrades) = (&network.regions.of, &plan.upgrades);
        let clusters = review::ClusterVariants {
            topology: &topology,
            regions,
            configs,
            drawn: &turned,
            upgrades,
        };
        review::review(&mut check, tree, terms, &clusters);
    }

    // 5. Random faults.
    let sizes = topology.sizes.iter().copied().filter(|&nodes| nodes > 0);
    let tolerated = sizes.filter_map(|nodes| Some((nodes, terms.liars(&configs?.cluster(nodes)))));
    let tolerated: Vec<(u32, usize)> = tolerated.collect();
    let corrupt = byzantine::drawn(&mut check, &document, &vocabulary.forgeries, &tolerated);
    let mut swarm = swarm::swarm(&mut check, (tree, &document), corrupt, run.chaos);
    if let Some(swarm) = &mut swarm {
        let faults = section(&document.swarm).and_then(|swarm| section(&swarm.faults));
        swarm.sites = sites::drawn(&mut check, &vocabulary.sites, faults);
        swarm.traps = faults.and_then(|faults| traps::drawn(&mut check, vocabulary, faults));
    }
    let unplanned = swarm.as_ref().is_some_and(|s| s.crash.is_some() || s.pause.is_some());
    let unplanned = unplanned || !plan.traps.is_empty();
    timeline::timeline(&mut check, &topology, &plan.faults, unplanned);

    // 6. Environment and workload.
    let mut world = World {
        nodes: topology.count,
        twins: Vec::new(),
        late: topology.late.clone(),
        network,
        disk: network::disk(&document, terms.is_service()),
        clocks: network::clocks(&topology, &document),
        clients: clients::clients(&mut check, vocabulary, &document, end),
        faults: plan.faults.into_iter().map(|placed| placed.fault).collect(),
        traps: plan.traps,
        core: expect::core(&mut check, &topology, &document),
        safety_only: false,
        chaos: run.chaos.unwrap_or(Time::ZERO),
        end,
        until: measure::until(&mut check, &document, vocabulary),
        seeded_ties: run::seeded_ties(&mut check, &document),
        limits: run::limits(&mut check, &document),
    };
    let (script, asks) =
        clients::script(&mut check, (&topology, vocabulary), &document, end, terms);
    let schedule = schedule::schedule(&mut check, &topology, vocabulary, &document);
    let traffic = traffic::traffic(&mut check, &document, &world);
    world.faults.sort_by_key(|fault| fault.at);

    // 7. Expectations and measurements.
    let waits = world.traps.iter().zip(&plan.entries).find(|(trap, _)| trap.until >= world.end);
    let waits = waits.map(|(_, entry)| (entry.line, entry.number));
    let calm = run.end.map(|end| CalmPhase { from: world.calm_from(), end, waits });
    let queue = clients::queue(&document);
    let expect = expect::expect(&mut check, &document, vocabulary, calm.as_ref());
    let answered_within = expect::answered_within(&mut check, &document);
    let is_schedule_optional = expect::is_schedule_optional(&mut check, &document);
    let mut measure = measure::measure(&mut check, &document, vocabulary);
    let measured = measure::expected(&mut check, &document, vocabulary, facts);
    let unlisted =
        measured.iter().map(|quantity| quantity.name).filter(|name| !measure.contains(name));
    measure.extend(unlisted.collect::<Vec<_>>());
    let explore = explore::explore(&mut check, &topology, vocabulary, &document);

    // 8. Whole-scenario checks.
    let (Some(configs), true) = (configs, check.problems.is_empty()) else {
        return Err(check.problems);
    };
    let cluster = configs.cluster(world.nodes).with_regions(&world.network.regions.of);
    ambiguous::warn(&mut check, &plan.ambiguous, terms, &cluster);
    let roles = || Roles::of(terms, &cluster);
    roles::check(&mut check, tree, (vocabulary, &topology.names), roles);
    let (needed, tolerated) = (terms.quorum(&cluster), terms.liars(&cluster));
    let quorum_remains = quorum::remains(&world, needed);
    byzantine::budget(&mut check, vocabulary, &document, &world.faults, (&expect, tolerated));
    quorum::quorum(
        &mut check,
        vocabulary,
        &document,
        &topology.names,
        &world,
        &expect,
        (needed, &roles),
    );
    let (Some(seeds), true) = (run.seeds, check.problems.is_empty()) else {
        return Err(check.problems);
    };

    // 9. Assemble.
    let about = section(&document.about).map_or_else(String::new, |about| about.trim().to_owned());
    let spared = topology.spared.clone();
    let names = clients::register_script_data(tree, topology.names, terms);
    let implied = expect::implied(&document, &expect);
    // A protocol may lower a default of `swarm: all` to fit a small cluster. Don't warn about values that the author
    // never wrote.
    let defaults = swarm_all::requested(written).map(|word| word.span.clone());
    check.warnings.retain(|warning| defaults.is_none() || warning.span != defaults);
    let warnings = check.warnings.iter().map(|warning| warning.with_line_number(text)).collect();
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
    let tactics = || SwarmTactics::new(written, facts, &outline.expect, !spared.is_empty());
    let tactics = expanded.is_some().then(tactics);
    let unvaried = unvaried(tree, facts, &outline, tactics.as_ref());
    let compiled = CompiledScenario {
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

fn check_protocol(check: &mut Diagnostics<'_>, vocabulary: &Vocabulary, document: &Document) {
    let Some(protocol) = &document.protocol else {
        return check
            .missing("missing required key `protocol`", set_at(["protocol"], vocabulary.protocol));
    };
    if let Some(name) = protocol.value.as_deref().filter(|name| *name != vocabulary.protocol) {
        let what = format!(
            "this scenario is written for protocol `{name}`, not `{}`",
            vocabulary.protocol
        );
        check.error(&protocol.span, what, write(vocabulary.protocol));
    }
}
