//! Parses the text of a scenario.

use sim_yaml::Node;

use super::error::ScenarioDiagnostic;
use super::quantities;
use super::suggestion::SuggestedFix;

/// Parses one document and normalises the quantities in it.
pub(super) fn parse(text: &str) -> Result<Node, ScenarioDiagnostic> {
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
