//! Checks the results that clients receive on each explored execution path. The results must satisfy the history
//! properties and match the expectations in the script.
//!
//! The history recorded so far is part of the explored global state, just as the state of each invariant is. The
//! history is checked whenever an operation completes, because a run could end at any point.

use std::fmt::Debug;

use crate::check::{CheckLimits, HistoryChecker, builtin};
use crate::contract::client::{ScriptChecker, ScriptPosition};
use crate::observe::history::{History, Outcome};
use crate::values::id::{ClientId, RequestId};
use crate::values::report::PropertyResult;
use crate::values::time::Time;

/// History checkers, each with the name of its property.
pub(super) type HistoryCheckers<O, R> = Vec<(&'static str, Box<dyn HistoryChecker<O, R>>)>;

/// The name of a violated property, and a message that explains the violation.
pub(super) type Violation = (&'static str, String);

/// Something that a client does in a step.
#[derive(Clone, Hash)]
pub(super) enum ClientEvent<O, R> {
    /// The client starts the script line with this index.
    Begin(usize),
    Invoke(RequestId, O),
    Complete(ClientId, Outcome<R>),
}

/// A scripted client request, with its start time.
pub(super) struct ScriptLine {
    pub(super) client: ClientId,
    pub(super) at: Time,
    pub(super) task: String,
}

/// What the clients have observed so far on one execution path.
#[derive(Clone, Hash)]
pub(super) struct ClientObservations<O, R> {
    /// The invocations and completions of the clients' operations. Empty if no history checker is enabled.
    history: Vec<ClientEvent<O, R>>,
    /// The progress of each scripted request. Empty if the script's expected results are not being checked.
    lines: Vec<ScriptLineStatus>,
    /// Whether the script ran out of order on this path, meaning that some line started before a line that is scheduled
    /// earlier.
    is_reordered: bool,
}

/// The progress of one line of the client script.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum ScriptLineStatus {
    Waiting,
    Running,
    Done,
}

/// Checks the results that clients receive, and tracks which of those checks the search has actually exercised.
pub(super) struct ClientChecks<O, R> {
    script: Vec<ScriptLine>,
    pub(super) script_checker: ScriptChecker<R>,
    checkers: HistoryCheckers<O, R>,
    checks_script: bool,
    /// For each checker, the reason why it could not reach a verdict on some history, or `None` if it always could.
    undecided: Vec<Option<String>>,
    /// Whether a request was answered on any path.
    has_reply: bool,
    /// For each line of the script, whether its expectation was compared with a result on some path.
    compared: Vec<bool>,
}

impl<O: Clone + Debug, R: Clone + Debug + PartialEq> ClientChecks<O, R> {
    /// Creates an instance with all checks disabled.
    pub(super) fn new(script: Vec<ScriptLine>, script_checker: ScriptChecker<R>) -> Self {
        let compared = vec![false; script.len()];
        let (checkers, undecided) = (Vec::new(), Vec::new());
        Self {
            script,
            script_checker,
            checkers,
            checks_script: false,
            undecided,
            has_reply: false,
            compared,
        }
    }

    pub(super) fn enable(&mut self, checkers: HistoryCheckers<O, R>, checks_script: bool) {
        self.undecided = vec![None; checkers.len()];
        self.checkers = checkers;
        self.checks_script = checks_script;
    }

    /// Whether there is anything to check.
    pub(super) const fn is_enabled(&self) -> bool {
        self.checks_script || !self.checkers.is_empty()
    }

    /// Returns the observations at the start of a run, before any client has sent a request.
    pub(super) fn initial(&self) -> ClientObservations<O, R> {
        let lines = if self.checks_script { self.script.len() } else { 0 };
        ClientObservations {
            history: Vec::new(),
            lines: vec![ScriptLineStatus::Waiting; lines],
            is_reordered: false,
        }
    }

    /// Adds the client events of one step to `observed`. Returns an error if an operation's result differs from what
    /// the script expects.
    pub(super) fn observe(
        &mut self,
        observed: &mut ClientObservations<O, R>,
        events: &[ClientEvent<O, R>],
    ) -> Result<(), Violation> {
        for event in events {
            if self.checks_script {
                self.follow_script(observed, event)?;
            }
            if !self.checkers.is_empty() {
                observed.record(event);
            }
        }
        Ok(())
    }

    /// Compares a result with the result that the script expects.
    ///
    /// The search starts requests in every possible order, but an expectation may depend on the order in the script.
    /// Expectations are therefore checked only on paths that an ordinary simulation could also take. On those paths, a
    /// line can start before an earlier line only if the earlier line's client is still busy.
    fn follow_script(
        &mut self,
        observed: &mut ClientObservations<O, R>,
        event: &ClientEvent<O, R>,
    ) -> Result<(), Violation> {
        let running = |client: ClientId| {
            let mut lines = self.script.iter().zip(&observed.lines);
            lines.position(|(line, is)| line.client == client && *is == ScriptLineStatus::Running)
        };
        match event {
            ClientEvent::Begin(begun) => {
                let at = self.script[*begun].at;
                let overtakes = self.script.iter().zip(&observed.lines).any(|(line, is)| {
                    line.at < at
                        && *is == ScriptLineStatus::Waiting
                        && running(line.client).is_none()
                });
                observed.is_reordered |= overtakes;
                observed.lines[*begun] = ScriptLineStatus::Running;
            }
            ClientEvent::Invoke(..) => {}
            ClientEvent::Complete(client, outcome) => {
                let Some(index) = running(*client) else { return Ok(()) };
                observed.lines[index] = ScriptLineStatus::Done;
                let task = &self.script[index].task;
                let expected = self.script_checker.expected.get(&ScriptPosition::Line(index));
                if let Some(expected) = expected.filter(|_| !observed.is_reordered) {
                    self.compared[index] = true;
                    if !self.script_checker.is_met(expected, outcome) {
                        let message = format!("{task}: expected {expected}, got {outcome}");
                        return Err((builtin::SCRIPT, message));
                    }
                }
            }
        }
        Ok(())
    }

    /// Runs the history checkers on the operations in `observed`. The caller skips this if the same observations have
    /// already been checked.
    pub(super) fn check(&mut self, observed: &ClientObservations<O, R>) -> Result<(), Violation> {
        let mut history = History::default();
        let mut has_result = false;
        for event in &observed.history {
            match event {
                ClientEvent::Begin(_) => {}
                ClientEvent::Invoke(id, asked) => history.invoke(*id, asked.clone(), Time::ZERO),
                ClientEvent::Complete(client, outcome) => {
                    has_result = true;
                    self.has_reply |= matches!(outcome, Outcome::Ok(_));
                    history.complete(*client, outcome.clone(), Time::ZERO);
                }
            }
        }
        if !has_result {
            return Ok(());
        }
        for ((property, checker), undecided) in self.checkers.iter_mut().zip(&mut self.undecided) {
            match checker.check(&history, CheckLimits::default()) {
                PropertyResult::Held => {}
                PropertyResult::Violated(evidence) => return Err((property, evidence.text)),
                PropertyResult::NotChecked(reason) => drop(undecided.get_or_insert(reason.text)),
            }
        }
        Ok(())
    }

    /// Returns the properties that the search has not been able to check, each with the reason.
    pub(super) fn unchecked(&self) -> Vec<(&'static str, String)> {
        let mut unchecked = Vec::new();
        for ((property, _), undecided) in self.checkers.iter().zip(&self.undecided) {
            let no_reply = (!self.has_reply).then(|| "no request is answered in any run".into());
            unchecked.extend(no_reply.or_else(|| undecided.clone()).map(|why| (*property, why)));
        }
        let needs_result = |index: usize| {
            let expected = self.script_checker.expected.get(&ScriptPosition::Line(index));
            expected.is_some_and(|expected| !expected.allows_unfinished(true))
        };
        let mut lines = self.script.iter().enumerate().filter(|_| self.checks_script);
        if let Some((_, line)) =
            lines.find(|&(index, _)| needs_result(index) && !self.compared[index])
        {
            let reason = format!("`{}` does not complete in any run", line.task);
            unchecked.push((builtin::SCRIPT, reason));
        }
        unchecked
    }
}

impl<O: Clone, R: Clone> ClientObservations<O, R> {
    /// Adds an event to the history. Consecutive invocations are kept sorted by client, as are consecutive completions.
    /// Their order does not affect which operations overlap, and treating each order as distinct would multiply the
    /// number of states.
    fn record(&mut self, event: &ClientEvent<O, R>) {
        let Some((is_invocation, client)) = event.sort_key() else { return };
        let comes_later = |other: &&ClientEvent<O, R>| {
            other.sort_key().is_some_and(|other| other.0 == is_invocation && other.1 > client)
        };
        let later = self.history.iter().rev().take_while(comes_later).count();
        self.history.insert(self.history.len() - later, event.clone());
    }
}

impl<O, R> ClientEvent<O, R> {
    /// Returns whether the event is an invocation, together with the client that it belongs to. Returns `None` if the
    /// event is not part of the history.
    const fn sort_key(&self) -> Option<(bool, ClientId)> {
        match self {
            Self::Begin(_) => None,
            Self::Invoke(id, _) => Some((true, id.client)),
            Self::Complete(client, _) => Some((false, *client)),
        }
    }
}
