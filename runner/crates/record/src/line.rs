//! Lines of a story: events in words, before their layout and colours are decided.

use sim_core::RequestId;
use sim_core::protocol::Kind;
use sim_core::world::Endpoint;

/// One line.
#[derive(Clone)]
pub(crate) struct Line {
    /// The word or arrow before the text: the kind of line.
    pub(crate) op: String,
    pub(crate) text: String,
    pub(crate) sort: Sort,
    pub(crate) tone: Tone,
    pub(crate) request: Option<RequestId>,
    /// The number of receivers, and the faults that the network imposes on the way to some of them.
    pub(crate) receivers: usize,
    pub(crate) fates: Vec<(Endpoint, NetworkFault)>,
    /// Only a detailed view shows it.
    pub(crate) is_detail: bool,
}

/// The meaning of a line to its reader; a view has a colour for each tone.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Tone {
    /// Nothing in particular.
    Plain,
    /// A detail that can be skipped.
    Dim,
    /// The name of a node or client that acts.
    Strong,
    /// A milestone: a role change, a coverage point, a note by the protocol's author.
    Milestone,
    /// A fault or its consequence.
    Fault,
    /// A request was answered, or the run passed.
    Good,
    /// A request was not answered, or there is a warning.
    Doubt,
    /// A property is violated.
    Violation,
}

/// The subject of a line.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Sort {
    Message(Kind),
    Client,
    /// The beginning or the end of a client's operation.
    Operation,
    Timer,
    Disk,
    Start,
    Fault,
    Reached,
    Role,
    Note,
    State,
    Violation,
}

/// A fault that the network imposes on a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum NetworkFault {
    Lost,
    Cut,
    Twice,
}

impl NetworkFault {
    pub(crate) const fn word(self) -> &'static str {
        match self {
            Self::Lost => "lost",
            Self::Cut => "cut",
            Self::Twice => "duplicated",
        }
    }
}

impl Line {
    pub(crate) fn new(
        op: impl Into<String>,
        text: impl Into<String>,
        sort: Sort,
        tone: Tone,
    ) -> Self {
        let (op, text) = (printable(op.into()), printable(text.into()));
        Self {
            op,
            text,
            sort,
            tone,
            request: None,
            receivers: 0,
            fates: Vec::new(),
            is_detail: false,
        }
    }

    /// Marks the line as one about this request.
    pub(crate) const fn about(mut self, request: RequestId) -> Self {
        self.request = Some(request);
        self
    }

    /// Whether the line is of the kind with this name.
    pub(crate) fn is_of_kind(&self, word: &str, messages: &[&str]) -> bool {
        let name = match self.sort {
            Sort::Message(Kind(kind)) => match messages.get(usize::from(kind)) {
                Some(name) => name,
                None => first_word(&self.text),
            },
            Sort::Client | Sort::Operation => "client",
            Sort::Timer => "timer",
            Sort::Disk => "disk",
            Sort::Start => "start",
            Sort::Fault => "fault",
            Sort::Reached => "reached",
            Sort::Role => "role",
            Sort::Note => "note",
            Sort::State => "state",
            Sort::Violation => "violation",
        };
        name.eq_ignore_ascii_case(word)
    }

    /// Whether the line is shown whichever kinds are selected.
    pub(crate) const fn always_stays(&self) -> bool {
        matches!(self.sort, Sort::Fault | Sort::Violation)
    }
}

/// The text without control characters, which would break the line or control the terminal.
fn printable(text: String) -> String {
    // Each event has lines, and control characters are rare: in UTF-8 each has one of these bytes.
    // This crate is built without optimisation, where a pattern is far cheaper than an iterator.
    let mut rest = text.as_bytes();
    while let [byte, later @ ..] = rest {
        if matches!(byte, 0..0x20 | 0x7f | 0xc2) {
            return text.replace(char::is_control, " ");
        }
        rest = later;
    }
    text
}

/// The name that a printed value begins with.
fn first_word(text: &str) -> &str {
    let end = text.find(|letter: char| !letter.is_alphanumeric() && letter != '_');
    &text[..end.unwrap_or(text.len())]
}
