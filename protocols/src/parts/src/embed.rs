//! Running one protocol inside another.
//!
//! The outer protocol is called the *host*, and each instance of the inner protocol is a *guest*. A host implements
//! [`HostProtocol`] and calls a guest's handlers through [`run`]. After a restart, it restores each guest from the
//! records that [`records_of`] returns. Scenarios can still refer to the following parts of a guest by name:
//!
//! * its invariants, through [`GuestInvariant`];
//! * its messages, through [`Protocol::EMBEDDED_MESSAGES`] and [`kind`];
//! * its coverage points, if the host lists them in [`Subject::POINTS`];
//! * its flaws, if the host lists them in [`Subject::FLAWS`] as [embedded](subject::Flaw::is_embedded), and creates
//!   the guest with [`cluster`].

use std::marker::PhantomData;

use sim_core::check::{Aspect, Subscription, Unhashed};
use sim_core::internal::hash::Fingerprint;
use sim_core::protocol::{EffectAdapter, RecoveredEntry, Tag};

use crate::prelude::*;
use crate::rows::grow_to;

/// A protocol that embeds instances of another protocol, `G`. These instances are called guests, and are numbered from
/// zero.
pub trait HostProtocol<G: Protocol>: Protocol {
    /// Iterates over this process's guests in numerical order.
    fn guests(&self) -> impl Iterator<Item = &G>;

    /// Wraps a guest's message.
    fn wrap_message(guest: usize, message: G::Message) -> Self::Message;

    /// Extracts the guest's index and its original message from a wrapped message. Returns `None` if the message
    /// belongs to the host itself.
    fn unwrap_message(message: &Self::Message) -> Option<(usize, &G::Message)>;

    /// Wraps a guest's timer.
    fn wrap_timer(guest: usize, timer: G::Timer) -> Self::Timer;

    /// Wraps a guest's disk record.
    fn wrap_record(guest: usize, record: G::Record) -> Self::Record;

    /// Returns an effect that atomically replaces all of a guest's disk records with `records`.
    ///
    /// If the guest is the only user of the disk, return [`whole_disk`]. Otherwise, write a single host record that
    /// contains all of `records`, and make [`unwrap_record`](Self::unwrap_record) return it as
    /// [`GuestRecords::Checkpoint`].
    fn wrap_checkpoint(guest: usize, records: Vec<G::Record>) -> Effect<Self>;

