//! Tips for command lines that clap refuses and cannot explain, because it knows no scenarios.

use std::path::Path;

use clap::Error;
use clap::error::{ContextKind, ContextValue, ErrorKind};

use sim_scenario::BuiltIn;
use sim_view::invocation::Invocation;

/// The error with a command that does what was probably meant.
pub(crate) fn with_tip(mut error: Error, built_in: BuiltIn) -> Error {
    if let Some(tip) = tip(&error, built_in) {
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![tip.into()]));
    }
    error
}

fn tip(error: &Error, built_in: BuiltIn) -> Option<String> {
    let sim = Invocation::of_this_process();
    match (
        error.kind(),
        error.get(ContextKind::InvalidSubcommand),
        error.get(ContextKind::InvalidArg),
    ) {
        (ErrorKind::InvalidSubcommand, Some(ContextValue::String(typed)), _) => {
            let is_shipped = built_in.names().any(|name| name == typed);
            let is_scenario = is_shipped || Path::new(typed).exists();
            is_scenario.then(|| format!("to run a scenario: {}", sim.run(typed, &[], &[])))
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
