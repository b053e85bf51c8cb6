//! The lines of a text trace, before layout and colouring.

use sim_core::RequestId;
use sim_core::internal::plan::Endpoint;
use sim_core::protocol::MessageKindId;

/// One line of a text trace.
#[derive(Clone)]
pub struct TraceLine {
    /// The keyword or arrow in the action column.
    pub op: String,
    /// The rest of the line.
    pub text: String,
    /// What the line describes.
    pub sort: LineKind,
    /// What summaries need to know about it besides its kind.
    pub topic: LineTopic,
    /// How it is highlighted.
    pub line_style: LineStyle,
    /// The request that the line is about, if any.
    pub request: Option<RequestId>,
    /// If this line shows a message being sent, the number of recipients.
    pub receivers: usize,
    /// What the network did to the message on its way to each of these recipients.
    pub deliveries: Vec<(Endpoint, NetworkFault)>,
    /// Whether the line is omitted from summaries.
    pub is_detail: bool,
}

/// The semantic style of a line, which determines its colour.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum LineStyle {
    /// Ordinary text.
    Plain,
    /// Minor detail, which is dimmed so that the reader can skip it.
    Dim,
    /// The name of the node or client that performs the action.
    Strong,
    /// A notable event: a role change, a coverage point or a log message.
    Milestone,
    /// A fault or its consequence.
    Fault,
    /// A request was answered, or the run passed.
    Good,
    /// A request was not answered, or there is a warning.
    Warning,
    /// A property is violated.
    Violation,
}

/// The category of a line, used for filtering.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum LineKind {
    /// A message of this type.
    Message(MessageKindId),
    /// A client's request or its result.
    Client,
    /// The beginning or the end of a client's operation.
    Operation,
    /// A timer.
    Timer,
    /// An operation on a disk.
    Disk,
    /// The start of a process.
    Start,
    /// A fault.
    Fault,
    /// A coverage point that was reached.
    Reached,
    /// A change of role.
    Role,
    /// A log message.
    Note,
    /// A change of state.
    State,
    /// The start of a phase of the ending.
    Ending,
    /// The violation of a property.
    Violation,
}

/// What a line reports, where a summary needs to know more than its [`LineKind`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum LineTopic {
    /// Nothing that a summary treats specially.
    Other,
    /// A crash between two steps.
    Crash,
    /// A node restarts.
    Restart,
    /// A Byzantine node deviates from the protocol.
    Deviation,
    /// A record is written to disk.
    Write,
    /// The coverage point with this name is reached.
    Point(&'static str),
    /// An operation completes with a reply.
    Reply {
        /// The number of bytes at the end of the text that say how long it took.
        latency_bytes: usize,
    },
}

/// A network fault that affects a single message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NetworkFault {
    /// It was dropped at random.
    Lost,
    /// Its link was cut.
    Cut,
    /// It was duplicated.
    Twice,
}

impl NetworkFault {
    /// The word with which a trace shows this.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Lost => "lost",
            Self::Cut => "cut",
            Self::Twice => "duplicated",
        }
    }
}

impl TraceLine {
    /// Creates a line without a topic or a request.
    pub fn new(
        op: impl Into<String>,
        text: impl Into<String>,
        sort: LineKind,
        line_style: LineStyle,
    ) -> Self {
        let (op, text) = (printable(op.into()), printable(text.into()));
        Self {
            op,
            text,
            sort,
            topic: LineTopic::Other,
            line_style,
            request: None,
            receivers: 0,
            deliveries: Vec::new(),
            is_detail: false,
        }
    }

    /// Associates the line with a request.
    pub(crate) const fn about(mut self, request: RequestId) -> Self {
        self.request = Some(request);
        self
    }

    pub(crate) const fn with_topic(mut self, topic: LineTopic) -> Self {
        self.topic = topic;
        self
    }

    /// Returns the type of the message that the line shows, given the names of the protocol's message types.
    pub fn message_type<'a>(&'a self, messages: &[&'a str]) -> Option<&'a str> {
        let LineKind::Message(MessageKindId(kind)) = self.sort else { return None };
        Some(messages.get(usize::from(kind)).copied().unwrap_or_else(|| first_word(&self.text)))
    }

    /// Whether the line matches a `--kind` filter.
    pub fn is_of_kind(&self, word: &str, messages: &[&str]) -> bool {
        let name = match self.sort {
            LineKind::Message(_) => self.message_type(messages).unwrap_or_default(),
            LineKind::Client | LineKind::Operation => "client",
            LineKind::Timer => "timer",
            LineKind::Disk => "disk",
            LineKind::Start => "start",
            LineKind::Fault => "fault",
            LineKind::Reached => "reached",
            LineKind::Role => "role",
            LineKind::Note => "note",
            LineKind::State => "state",
            LineKind::Ending => "ending",
            LineKind::Violation => "violation",
        };
        name.eq_ignore_ascii_case(word)
    }

    /// Whether the line is shown regardless of the `--kind` filter.
    pub const fn is_always_shown(&self) -> bool {
        matches!(self.sort, LineKind::Fault | LineKind::Ending | LineKind::Violation)
    }
}

/// Replaces control characters, which could break the layout or be interpreted by the terminal.
fn printable(text: String) -> String {
    // This is a hot path and control characters are rare, so first check for any byte that could start a control
    // character in UTF-8. The loop uses a slice pattern because that is far cheaper than an iterator in unoptimised
    // builds.
    let mut rest = text.as_bytes();
    while let [byte, later @ ..] = rest {
        if matches!(byte, 0..0x20 | 0x7f | 0xc2) {
            return text.replace(char::is_control, " ");
        }
        rest = later;
    }
    text
}

/// Returns the identifier at the start of `text`.
fn first_word(text: &str) -> &str {
    let end = text.find(|letter: char| !letter.is_alphanumeric() && letter != '_');
    &text[..end.unwrap_or(text.len())]
}
