//! Keeps a stored run of a program on the revision of the simulated kernel with which it was found.

use sim_yaml::{self as yaml, Node, Value};

use crate::ending::STAYS_UP;
use crate::read::overrides;
use crate::read::splice::{edit_configs, has_config, holds_anywhere};
use crate::{NodeKind, ParsedScenario, ScenarioSource};

/// The latest revision of `sim-os`, on which this crate does not depend. A test of the binary compares the two.
pub const LATEST: u32 = 4;

/// Adds the latest revision to a scenario that runs programs, unless it names a revision.
pub fn with_latest_kernel(text: &str) -> String {
    with_revision(text, LATEST).unwrap_or_else(|| text.to_owned())
}

pub(crate) fn has_first_kernel(tree: &Node) -> bool {
    tree.get("config").and_then(|config| config.get("kernel")?.text()) == Some("1")
}

impl ScenarioSource {
    /// Makes programs run as they did before the key `config.kernel` existed.
    #[doc(hidden)]
    pub fn with_first_kernel(self) -> Self {
        self.with_kernel(1)
    }

    /// Makes programs run on this revision, unless the scenario names one.
    #[doc(hidden)]
    pub fn with_kernel(self, revision: u32) -> Self {
        Self { text: with_revision(&self.text, revision).unwrap_or(self.text), ..self }
    }

    /// Migrates a regression of an earlier release.
    pub(crate) fn with_kernel_of_regression(self) -> Self {
        if self.is_earlier_regression() { self.with_first_kernel() } else { self }
    }

    /// Whether an earlier release has shrunk this scenario. Only its opening comment distinguishes it from others.
    #[doc(hidden)]
    pub fn is_earlier_regression(&self) -> bool {
        has_shrinker_header(&self.text) && !self.has(&["regression"])
    }
}

/// Whether the opening comment has the lines that every release has written: the seed from which the scenario was shrunk, and
/// its sizes before and after. Longer lines are wrapped, so others can come between them.
fn has_shrinker_header(text: &str) -> bool {
    let mut comment = text.lines().take_while(|line| line.starts_with('#'));
    comment.any(|line| line.starts_with("# Shrunk ") && line.contains(" from seed "))
        && comment.any(|line| line.starts_with("#   from "))
        && comment.next().is_some_and(|line| line.starts_with("#   to   "))
}

/// Moves the nodes that name a revision to the latest one.
pub fn move_to_latest_kernel(tree: &mut Node) {
    edit_configs(tree, &|config| {
        if config.get("kernel").is_some() {
            config.set("kernel", Some(yaml::scalar(LATEST.to_string())));
        }
    });
}

impl ParsedScenario<'_> {
    /// Returns a remark if the scenario's opening comment has selected the first revision.
    pub(crate) fn remark_on_kernel(&self) -> Option<String> {
        (has_first_kernel(&self.tree) && self.source.is_earlier_regression()).then(|| {
            format!(
                "an earlier release shrank this scenario, so it runs on revision 1 of the simulated kernel; \
                 `config.kernel: {LATEST}` selects the latest"
            )
        })
    }

    /// Returns the source of a scenario of programs, if one of its nodes may run on an earlier revision.
    pub fn source_if_kernel_is_earlier(&self) -> Option<&ScenarioSource> {
        has_config(&self.tree, "kernel", |it| it.text() != Some(&LATEST.to_string()))
            .then_some(self.source)
    }

    /// Moves all nodes, which are of this kind, to the latest revision.
    #[must_use]
    pub fn on_latest_kernel(mut self, kind: NodeKind) -> Self {
        move_to_latest_kernel(&mut self.tree);
        if self.source.is_earlier_regression() && kind.programs().has_client {
            restore_stays_up(&mut self.tree);
        }
        self
    }
}

/// Earlier releases removed this property when they shrank a failure, so a correction could crash the server unnoticed.
fn restore_stays_up(tree: &mut Node) {
    let Some(expect) = tree.get_mut("expect") else { return };
    let mut always = expect.get("always").cloned().unwrap_or_else(|| yaml::list(Vec::new()));
    // The user may also have written `not stays_up`.
    let is_mention = |it: &Node| it.text().is_some_and(|name| name.ends_with(STAYS_UP));
    if let Value::List(properties) = &mut always.value
        && !properties.iter().any(is_mention)
    {
        properties.push(yaml::scalar(STAYS_UP));
        expect.set("always", Some(always));
    }
}

fn with_revision(text: &str, revision: u32) -> Option<String> {
    let tree = yaml::read(text).ok()?;
    let runs_programs = match tree.get("protocol")?.text()? {
        "linux" => true,
        "maelstrom" => names_program(&tree),
        _ => false,
    };
    if !runs_programs || tree.get("config").is_some_and(|config| config.get("kernel").is_some()) {
        return None;
    }
    overrides::apply(text, &format!("config.kernel={revision}")).ok()
}

/// Whether the config of the cluster, of a group or of a node has a program.
fn names_program(tree: &Node) -> bool {
    holds_anywhere(tree, &|node| node.get("program").is_some())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_programs_without_a_revision_get_one() {
        let of_one_node = "protocol: maelstrom\nnodes: [{ name: A, config: { program: a } }]\n";
        for text in ["protocol: linux\nconfig: { command: a }\n", of_one_node] {
            assert!(with_latest_kernel(text).contains("kernel: 4"), "{text}");
        }
        let named = "protocol: linux\nconfig: { kernel: 1 }\n";
        for text in [named, "protocol: maelstrom\n", "protocol: own\nconfig: { program: a }\n"] {
            assert_eq!(with_latest_kernel(text), text);
        }
    }

    #[test]
    fn a_regression_of_an_earlier_release_keeps_the_first_revision() {
        let is_migrated = |text: &str| {
            let source = ScenarioSource::from_bytes("a.yaml".as_ref(), text.into());
            source.expect("the text is UTF-8").text.contains("kernel: 1")
        };
        let old = "# It fails.\n# Shrunk from seed 3 of b.yaml:\n#   from 9 faults\n#   to   1 fault\nprotocol: linux\n";
        assert!(is_migrated(old) && is_migrated(&old.replace('\n', "\r\n")));
        assert!(!is_migrated(&format!("{old}regression: {{ variations: 2 }}\n")));
        for comment in ["", "# Shrunk by hand.\n", "# Shrunk from seed 3 of b.yaml, by hand.\n"] {
            assert!(!is_migrated(&format!("{comment}protocol: linux\n")), "{comment}");
        }
    }
}
