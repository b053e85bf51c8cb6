//! Answers questions about what a scenario may say to a protocol, by asking the protocol's own parsers.

use sim_core::NodeId;
use sim_core::internal::client::Expectation;
use sim_core::internal::engine::{ProtocolMetadata, ValueStore};

/// A protocol's declarations, together with its parsers.
pub struct ProtocolUsage<'a> {
    /// What the protocol declares.
    pub metadata: &'a ProtocolMetadata,
    /// The `README.md` of a built-in protocol's crate.
    pub readme: Option<&'static str>,
    pub(crate) values: Box<dyn ValueStore + Send + Sync>,
}

impl ProtocolUsage<'_> {
    /// Whether a script can contain `request`, in a cluster with the nodes `A` to `Z`.
    pub fn accepts(&self, request: &str) -> bool {
        let node = |name: &str| match *name.as_bytes() {
            [letter @ b'A'..=b'Z'] => Some(NodeId((letter - b'A').into())),
            _ => None,
        };
        self.values.reprint(request, &node).is_some()
    }

    /// Returns whether `reply` reports a failure, or `None` if a script cannot expect it.
    pub fn is_failure(&mut self, reply: &str) -> Option<bool> {
        let expected =
            sim_scenario::parse_expectation(reply, self.metadata, &mut *self.values).ok()?;
        Some(matches!(expected, Expectation::Reply(reply) if self.values.is_failure(reply)))
    }

    /// Returns how the protocol's parsers describe the syntax of a request and of a reply.
    pub fn syntax(&mut self) -> [Option<String>; 2] {
        [self.values.task("?", &|_| None).err(), self.values.result("?").err()]
    }

    /// Returns the keys of `config`, apart from `flaw`.
    pub fn setting_names(&mut self) -> Vec<&'static str> {
        let keys = sim_scenario::config_keys(&mut *self.values).into_iter();
        keys.filter(|key| *key != "flaw").collect()
    }

    /// Returns the `Debug` output of a setting in the default config, if it has a field of that name and fits on a line.
    pub fn printed_default(&mut self, name: &str) -> Option<String> {
        let field = format!("    {name}: ");
        let config = self.values.usual_config();
        let printed = format!("{:#?}", self.values.stored_config(config)?);
        let value =
            printed.lines().find_map(|line| line.strip_prefix(&field)?.strip_suffix(','))?;
        // `Debug` prints the variant `ReadIndex`, which a scenario usually writes as `read_index`.
        let words = value.chars().flat_map(|letter| {
            letter
                .is_ascii_uppercase()
                .then_some('_')
                .into_iter()
                .chain([letter.to_ascii_lowercase()])
        });
        let snake_case: String = words.skip_while(|letter| *letter == '_').collect();
        if self.is_default(name, &snake_case) == Some(true) && value != "None" {
            return Some(snake_case);
        }
        Some(if value == "None" { "not set" } else { value }.to_owned())
    }

    /// Returns whether the YAML `value` leaves the default config unchanged, or `None` if the setting does not accept it.
    pub fn is_default(&mut self, name: &str, value: &str) -> Option<bool> {
        let written = sim_scenario::parse_config(&format!("{name}: {value}\n"), &mut *self.values)?;
        let [written, default] = [written, self.values.usual_config()]
            .map(|config| format!("{:?}", self.values.stored_config(config)));
        Some(written == default)
    }
}
