//! Messages between members, and timers.

use sim_protocol_parts::prelude::*;

/// The health of a member. If two updates have the same incarnation number, the variant that is declared later in this
/// enum takes precedence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Health {
    /// The member is responding.
    Alive,
    /// The member failed to answer a probe, but can still refute the suspicion.
    Suspect,
    /// The member did not refute a suspicion in time.
    Dead,
}

/// A member's incarnation number and health. When two statuses conflict, the status that compares greater takes
/// precedence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{health:?} {incarnation}")]
pub struct MemberStatus {
    /// The incarnation that this status refers to.
    pub incarnation: u32,
    /// The member's health in that incarnation.
    pub health: Health,
}

impl MemberStatus {
    /// The initial status of every member.
    pub const FIRST: Self = Self { incarnation: 0, health: Health::Alive };
}

/// Membership updates, each consisting of a member and its status.
pub type MembershipUpdates = Rc<[(NodeId, MemberStatus)]>;

/// A message between members.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Message {
    /// The kind of the message and its fields.
    pub what: ProbePayload,
    /// The sender's current incarnation number.
    pub incarnation: u32,
    /// The piggybacked membership updates.
    pub news: MembershipUpdates,
}

/// The part of a message that belongs to the probe protocol.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Named)]
pub enum ProbePayload {
    /// Checks whether the receiver is alive.
    Ping {
        /// The probe's sequence number, which the acknowledgement repeats.
        number: u32,
        /// For an indirect ping, the member on whose behalf the ping is sent.
        asked_by: Option<NodeId>,
    },
    /// Asks the receiver to ping a member on the sender's behalf.
    PingReq {
        /// The sequence number of the sender's probe.
        number: u32,
        /// The member to ping.
        target: NodeId,
    },
    /// Acknowledges a ping.
    Ack {
        /// The sequence number of the probe being acknowledged.
        number: u32,
        /// The member that was pinged.
        of: NodeId,
        /// For an indirect ping, the member on whose behalf the ping was sent.
        asked_by: Option<NodeId>,
    },
}

impl Message {
    /// Returns the kind of the message.
    #[must_use]
    pub const fn kind(&self) -> MessageKindId {
        self.what.kind()
    }
}

/// The timers of a member.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Named)]
pub enum Timer {
    /// The current protocol period has ended, and the next probe is due.
    Period,
    /// The timeout for a direct ping has expired.
    Timeout,
    /// A suspected member has run out of time to refute the suspicion.
    #[debug("Suspicion({of}, {incarnation})")]
    Suspicion {
        /// The suspected member.
        of: NodeId,
        /// The incarnation number that the member had when it became suspected.
        incarnation: u32,
    },
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}(", self.what.name())?;
        match self.what {
            ProbePayload::Ping { number, asked_by: None } => write!(f, "{number}")?,
            ProbePayload::Ping { number, asked_by: Some(by) } => write!(f, "{number} for {by}")?,
            ProbePayload::PingReq { number, target } => write!(f, "{number}, {target}")?,
            ProbePayload::Ack { number, of, .. } => write!(f, "{number}, {of}")?,
        }
        for (member, status) in self.news.iter() {
            write!(f, ", {member} {status:?}")?;
        }
        f.write_str(")")
    }
}
