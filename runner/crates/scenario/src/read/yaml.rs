//! Parses the text of a scenario.

use sim_yaml::{Node, YamlErrorKind};

use crate::error::ScenarioDiagnostic;
use crate::error::suggestion::SuggestedFix;
use crate::read::quantities;

/// Parses a single YAML document, and rewrites quantities such as durations into their standard notation.
pub(crate) fn parse(text: &str) -> Result<Node, ScenarioDiagnostic> {
    match sim_yaml::read(text) {
        Ok(mut tree) => {
            quantities::normalise(&mut tree);
            Ok(tree)
        }
        Err(wrong) => {
            let suggestion = SuggestedFix::of_text(help(&wrong.kind), wrong.correction);
            Err(ScenarioDiagnostic::at(wrong.span, wrong.kind.message("scenario")).help(suggestion))
        }
    }
}

fn help(kind: &YamlErrorKind) -> String {
    let own = match kind {
        YamlErrorKind::SecondDocument => {
            "a file can hold only one scenario: move this one to its own file, and run both with \
             `sim run FOLDER`"
        }
        _ => "a scenario consists of YAML keys and values, as in `protocol: raft`",
    };
    kind.help().unwrap_or_else(|| own.into())
}

/// Parses a scenario that is already known to be valid YAML.
///
/// # Panics
///
/// Panics if the text is not valid YAML.
pub fn tree_of(text: &str) -> Node {
    parse(text).expect("the text has been parsed before")
}
