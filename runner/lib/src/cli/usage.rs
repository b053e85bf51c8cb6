//! Adds hints to clap's usage errors. The hints draw on information that clap does not have, such as the names of
//! scenarios.

use std::path::Path;

use clap::Error;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use sim_scenario::BuiltInScenarios;
use sim_view::invocation::CommandPrefix;

/// Returns the introduction that `sim` prints when it is run without arguments.
pub(crate) fn first_steps(built_in: BuiltInScenarios) -> String {
    let steps = match built_in.names().any(|name| name == "partition") {
        true => [
            ("Test Raft under a partition and a crash", "run partition --seeds 100"),
            ("Inject faults yourself, in a browser", "play raft/playground"),
            ("Start testing your own protocol", "new my-protocol --workload appends"),
        ],
        false => [
            ("List the protocols and scenarios", "list"),
            ("Run a scenario on many seeds", "run SCENARIO"),
            ("Shrink a failing seed", "shrink SCENARIO --seed N"),
        ],
    };
    let sim = CommandPrefix::of_this_process().program();
    let steps = steps.map(|(what, arguments)| format!("{what}:\n  {sim} {arguments}\n"));
    format!(
        "A deterministic simulator for testing distributed systems.\n\n{}\n\
         Usage: {sim} <COMMAND>\nTo list all commands: {sim} --help",
        steps.join("\n")
    )
}

/// Extends a usage error with a suggestion for the command that the user probably meant.
pub(crate) fn with_tip(mut error: Error, built_in: BuiltInScenarios) -> Error {
    if let Some(tip) = tip(&error, built_in) {
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![tip.into()]));
    }
    error
}

fn tip(error: &Error, built_in: BuiltInScenarios) -> Option<String> {
    let sim = CommandPrefix::of_this_process();
    match (
        error.kind(),
        error.get(ContextKind::InvalidSubcommand),
        error.get(ContextKind::InvalidArg),
    ) {
        (ErrorKind::InvalidSubcommand, Some(ContextValue::String(typed)), _) => {
            let is_shipped = built_in.names().any(|name| name == typed);
            let is_scenario = is_shipped || Path::new(typed).exists();
            let sim_with = |arguments| format!("{} {arguments}", sim.program());
            match typed.as_str() {
                _ if is_scenario => {
                    Some(format!("to run a scenario: {}", sim.run(typed, &[], &[])))
                }
                "init" | "create" => Some(format!("to create a crate: {}", sim_with("new DIR"))),
                "test" | "sweep" => {
                    Some(format!("to run a scenario: {}", sim_with("run SCENARIO")))
                }
                "demo" | "example" | "examples" => {
                    Some(format!("to list the available scenarios: {}", sim.list()))
                }
                _ => None,
            }
        }
        (ErrorKind::MissingRequiredArgument, _, Some(ContextValue::Strings(missing))) => {
            let scenario = missing.iter().any(|argument| argument.contains("<SCENARIO>"));
            scenario.then(|| format!("to list the available scenarios: {}", sim.list()))
        }
        (ErrorKind::UnknownArgument, _, Some(ContextValue::String(typed))) => typed
            .starts_with("--flaw")
            .then(|| "to switch a flaw on: --set config.flaw=NAME".into()),
        _ => None,
    }
}
