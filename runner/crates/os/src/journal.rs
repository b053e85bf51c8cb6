//! What a machine has done that the rest of the simulation must carry out.

use sim_core::files::Call;

use crate::START_DATE;
use crate::limits::Usage;

/// Something that a program did and that is visible outside its machine.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Effect {
    /// It wrote a line to standard output.
    Output(String),
    /// It wrote a line to standard error.
    Log(String),
    /// A [server](crate::Descriptors::of_server) wrote a line to standard output or standard error.
    ServerLog(String),
    /// It changed a file.
    Disk(Call),
    /// It waits until the preceding syncs have taken effect. The simulation reports the result to
    /// [`Machine::complete_sync`](crate::Machine::complete_sync).
    Barrier(Ticket),
}

/// Identifies a sync in progress. Tickets are numbered from 1.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Ticket(pub u64);

/// The effects of the current step, and the resources that they count against.
pub(crate) struct Journal {
    pub(crate) effects: Vec<Effect>,
    pub(crate) usage: Usage,
    /// The wall clock, in nanoseconds since 1970.
    pub(crate) date: u64,
}

impl Journal {
    pub(crate) fn new(is_limited: bool) -> Self {
        Self { effects: Vec::new(), usage: Usage::new(is_limited), date: START_DATE }
    }
}
