//! Prepares the exhaustive search of a small scenario.

use sim_core::engine::{Facts, Tense, Terms};
use sim_core::explore::Exploration;

use sim_scenario::Compiled;

/// The search through all runs of a scenario, and the most steps of a run.
pub(crate) fn exploration(
    scenario: &Compiled,
    facts: &Facts,
    terms: &dyn Terms,
) -> Result<(Exploration, u32), String> {
    if !facts.is_explorable {
        let name = facts.name;
        return Err(format!("{name} cannot be explored: its states cannot be copied and compared"));
    }
    let Some(bounds) = &scenario.outline.explore else {
        let timer = facts.timers.first().map(|timer| format!("timers: {{ {timer}: 2 }}, "));
        let example = format!("explore: {{ {}crashes: 1 }}", timer.unwrap_or_default());
        return Err(format!(
            "the scenario has no `explore` section; add one, for example:\n{example}"
        ));
    };
    let each_step = facts.properties.iter().filter(|property| property.tense == Tense::EachStep);
    let judged = |name: &&'static str| scenario.outline.expect.judges(name);
    let invariants: Vec<&str> = each_step.map(|property| property.name).filter(judged).collect();
    if invariants.is_empty() {
        return Err(
            "an exhaustive search needs an invariant: list one under `expect.always`".into()
        );
    }
    let cluster = scenario.configs.cluster(scenario.outline.world.nodes);
    let exploration = terms.exploration(&cluster, &scenario.script, &invariants, &bounds.budget);
    let exploration = exploration.expect("the protocol is explorable");
    Ok((exploration, bounds.depth.unwrap_or(u32::MAX)))
}
