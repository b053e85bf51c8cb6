//! The arguments of `sim list`.

use std::ffi::OsStr;

use clap::builder::{PossibleValue, TypedValueParser};
use clap::{Args, ValueEnum};

#[derive(Args, Debug)]
pub(crate) struct ListArgs {
    /// The list to print. Give a protocol name instead to print every list for that protocol,
    /// or any other word to search the worked examples and the scenarios
    #[arg(value_name = "LIST", value_parser = ListTargetParser)]
    what: Option<ListTarget>,

    /// Show only the entries for this protocol. When listing scenarios, you can give a folder
    /// instead
    #[arg(value_name = "PROTOCOL")]
    of: Option<String>,
}

impl ListArgs {
    /// Returns the words to search for, if the arguments name no list.
    pub(crate) fn phrase(&self) -> String {
        match (&self.what, &self.of) {
            (Some(ListTarget::Name(first)), Some(second)) => format!("{first} {second}"),
            (Some(ListTarget::Name(word)), None) => word.clone(),
            (Some(ListTarget::ListTopic(_)) | None, _) => String::new(),
        }
    }

    /// Returns the topic to list and the protocol to filter by. The user may give these two arguments in either order.
    pub(crate) fn topic_and_filter(&self) -> (Option<ListTopic>, Option<&str>) {
        match (&self.what, self.of.as_deref()) {
            (Some(ListTarget::Name(name)), Some(topic))
                if ListTopic::from_str(topic, true).is_ok() =>
            {
                (ListTopic::from_str(topic, true).ok(), Some(name))
            }
            (Some(ListTarget::Name(name)), _) => (None, Some(name)),
            (Some(ListTarget::ListTopic(topic)), of) => (Some(*topic), of),
            (None, of) => (None, of),
        }
    }
}

/// The first argument of `sim list`.
#[derive(Clone, PartialEq, Eq, Debug)]
enum ListTarget {
    ListTopic(ListTopic),
    Name(String),
}

/// Parses an argument that is either a topic or a protocol name. The help text only lists the topics, because the
/// protocol names are not known at compile time.
#[derive(Clone)]
struct ListTargetParser;

impl TypedValueParser for ListTargetParser {
    type Value = ListTarget;

    fn parse_ref(
        &self,
        command: &clap::Command,
        _: Option<&clap::Arg>,
        value: &OsStr,
    ) -> Result<ListTarget, clap::Error> {
        let invalid = || clap::Error::new(clap::error::ErrorKind::InvalidUtf8).with_cmd(command);
        let text = value.to_str().ok_or_else(invalid)?;
        Ok(ListTopic::from_str(text, true)
            .map_or_else(|_| ListTarget::Name(text.into()), ListTarget::ListTopic))
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new(ListTopic::ALL.into_iter().filter_map(|topic| topic.to_possible_value())))
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
pub(crate) enum ListTopic {
    /// Protocols that can be simulated
    Protocols,
    /// Built-in scenarios and those in the `scenarios` folder
    Scenarios,
    /// Textbook questions, with commands that answer them
    Examples,
    /// Properties that must hold: `always` and `eventually`
    Properties,
    /// Coverage points that runs must reach: `sometimes`
    Points,
    /// Quantities that can be measured
    Quantities,
    /// Behaviours of Byzantine nodes
    Lies,
    /// Adversarial schedulers, which delay messages
    Schedulers,
    /// Known bugs that can be switched on in `config`
    Flaws,
}

impl ListTopic {
    pub(crate) const ALL: [Self; 9] = [
        Self::Protocols,
        Self::Scenarios,
        Self::Examples,
        Self::Properties,
        Self::Points,
        Self::Quantities,
        Self::Lies,
        Self::Schedulers,
        Self::Flaws,
    ];

    /// The topic's name on the command line.
    pub(crate) fn name(self) -> String {
        self.to_possible_value().map_or_else(String::new, |value| value.get_name().into())
    }

    /// The topic's help text.
    pub(crate) fn about(self) -> String {
        let help = self.to_possible_value().and_then(|value| value.get_help().cloned());
        help.map_or_else(String::new, |help| help.to_string())
    }
}
