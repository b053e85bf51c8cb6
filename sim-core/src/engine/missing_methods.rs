//! Warns if a derived subject names its messages or roles, but the protocol does not implement `kind` or `role`.
//!
//! A derive cannot add a method to `impl Protocol`, or see whether it has one, so this is checked during the run.

use std::marker::PhantomData;

use crate::check::{Invariant, Step};
use crate::contract::protocol::{MessageKindId, Protocol};
use crate::subject::Subject;
use crate::values::report::{Warning, warn};

const DEFAULT_KIND: MessageKindId = MessageKindId(0);
const DEFAULT_ROLE: &str = "node";

/// Observes steps as an invariant does, but never fails.
pub(super) struct MissingMethods<S> {
    checks_kind: bool,
    checks_role: bool,
    subject: PhantomData<fn() -> S>,
}

impl<S: Subject> MissingMethods<S> {
    pub(super) fn new() -> Self {
        let checks_role = S::HAS_DERIVED_ROLES && !S::ROLES.contains(&DEFAULT_ROLE);
        Self { checks_kind: true, checks_role, subject: PhantomData }
    }

    /// The first message that is not of the default kind shows whether `kind` is implemented.
    fn check_kind(&mut self, step: &Step<'_, S::Protocol>) -> Option<()> {
        let derived = S::DERIVED_KIND?;
        let mut kinds = step.messages().filter_map(|message| Some((message, derived(message)?)));
        let (message, kind) = kinds.find(|(_, kind)| *kind != DEFAULT_KIND)?;
        self.checks_kind = false;
        if S::Protocol::kind(message) == DEFAULT_KIND {
            let (sent, counted) = (S::MESSAGES.get(usize::from(kind.0))?, S::MESSAGES.first()?);
            let text = format!(
                "{sent} messages count as {counted}; add `fn kind(message: &Self::Message) -> \
                 MessageKindId {{ message.kind() }}` beside the handlers"
            );
            warn(Warning::new("Protocol::kind", text));
        }
        Some(())
    }
}

impl<S: Subject> Invariant<S::Protocol> for MissingMethods<S> {
    fn observe(&mut self, step: &Step<'_, S::Protocol>) -> Result<(), String> {
        if self.checks_kind {
            self.check_kind(step);
        }
        if let Some(state) = step.state
            && std::mem::take(&mut self.checks_role)
            && state.role() == DEFAULT_ROLE
        {
            let text = "no node reports a role, so faults cannot target one; add `fn role(&self) \
                        -> &'static str { self.role.name() }` beside the handlers";
            warn(Warning::new("Protocol::role", text));
        }
        Ok(())
    }
}
