//! The only timer of a node that runs programs.

use sim_core::{Context, Protocol, Time};

/// The timer that resumes a sleeping program.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Wake;

impl Wake {
    /// Updates the timer to fire at `deadline`, or cancels it if `deadline` is `None`. `set` holds the deadline that
    /// the timer is currently set for, and nothing is done if the two are equal.
    pub(crate) fn reschedule<P: Protocol<Timer = Self>>(
        cx: &mut Context<P>,
        set: &mut Option<Time>,
        deadline: Option<Time>,
    ) {
        if std::mem::replace(set, deadline) != deadline {
            match deadline {
                Some(at) => cx.set_timer(Self, at.since(cx.now().min(at))),
                None => cx.cancel_timer(Self),
            }
        }
    }
}
