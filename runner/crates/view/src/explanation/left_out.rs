//! Says which parts of an explanation are missing for lack of time.

use sim_search::explain::{AnalysisStage, Explanation};
use sim_text::words::{WIDTH, listed, wrapped};

pub(super) fn lines(explanation: &Explanation) -> Vec<String> {
    let name = |stage: &AnalysisStage| match stage {
        AnalysisStage::Steps if explanation.has_last_steps() => "the earlier steps",
        AnalysisStage::Steps => "the steps",
        AnalysisStage::States if explanation.has_last_steps() => "the earlier states",
        AnalysisStage::States => "the nodes' states",
        AnalysisStage::Comparisons => "comparisons with other runs",
        AnalysisStage::Counterfactual => "the search for a change that prevents the violation",
        AnalysisStage::FailureRate => "the failure rate over time",
    };
    let names: Vec<&str> = explanation.left_out.iter().map(name).collect();
    if names.is_empty() {
        return Vec::new();
    }
    wrapped(&format!("There was no time for {}.", listed(&names)), WIDTH)
}
