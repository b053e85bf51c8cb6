//! Options for text traces.

use sim_core::internal::plan::Endpoint;
use sim_core::{Duration, MachineId, Time};
use sim_text::names::NodeNames;
use sim_text::suggest;

use crate::trace::named_environment::{self, EnvironmentWithNames};

/// The filters and formatting options for a text trace.
#[derive(Clone, Debug)]
pub struct TextTraceOptions {
    /// Omit events before this time.
    pub from: Option<Time>,
    /// Omit events after this time.
    pub until: Option<Time>,
    /// Show only events that involve these nodes or clients. An empty list shows all.
    pub nodes: Vec<String>,
    /// Show only these message types or [kinds of events](WORDS). An empty list shows all. Faults and violations are
    /// always shown.
    pub kinds: Vec<String>,
    /// Show only the events that occur within this duration before the violation.
    pub around_violation: Option<Duration>,
    /// Show the whole run, even if it has a violation.
    pub everything: bool,
    /// Show only the major events: faults, crashes, role changes, coverage points, scripted operations and violations.
    /// If no filter is set at all, the trace is a shorter summary, which also has the steps that led to a violation.
    pub plot: bool,
    /// The nodes whose state changes are shown.
    pub states: StateFilter,
    /// Whether to use ANSI colours.
    pub color: bool,
    /// The maximum length of an output line, in characters.
    pub width: usize,
    /// How to print a log message that is wider than that.
    pub log_layout: LogLayout,
}

/// How to print a log message that is wider than the trace.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LogLayout {
    /// Wrap it like any other line.
    Wrapped,
    /// Keep it on one line, so that tools such as `grep` see all of it.
    OneLine,
}

/// Selects the nodes whose states appear in a trace.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub enum StateFilter {
    /// Show no states.
    #[default]
    None,
    /// Show the state of every node.
    All,
    /// Show the states of the nodes with these names.
    Of(Vec<String>),
}

/// The names of the event kinds that [`TextTraceOptions::kinds`] accepts in addition to the protocol's message types.
pub const WORDS: [&str; 9] =
    ["start", "timer", "disk", "client", "fault", "reached", "note", "role", "violation"];

impl Default for TextTraceOptions {
    fn default() -> Self {
        Self {
            from: None,
            until: None,
            nodes: Vec::new(),
            kinds: Vec::new(),
            around_violation: None,
            everything: false,
            plot: false,
            states: StateFilter::None,
            color: false,
            width: 80,
            log_layout: LogLayout::Wrapped,
        }
    }
}

impl TextTraceOptions {
    /// Validates the filters against a scenario's node names, number of clients and message types.
    ///
    /// # Errors
    /// Fails if a filter refers to an unknown name. The error lists the valid names.
    pub fn check(&self, names: &NodeNames, clients: u32, kinds: &[&str]) -> Result<(), String> {
        for name in &self.nodes {
            let is_client =
                named_environment::client(name).is_some_and(|client| client.0 < clients);
            if !is_client && named_environment::find_node(names, name).is_none() {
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
        if let StateFilter::Of(nodes) = &self.states {
            for name in nodes {
                if named_environment::find_node(names, name).is_none() {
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

    /// Whether no filter is set.
    pub const fn is_default(&self) -> bool {
        self.from.is_none()
            && self.until.is_none()
            && self.nodes.is_empty()
            && self.kinds.is_empty()
            && self.around_violation.is_none()
            && !self.everything
            && !self.plot
    }

    /// Whether to show this process's state.
    pub(crate) fn shows_state_of(
        &self,
        environment: &EnvironmentWithNames,
        machine: MachineId,
    ) -> bool {
        let end = Endpoint::Machine(machine);
        match &self.states {
            StateFilter::None => false,
            StateFilter::All => true,
            StateFilter::Of(nodes) => {
                nodes.iter().any(|name| environment.endpoints_named(name).contains(&end))
            }
        }
    }
}
