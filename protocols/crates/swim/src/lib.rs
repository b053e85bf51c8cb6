//! SWIM, a membership protocol and failure detector for large groups (Das, Gupta and Motivala 2002).
//!
//! `README.md`, which `sim list swim` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! Every crashed member is eventually declared dead by all other members (*completeness*). When messages can be lost or
//! delayed, no failure detector can be both complete and always accurate, so a running member may be declared dead
//! temporarily. Such a member is first given time to prove that it is alive, and can still do so after it has been
//! declared dead (*eventual accuracy*). Neither the message load per member nor the detection time depends on the size
//! of the group.
//!
//! # How it works
//!
//! In each *period*, a member pings one peer. If no acknowledgement arrives within the timeout, it asks a few *helpers*
//! to ping that peer too, because the direct link may be at fault. If there is still no acknowledgement by the end of
//! the period, it *suspects* the peer. A member that does not refute a suspicion in time is declared dead.
//!
//! Membership updates (*news*) are piggybacked on pings and acknowledgements, a few at a time. The updates that have
//! been sent the fewest times have priority, and each update is sent O(log n) times.
//!
//! Every update about a member carries an *incarnation* number. Only the member itself increases this number, which it
//! does when it learns that it is suspected or declared dead. When two updates conflict, the update with the higher
//! incarnation wins. If the incarnations are equal, *dead* overrides *suspect*, which overrides *alive*. All members
//! therefore converge on the same view, regardless of the order in which updates arrive.
//!
//! # Differences from the paper
//!
//! * In the paper, a member that is declared dead stays dead, and needs a new ID when it restarts. Here, as in
//!   production implementations, the member can rejoin with a higher incarnation number.
//! * The paper has each member probe its peers in the order of a shuffled list, which needs memory for every pair of
//!   members. Here, a member cycles through its peers using a random starting point and stride. Both methods detect a
//!   crash within `2n − 1` periods (§4.3).
//! * A message to a member that is suspected or declared dead always includes that status, so that the member can
//!   refute it (Dadgar et al. 2018).

mod checks;
mod config;
mod flaw;
mod highlight;
mod news;
pub mod predictions;
mod probe;
mod quantities;
mod renames;
mod rules;
mod subject;
mod usage;
mod views;
mod wire;

use sim_protocol_parts::prelude::*;

use self::probe::ProbeState;

pub use self::checks::{
    FailureDetector, FailureDetectorAccuracy, FailureDetectorCompleteness, IncarnationValidity,
    MinimumSuspicionPeriod, MonotonicMemberStatus, NoProbesViaDeadPeers,
};
pub use self::config::{Config, TargetSelection};
pub use self::flaw::Flaw;
pub use self::subject::SwimSubject;
pub use self::views::PeerView;
pub use self::wire::{Health, MemberStatus, MembershipUpdates, Message, ProbePayload, Timer};

sim_protocol_parts::engine!(SwimSubject);

/// A member of a SWIM group.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct SwimNode {
    me: NodeId,
    config: Config,
    /// This member's incarnation number.
    incarnation: u32,
    /// What this member knows about its peers. A peer without an entry is assumed to be alive.
    views: BTreeMap<NodeId, PeerView>,
    /// The peers that this member believes to be dead.
    dead: NodeSet,
    /// The members whose status is being disseminated, and how many times each status has been sent.
    news: SortedMap<NodeId, u32>,
    probe: ProbeState,
}

impl SwimNode {
    /// Returns this member's incarnation number.
    #[must_use]
    pub const fn incarnation(&self) -> u32 {
        self.incarnation
    }

    /// Returns the peers that this member believes to be dead.
    #[must_use]
    pub const fn dead(&self) -> &NodeSet {
        &self.dead
    }

    /// Returns what this member knows about its peers. A peer without an entry is assumed to be alive.
    #[must_use]
    pub const fn views(&self) -> &BTreeMap<NodeId, PeerView> {
        &self.views
    }
}

impl Protocol for SwimNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        Self {
            me,
            config: *cluster.config(me),
            incarnation: 0,
            views: BTreeMap::new(),
            dead: NodeSet::new(),
            news: SortedMap::new(),
            probe: ProbeState::default(),
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::Period, self.config.period);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        self.receive_updates(cx, from, message.incarnation, &message.news);
        match message.what {
            ProbePayload::Ping { number, asked_by } => self.on_ping(cx, from, number, asked_by),
            ProbePayload::PingReq { number, target } => self.on_ping_req(cx, from, number, target),
            ProbePayload::Ack { number, of, asked_by } => self.on_ack(cx, number, of, asked_by),
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Period => self.on_period(cx),
            Timer::Timeout => self.on_timeout(cx),
            Timer::Suspicion { of, incarnation } => self.on_suspicion(cx, of, incarnation),
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }
}