    /// Extracts the guest's index and its original records from a wrapped disk record. Returns `None` if the record
    /// belongs to the host itself.
    fn unwrap_record(record: &Self::Record) -> Option<(usize, GuestRecords<'_, G::Record>)>;
}

/// The guest's data inside one of the host's disk records.
#[derive(Debug)]
#[non_exhaustive]
pub enum GuestRecords<'a, R> {
    /// A single appended record.
    Record(&'a R),
    /// A checkpoint, whose records replace all of the guest's earlier records.
    Checkpoint(&'a [R]),
}

/// Calls a guest's handlers and translates their effects into effects of the host.
///
/// A guest cannot reply to clients, so the host must read any results from the guest's state. To wait for a write to
/// become durable, the guest must use `flush` or `persist`.
///
/// # Panics
///
/// Panics if the guest replies to a client or calls [`Context::sync`].
pub fn run<H: HostProtocol<G>, G: Protocol, T>(
    cx: &mut Context<H>,
    guest: usize,
    handlers: impl FnOnce(&mut Context<G>) -> T,
) -> T {
    cx.within(&mut GuestEffectAdapter(guest, PhantomData), handlers)
}

/// Converts the effects of an embedded protocol instance (a guest) into effects of the host `H`. The first field is the
/// guest's index.
struct GuestEffectAdapter<H>(usize, PhantomData<H>);

impl<H: HostProtocol<G>, G: Protocol> EffectAdapter<G> for GuestEffectAdapter<H> {
    type Outer = H;

    fn message(&mut self, message: G::Message) -> H::Message {
        H::wrap_message(self.0, message)
    }

    fn timer(&mut self, timer: G::Timer) -> H::Timer {
        H::wrap_timer(self.0, timer)
    }

    fn record(&mut self, record: G::Record) -> H::Record {
        H::wrap_record(self.0, record)
    }

    fn checkpoint(&mut self, records: Vec<G::Record>) -> Effect<H> {
        H::wrap_checkpoint(self.0, records)
    }

    fn tag(&mut self, _: Tag) -> Tag {
        panic!("an embedded protocol must wait for its disk: call `flush` instead of `sync`")
    }

    fn reply(&mut self, _: &mut Context<H>, request: RequestId, _: G::Reply) {
        panic!("an embedded protocol has no clients, but replied to {request}");
    }
}

/// Builds the checkpoint effect for a guest that is the only user of its node's disk.
pub fn whole_disk<H: HostProtocol<G>, G: Protocol>(
    guest: usize,
    records: Vec<G::Record>,
) -> Effect<H> {
    let records = records.into_iter().map(|record| H::wrap_record(guest, record));
    Effect::Checkpoint { records: records.collect() }
}

/// Extracts a guest's records from the host's disk. Torn or corrupt records are included for every guest, because there
/// is no way to tell which guest wrote them.
pub fn records_of<H: HostProtocol<G>, G: Protocol>(
    guest: usize,
    disk: &[RecoveredEntry<H::Record>],
) -> RecoveredRecords<G::Record> {
    let mut own = Vec::new();
    for found in disk {
        match found {
            RecoveredEntry::Record(record) => {
                match H::unwrap_record(record).filter(|(of, _)| *of == guest) {
                    Some((_, GuestRecords::Record(record))) => {
                        own.push(RecoveredEntry::Record(record.clone()))
                    }
                    Some((_, GuestRecords::Checkpoint(records))) => {
                        own = records.iter().cloned().map(RecoveredEntry::Record).collect();
                    }
                    None => {}
                }
            }
            RecoveredEntry::Torn => own.push(RecoveredEntry::Torn),
            RecoveredEntry::Corrupt => own.push(RecoveredEntry::Corrupt),
        }
    }
    RecoveredRecords::new(own)
}

/// Builds the cluster description for a guest on node `me`. The guest inherits that node's [flaw](Cluster::mutant).
pub fn cluster<C, D>(me: NodeId, hosts: &Cluster<C>, config: impl Fn(NodeId) -> D) -> Cluster<D> {
    let guests = Cluster::new((0..hosts.size()).map(NodeId).map(config).collect());
    match hosts.mutant(me) {
        Some(mutant) => guests.with_mutant(me, mutant),
        None => guests,
    }
}

/// Computes [`Protocol::embedded_kind`] for a guest's message of kind `wrapped`. `position` is the guest protocol's
/// index in [`Protocol::EMBEDDED_MESSAGES`], and `own` lists the host's own message names.
///
/// # Panics
///
/// Panics if the host and its guests have more than 256 kinds of messages in total.
#[inline]
#[must_use]
pub fn kind<H: Protocol>(own: &[&str], position: usize, wrapped: MessageKindId) -> MessageKindId {
    let before = H::EMBEDDED_MESSAGES[..position].iter().map(|(_, names)| names.len());
    let number = own.len() + before.sum::<usize>() + usize::from(wrapped.0);
    MessageKindId(u8::try_from(number).expect("a protocol has at most 256 kinds of messages"))
}

/// Returns an aspect that changes whenever an aspect of any guest of type `G` does. If the host lists it in
/// [`Protocol::ASPECTS`], a [`GuestInvariant`] that has a subscription skips the other steps. A host with several types of
/// guests must list it for each of them, or for none.
#[must_use]
pub const fn guests_aspect<H: HostProtocol<G>, G: Protocol>() -> Aspect<H> {
    Aspect::new(GUESTS, |host| {
        let mut digest = Fingerprint::default();
        for guest in host.guests() {
            G::ASPECTS.iter().for_each(|aspect| digest.absorb(aspect.digest(guest)));
        }
        digest.value()
    })
}

const GUESTS: &str = "guests";

/// Adapts an invariant `I` of the guest protocol so that it can be checked on the host protocol. The invariant keeps
/// its name, and a separate instance of it is used for each guest index.
///
/// The invariant is given each guest's state and outgoing messages. Copying the messages is expensive, so set
/// `MESSAGES` to `false` if `I` only needs them for steps that were interrupted by a crash.
#[derive(Debug)]
pub struct GuestInvariant<G: Protocol, I, const MESSAGES: bool = true> {
    invariants: Vec<I>,
    /// A buffer for the messages of one guest in one step.
    sent: Unhashed<Vec<Effect<G>>>,
}

impl<G: Protocol, I: Described, const MESSAGES: bool> Described for GuestInvariant<G, I, MESSAGES> {
    const NAME: &'static str = I::NAME;
    const ABOUT: &'static str = I::ABOUT;
}

impl<G: Protocol, I: Invariant<G> + Default, const MESSAGES: bool> GuestInvariant<G, I, MESSAGES> {
    /// Runs the invariant for each guest, passing it the guest's state and a copy of the messages that the guest sent.
    #[inline(never)]
    fn observe_fully<H: HostProtocol<G>>(&mut self, step: &Step<'_, H>) -> Result<(), String> {
        if let Some(host) = step.state {
            let mut guests = host.guests().enumerate();
            return guests
                .try_for_each(|(guest, state)| self.observe_guest(step, guest, Some(state)));
        }
        // A crash interrupted this step, so no state is available. Check only the messages that the guests sent.
        let senders = step.messages().filter_map(H::unwrap_message).map(|(guest, _)| guest);
        let senders: BTreeSet<usize> = senders.collect();
        senders.into_iter().try_for_each(|guest| self.observe_guest(step, guest, None))
    }

    #[inline(always)]
    fn observe_guest<H: HostProtocol<G>>(
        &mut self,
        step: &Step<'_, H>,
        guest: usize,
        state: Option<&G>,
    ) -> Result<(), String> {
        self.sent.clear();
        for effect in step.effects {
            if let Effect::Send { to, message } = effect
                && let Some((_, message)) =
                    H::unwrap_message(message).filter(|(of, _)| *of == guest)
            {
                self.sent.push(Effect::Send { to: to.clone(), message: message.clone() });
            }
        }
        let Step { time, machine, node, incarnation, .. } = *step;
        let step = Step { time, machine, node, incarnation, state, effects: &self.sent };
        grow_to(&mut self.invariants, guest).observe(&step)
    }
}

impl<H: HostProtocol<G>, G: Protocol, I: Invariant<G> + Default, const MESSAGES: bool> Invariant<H>
    for GuestInvariant<G, I, MESSAGES>
{
    fn subscription(&self) -> Subscription {
        I::default().subscription().of_guest::<G>(&[GUESTS])
    }

    fn observe(&mut self, step: &Step<'_, H>) -> Result<(), String> {
        let Some(host) = step.state else { return self.observe_fully(step) };
        if MESSAGES && step.messages().any(|message| H::unwrap_message(message).is_some()) {
            return self.observe_fully(step);
        }
        let Step { time, machine, node, incarnation, .. } = *step;
        for (guest, state) in host.guests().enumerate() {
            let step = Step { time, machine, node, incarnation, state: Some(state), effects: &[] };
            grow_to(&mut self.invariants, guest).observe(&step)?;
        }
        Ok(())
    }
}

impl<G: Protocol, I, const MESSAGES: bool> Default for GuestInvariant<G, I, MESSAGES> {
    fn default() -> Self {
        Self { invariants: Vec::new(), sent: Unhashed::default() }
    }
}

impl<G: Protocol, I: Clone, const MESSAGES: bool> Clone for GuestInvariant<G, I, MESSAGES> {
    fn clone(&self) -> Self {
        Self { invariants: self.invariants.clone(), sent: Unhashed::default() }
    }
}

impl<G: Protocol, I: Hash, const MESSAGES: bool> Hash for GuestInvariant<G, I, MESSAGES> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.invariants.hash(state);
    }
}
