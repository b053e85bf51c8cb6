//! Parses the text of a scenario.

use sim_yaml::Node;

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
            let suggestion = SuggestedFix::of_text(wrong.help, wrong.correction);
            Err(ScenarioDiagnostic::at(wrong.span, wrong.error).help(suggestion))
        }
    }
}
