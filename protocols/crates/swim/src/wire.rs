//! Messages between members, and timers.

use sim_protocol_parts::prelude::*;

/// How a member is. A later variant wins over an earlier one in the same incarnation.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Health {
    /// It answers.
    Alive,
    /// It did not answer, and may refute that it is dead.
    Suspect,
    /// It did not refute that in time.
    Dead,
}

/// A statement about a member. The higher one wins.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{health:?} {incarnation}")]
pub struct Status {
    /// Of which of its incarnations.
    pub incarnation: u32,
    /// How that is.
    pub health: Health,
}

impl Status {
    /// The status of a member that was not heard of yet.
    pub const FIRST: Self = Self { incarnation: 0, health: Health::Alive };
}

/// News: members, and how they are.
pub type News = Rc<[(NodeId, Status)]>;

/// A message between members.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Message {
    /// Its purpose.
    pub what: What,
    /// The incarnation of its sender, which is alive.
    pub incarnation: u32,
    /// News of other members.
    pub news: News,
}

/// The purpose of a message.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Named)]
pub enum What {
    /// Are you there?
    Ping {
        /// The number of the probe.
        number: u32,
        /// The member whose probe it is, if a helper sends this.
        asked_by: Option<NodeId>,
    },
    /// Ping this member for me.
    PingReq {
        /// The number of the probe.
        number: u32,
        /// This one.
        target: NodeId,
    },
    /// It is there.
    Ack {
        /// The number of the probe.
        number: u32,
        /// The member that was pinged.
        of: NodeId,
        /// The member whose probe it is, if the ping came from a helper.
        asked_by: Option<NodeId>,
    },
}

impl Message {
    /// Which kind it is.
    #[must_use]
    pub const fn kind(&self) -> Kind {
        self.what.kind()
    }
}

/// A timer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Named)]
pub enum Timer {
    /// The next period begins.
    Period,
    /// The member that was pinged should have answered.
    Timeout,
    /// A member had time to refute that it is dead.
    #[debug("Suspicion({of}, {incarnation})")]
    Suspicion {
        /// This one.
        of: NodeId,
        /// In this incarnation.
        incarnation: u32,
    },
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}(", self.what.name())?;
        match self.what {
            What::Ping { number, asked_by: None } => write!(f, "{number}")?,
            What::Ping { number, asked_by: Some(by) } => write!(f, "{number} for {by}")?,
            What::PingReq { number, target } => write!(f, "{number}, {target}")?,
            What::Ack { number, of, .. } => write!(f, "{number}, {of}")?,
        }
        for (member, status) in self.news.iter() {
            write!(f, ", {member} {status:?}")?;
        }
        f.write_str(")")
    }
}
