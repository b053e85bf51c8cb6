//! The part of a run that a story tells.

use sim_core::world::Endpoint;
use sim_core::{Duration, Seat, Time};

use super::named_world::{self, NamedWorld};
use sim_text::names::Names;
use sim_text::suggest;

/// The part of a run that a story tells, and the form of the story.
#[derive(Clone, Debug)]
pub struct StoryOptions {
    /// Nothing before this time.
    pub from: Option<Time>,
    /// Nothing after this time.
    pub until: Option<Time>,
    /// Only events that involve one of these nodes or clients, by name. Empty for all.
    pub nodes: Vec<String>,
    /// Only lines of these kinds: kinds of messages, or one of [`WORDS`]. Empty for all. Faults and violations are
    /// always told.
    pub kinds: Vec<String>,
    /// Only this much time before a violation. If nothing is selected, the story of a run with a violation has the last
    /// events before it.
    pub around_violation: Option<Duration>,
    /// The whole run, even if it has a violation.
    pub everything: bool,
    /// Only the milestones of what is selected: faults, crashes, role changes, points, operations of scripted clients
    /// with their results, and violations. If nothing is selected, the story of a run without a violation has these.
    pub plot: bool,
    /// The nodes whose states are told, before and after each step that is told.
    pub states: States,
    /// With colours.
    pub color: bool,
    /// The width in columns.
    pub width: usize,
}

/// The nodes whose states a story tells.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub enum States {
    /// No node.
    #[default]
    None,
    /// Every node.
    All,
    /// These nodes, by name.
    Of(Vec<String>),
}

/// The kinds of lines besides messages, for [`StoryOptions::kinds`].
pub const WORDS: [&str; 9] =
    ["start", "timer", "disk", "client", "fault", "reached", "note", "role", "violation"];

impl Default for StoryOptions {
    fn default() -> Self {
        Self {
            from: None,
            until: None,
            nodes: Vec::new(),
            kinds: Vec::new(),
            around_violation: None,
            everything: false,
            plot: false,
            states: States::None,
            color: false,
            width: 80,
        }
    }
}

impl StoryOptions {
    /// Checks that all selected nodes, clients and kinds exist: the nodes of a scenario, this many clients, and the
    /// protocol's kinds of messages.
    ///
    /// # Errors
    /// Names the selected part that does not exist, and those that do.
    pub fn check(&self, names: &Names, clients: u32, kinds: &[&str]) -> Result<(), String> {
        for name in &self.nodes {
            let is_client = named_world::client(name).is_some_and(|client| client.0 < clients);
            if !is_client && named_world::find_node(names, name).is_none() {
                let known = suggest::did_you_mean(name, names.iter(), "The nodes are");
                let clients = match clients {
                    0 => String::from("there are no clients"),
                    1 => String::from("the only client is c1"),
                    u32::MAX => String::from("the clients are c1, c2 and so on"),
                    _ => format!("the clients are c1 to c{clients}"),
                };
                return Err(format!("unknown node or client `{name}`: {known}; {clients}"));
            }
        }
        if let States::Of(nodes) = &self.states {
            for name in nodes {
                if named_world::find_node(names, name).is_none() {
                    let known = suggest::did_you_mean(name, names.iter(), "The nodes are");
                    return Err(format!("unknown node `{name}`: {known}"));
                }
            }
        }
        for word in &self.kinds {
            let known = kinds.iter().chain(&WORDS).copied();
            if !known.clone().any(|kind| kind.eq_ignore_ascii_case(word)) {
                let known = suggest::did_you_mean(word, known, "The kinds are");
                return Err(format!("unknown kind of event `{word}`: {known}"));
            }
        }
        match (self.from, self.until) {
            (Some(from), Some(until)) if from > until => {
                Err(format!("the trace cannot start at {from}, which is after its end at {until}"))
            }
            _ => Ok(()),
        }
    }

    /// Whether no part of the run is selected.
    #[doc(hidden)]
    pub const fn is_default(&self) -> bool {
        self.from.is_none()
            && self.until.is_none()
            && self.nodes.is_empty()
            && self.kinds.is_empty()
            && self.around_violation.is_none()
            && !self.everything
            && !self.plot
    }

    /// Whether the state of this seat is told.
    pub(crate) fn tells_state_of(&self, named: &NamedWorld, seat: Seat) -> bool {
        let end = Endpoint::Seat(seat);
        match &self.states {
            States::None => false,
            States::All => true,
            States::Of(nodes) => nodes.iter().any(|name| named.ends_called(name).contains(&end)),
        }
    }
}
