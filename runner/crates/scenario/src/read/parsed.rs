//! Parses a scenario as YAML and finds its protocol, which determines how the rest is read.

use sim_text::suggest;
use sim_yaml::{Node, Value};

use super::built_in::BuiltInScenarios;
use super::source::ScenarioSource;
use super::written_text::WrittenText;
use super::{paths, quantities, yaml};
use crate::error::suggestion::{choose, did_you_mean, set_at, write};
use crate::error::{ScenarioDiagnostic, ScenarioErrors};
use crate::model::requester::Requester;

/// A scenario that has been parsed as YAML but not yet compiled.
#[derive(Clone)]
pub struct ParsedScenario<'s> {
    pub(crate) source: &'s ScenarioSource,
    pub(crate) text: WrittenText<'s>,
    /// The key that the messages about the defaults of `swarm: all` name.
    pub(crate) requester: Requester,
    pub(crate) tree: Node,
}

impl<'s> ParsedScenario<'s> {
    /// Parses a scenario and checks that its top level is a map.
    pub fn new(source: &'s ScenarioSource) -> Result<Self, ScenarioErrors> {
        let tree = yaml::parse(&source.text).map_err(|problem| source.errors(vec![problem]))?;
        let problem = match tree.value {
            Value::Map(_) => return Ok(Self::of(source, tree)),
            Value::Null => ScenarioDiagnostic::new("the scenario is empty").help(
                set_at(["protocol"], "raft").because("every scenario must specify its protocol"),
            ),
            Value::Scalar { .. } | Value::List(_) => {
                let what = "a scenario must be a map of keys and values";
                ScenarioDiagnostic::at(tree.span, what).help("start with `protocol: raft`")
            }
        };
        Err(source.errors(vec![problem]))
    }

    /// Like [`new`](Self::new), but much faster. The text of `source` must be the [`sim_yaml::document`] of `tree`.
    pub fn written_from(source: &'s ScenarioSource, tree: Node) -> Result<Self, ScenarioErrors> {
        let Some(mut tree) = sim_yaml::locate(tree, &source.text) else { return Self::new(source) };
        quantities::normalise(&mut tree);
        Ok(Self::of(source, tree))
    }

    fn of(source: &'s ScenarioSource, tree: Node) -> Self {
        Self {
            source,
            text: WrittenText::new(&source.text, &tree),
            requester: Requester::Swarm,
            tree,
        }
    }

    /// Returns a copy to which `complete` has added keys.
    #[must_use]
    pub fn completed_by(&self, complete: fn(&mut Node)) -> Self {
        let mut completed = self.clone();
        paths::of_tree(&self.tree).scope(|| complete(&mut completed.tree));
        completed
    }

    /// Returns the scenario's protocol, which must be in `known`.
    pub fn protocol(
        &self,
        known: &[&str],
        built_in: BuiltInScenarios,
    ) -> Result<&str, ScenarioErrors> {
        let list = suggest::list(known.iter().copied(), "or");
        let problem = match self.tree.get("protocol") {
            None => {
                let what = "missing required key `protocol`";
                match misspelt(&self.tree, "protocol") {
                    Some(key) => ScenarioDiagnostic::at(key.span.clone(), what)
                        .help(write("protocol").in_words("did you mean `protocol`?")),
                    None => {
                        let first = known.first().copied().unwrap_or("raft");
                        let help = set_at(["protocol"], first);
                        let help = help.in_words(format!("write `protocol: NAME`: {list}"));
                        ScenarioDiagnostic::new(what).help(help)
                    }
                }
            }
            Some(node) => match node.text() {
                Some(name) if known.contains(&name) => return Ok(name),
                Some(name) => {
                    let meant = did_you_mean(name, known.iter().copied(), "The protocols are");
                    let mut help = meant.to_string();
                    if built_in.has_protocol(name) {
                        help += ". This program was built without the other protocols, for example \
                             with `--no-default-features`";
                    } else if suggest::closest(name, known.iter().copied()).is_none() {
                        help += ". To run your own protocol, use `cargo run --` in its crate instead \
                             of `sim`";
                    }
                    ScenarioDiagnostic::at(node.span.clone(), format!("unknown protocol `{name}`"))
                        .help(meant.in_words(help))
                }
                None => ScenarioDiagnostic::at(
                    node.span.clone(),
                    "`protocol` must be the name of a protocol",
                )
                .help(choose(known.iter().copied(), format!("the protocols are {list}"))),
            },
        };
        Err(self.source.errors(vec![problem]))
    }
}

/// Returns the name of a scenario's protocol.
///
/// # Errors
///
/// Returns an error if the text is not valid YAML or does not name one of the protocols in `known`.
pub fn protocol_of(source: &ScenarioSource, known: &[&str]) -> Result<String, ScenarioErrors> {
    ParsedScenario::new(source)?.protocol(known, BuiltInScenarios::NONE).map(String::from)
}

/// Finds a top-level key that looks like a misspelling of `key`.
fn misspelt<'t>(tree: &'t Node, key: &str) -> Option<&'t Node> {
    let similar = |text: &str| suggest::closest(text, [key]).is_some();
    tree.entries().iter().map(|(key, _)| key).find(|key| key.text().is_some_and(similar))
}
