//! Lets a checker skip the steps that cannot affect it.

use crate::contract::protocol::Protocol;

/// The steps that a checker needs to observe. Skipping the others makes a sweep faster.
///
/// A checker always observes the first step of a process, and any step that a crash interrupts. It may be shown other
/// steps too. In particular, it observes every step if the protocol does not declare one of the aspects that it names.
///
/// **A subscription that omits something that the checker reads can hide a violation.** Traced runs, such as replays,
/// and exhaustive searches ignore subscriptions, so test that a flaw has the same result with and without a trace.
///
/// ```
/// use sim_core::check::{Invariant, Step, Subscription};
/// # use sim_core::internal::Simulation;
/// # use sim_core::internal::example::{asking, MaxGossipNode};
///
/// /// Requires that no number above 5 is written to disk.
/// struct SmallRecords;
///
/// impl Invariant<MaxGossipNode> for SmallRecords {
///     fn subscription(&self) -> Subscription {
///         Subscription::WRITES
///     }
///     fn observe(&mut self, step: &Step<'_, MaxGossipNode>) -> Result<(), String> {
///         let large = step.records().find(|number| **number > 5);
///         large.map_or(Ok(()), |number| Err(format!("{number} was written")))
///     }
/// }
/// #
/// # let mut setup = asking(&[3, 7]);
/// # setup.invariants.push(("small_records", Box::new(SmallRecords)));
/// # let mut run = Simulation::new(setup);
/// # run.run();
/// # assert_eq!(run.violation().expect("a client sends 7").message, "7 was written");
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[must_use]
pub struct Subscription {
    every_step: bool,
    aspects: &'static [&'static str],
    pub(crate) writes: bool,
    pub(crate) replies: bool,
    pub(crate) requests: bool,
}

impl Subscription {
    /// Every step and every request. This is the default.
    pub const EVERYTHING: Self = Self { every_step: true, ..Self::to(&[]).and_requests() };
    /// The steps that write a record or a checkpoint.
    pub const WRITES: Self = Self::to(&[]).and_writes();
    /// The steps that reply to a client or redirect it.
    pub const REPLIES: Self = Self::to(&[]).and_replies();

    /// Subscribes to the steps that change any of the named [aspects](crate::check::Aspect) of their node.
    pub const fn to(aspects: &'static [&'static str]) -> Self {
        Self { every_step: false, aspects, writes: false, replies: false, requests: false }
    }

    /// Adds [`WRITES`](Self::WRITES).
    pub const fn and_writes(self) -> Self {
        Self { writes: true, ..self }
    }

    /// Adds [`REPLIES`](Self::REPLIES).
    pub const fn and_replies(self) -> Self {
        Self { replies: true, ..self }
    }

    /// Adds the calls to [`Invariant::requested`](crate::check::Invariant::requested).
    pub const fn and_requests(self) -> Self {
        Self { requests: true, ..self }
    }

    /// Translates a subscription to an embedded protocol `G` into one to its host. One of the host's `aspects` must change
    /// whenever any aspect of `G` does.
    pub fn of_guest<G: Protocol>(self, aspects: &'static [&'static str]) -> Self {
        match self.aspect_bits(bits_of::<G>) {
            Some(_) => Self { aspects, ..self },
            None => Self::EVERYTHING,
        }
    }

    /// Returns a bit for the position of each subscribed aspect, or `None` if the checker must observe every step.
    pub(crate) fn aspect_bits(&self, bits_of: fn(&str) -> Option<u8>) -> Option<u8> {
        let bits = self.aspects.iter().try_fold(0, |bits, name| Some(bits | bits_of(name)?));
        bits.filter(|_| !self.every_step)
    }
}

/// The maximum length of [`Protocol::ASPECTS`].
pub(crate) const MAX_ASPECTS: usize = 8;

/// Returns a bit for the position of each aspect of `P` that is called `name`, or `None` if there is none.
pub(crate) fn bits_of<P: Protocol>(name: &str) -> Option<u8> {
    const { assert!(P::ASPECTS.len() <= MAX_ASPECTS, "a protocol can have at most 8 aspects") };
    let bits = P::ASPECTS.iter().rfold(0, |bits, aspect| bits << 1 | u8::from(aspect.name == name));
    (bits != 0).then_some(bits)
}
