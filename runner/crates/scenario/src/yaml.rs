//! Parses the text of a scenario.

use sim_yaml::Node;

use super::error::Problem;
use super::quantities;
use super::remedy::SuggestedFix;

/// Parses one document and normalises the quantities in it.
pub(super) fn parse(text: &str) -> Result<Node, Problem> {
    match sim_yaml::read(text) {
        Ok(mut tree) => {
            quantities::normalise(&mut tree);
            Ok(tree)
        }
        Err(wrong) => {
            let suggestion = SuggestedFix::of_text(wrong.help, wrong.correction);
            Err(Problem::at(wrong.span, wrong.error).help(suggestion))
        }
    }
}
