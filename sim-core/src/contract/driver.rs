//! Calls a protocol's handlers outside a simulation, for a host that has real clocks, sockets and disks.

use std::vec::Drain;

use crate::contract::choice::ChoiceStream;
use crate::contract::context::{Context, Effect};
use crate::contract::protocol::machine::is_plain_state_machine;
use crate::contract::protocol::{Cluster, Protocol, RecoveredRecords};
use crate::values::id::NodeId;
use crate::values::rng::RngKey;
use crate::values::time::Time;

/// One process with its context. The host applies the effects, and so has to keep the contract in the crate docs.
///
/// No `buggify` site is enabled. Clocks are given as the monotonic one and the wall clock.
#[derive(Debug)]
pub struct Driver<P: Protocol> {
    process: P,
    cx: Context<P>,
}

impl<P: Protocol> Driver<P> {
    /// Whether `P` is a state machine with a log of records. Any other node needs a simulated machine.
    pub const IS_SUPPORTED: bool = is_plain_state_machine::<P>();

    /// Creates a process, and restores it if there are records. Its random choices are derived from `key`.
    pub fn new(
        me: NodeId,
        mut cluster: Cluster<P::Config>,
        clocks: (Time, Time),
        key: RngKey,
        found: Option<RecoveredRecords<P::Record>>,
    ) -> Self {
        cluster.prepare_start(clocks, key);
        let mut process = P::new(me, &cluster);
        if let Some(found) = found {
            process.restore(found);
        }
        let mut cx = Context::new(me, cluster.size());
        cx.choices_mut().draw_from(ChoiceStream::new(key));
        Self { process, cx }
    }

    /// Returns the state of the process.
    pub const fn process(&self) -> &P {
        &self.process
    }

    /// Calls a handler, and returns the effects that it recorded. The host must stop at an [`Effect::Halt`].
    pub fn step(
        &mut self,
        clocks: (Time, Time),
        handler: impl FnOnce(&mut P, &mut Context<P>),
    ) -> Drain<'_, Effect<P>> {
        self.cx.load(self.cx.me(), clocks);
        handler(&mut self.process, &mut self.cx);
        self.cx.choices_mut().forget();
        self.cx.effects_mut().drain(..)
    }
}
