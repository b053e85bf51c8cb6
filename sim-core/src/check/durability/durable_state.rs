//! How a protocol declares the state that must survive a crash.

use std::fmt;
use std::hash::{Hash, Hasher};

use crate::contract::context::Effect;
use crate::contract::protocol::Protocol;
use crate::values::hash::{Fingerprint, content};

/// A protocol that declares which parts of its state must survive a restart, so that [`DurabilityChecker`](super::DurabilityChecker)
/// can check them. `#[derive(Subject)]` implements this for the fields that are marked `#[durable]`.
///
/// To avoid rereading the whole disk, the checker calls [`Protocol::restore`] repeatedly on the same process, passing
/// only the records written since the previous call. `restore` must not panic when it is used this way. If restoring
/// incrementally gives a different state than restoring all the records at once, the check is slower but still correct.
///
/// ```
/// use sim_core::check::{DurableProtocol, DurableStateCollector};
/// # use sim_core::protocol::{Cluster, Never};
/// # use sim_core::{Context, NodeId, Protocol};
///
/// #[derive(Debug)]
/// struct Voter {
///     vote: Option<NodeId>,
/// }
/// # impl Protocol for Voter {
/// #     type Config = ();
/// #     type Message = ();
/// #     type Timer = ();
/// #     type Request = Never;
/// #     type Reply = Never;
/// #     type Record = NodeId;
/// #     fn new(_: NodeId, _: &Cluster<()>) -> Self { Self { vote: None } }
/// #     fn on_start(&mut self, _: &mut Context<Self>) {}
/// #     fn on_timer(&mut self, _: &mut Context<Self>, (): ()) {}
/// #     fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
/// # }
///
/// impl DurableProtocol for Voter {
///     fn must_survive(&self, state: &mut DurableStateCollector) {
///         state.part("vote", &self.vote);
///     }
/// }
/// ```
pub trait DurableProtocol: Protocol {
    /// Whether to report a handler that replies or votes, and only then writes a change. `#[durable]` sets this.
    ///
    /// A leader that sends a proposal and then stores its own copy is correct, but has the same effects as a node that votes
    /// too early. Such a handler must write first, or the pair must be listed in [`may_overtake`](Self::may_overtake).
    const WRITES_FIRST: bool = false;

    /// Adds to `state` every value that must survive a restart. The values must always be added in the same order. For
    /// a long log, it is enough to add its length and a digest.
    fn must_survive(&self, state: &mut DurableStateCollector);

    /// Returns whether it is safe to lose `record` in a crash. If so, messages may be sent before the record is synced.
    /// If the record does survive a crash, the state must still be restored correctly from it.
    fn may_lose(&self, record: &Self::Record) -> bool {
        let _ = record;
        false
    }

    /// Returns whether a message or reply may be sent before `record` is written or synced. Defaults to `false`.
    fn may_overtake(effect: &Effect<Self>, record: &Self::Record) -> bool {
        let _ = (effect, record);
        false
    }

    /// Returns whether the process treats `record` as already synced to disk. Only protocols that sync asynchronously
    /// need to override this.
    fn considers_synced(&self, record: &Self::Record) -> bool {
        let _ = record;
        false
    }
}

/// Collects the parts of a state that must survive a restart.
#[derive(Default, Debug)]
pub struct DurableStateCollector {
    hasher: CountingHasher,
    /// The name, hash and `Debug` output of each part of the state. These are only collected when a mismatch has been
    /// found and needs an error message.
    parts: Option<Vec<(&'static str, u64, String)>>,
}

impl DurableStateCollector {
    /// Adds a value that must survive a restart. `name` identifies it in error messages.
    #[inline]
    pub fn part<T: Hash + fmt::Debug + ?Sized>(&mut self, name: &'static str, value: &T) {
        match &mut self.parts {
            None => value.hash(&mut self.hasher),
            Some(parts) => Self::describe(parts, name, value),
        }
    }

    #[cold]
    fn describe<T: Hash + fmt::Debug + ?Sized>(
        parts: &mut Vec<(&'static str, u64, String)>,
        name: &'static str,
        value: &T,
    ) {
        parts.push((name, content(value), format!("{value:?}")));
    }

    /// Returns the hash of the durable state and the number of values hashed.
    pub(super) fn hash(process: &impl DurableProtocol) -> (u64, u64) {
        let mut state = Self::default();
        process.must_survive(&mut state);
        (state.hasher.finish(), state.hasher.values)
    }

    pub(super) fn parts(process: &impl DurableProtocol) -> Vec<(&'static str, u64, String)> {
        let mut state = Self { parts: Some(Vec::new()), ..Self::default() };
        process.must_survive(&mut state);
        state.parts.unwrap_or_default()
    }
}

/// A hasher that also counts the values it is given, as a measure of the cost of hashing.
#[derive(Default, Debug)]
struct CountingHasher {
    hash: Fingerprint,
    values: u64,
}

impl Hasher for CountingHasher {
    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(8) {
            self.write_u64(chunk.iter().fold(0, |word, byte| word << 8 | u64::from(*byte)));
        }
    }

    #[inline]
    fn write_u32(&mut self, value: u32) {
        self.write_u64(value.into());
    }

    #[inline]
    fn write_u64(&mut self, value: u64) {
        self.values = self.values.wrapping_add(1);
        self.hash.absorb(value);
    }

    #[inline]
    fn write_u128(&mut self, value: u128) {
        self.write_u64(value as u64);
        self.write_u64((value >> 64) as u64);
    }

    #[inline]
    fn write_usize(&mut self, value: usize) {
        self.write_u64(value as u64);
    }

    fn finish(&self) -> u64 {
        self.hash.value()
    }
}
