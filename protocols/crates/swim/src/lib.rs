//! SWIM: which members of a large group are up (Das, Gupta and Motivala 2002).
//!
//! # Guarantees
//!
//! Every member that crashes is declared dead by all others in the end (*completeness*). No failure detector can also
//! be always right where messages are lost or late, so one that is up may be declared dead for a while; it hears of
//! that and refutes it (*eventual accuracy*), and has time to do so before. How many messages a member sends, and how
//! long it takes until a crash is noticed, do not depend on the size of the group.
//!
//! # How it works
//!
//! In each *period* a member pings one other. If no acknowledgement comes within the timeout, it asks a few *helpers*
//! to ping that member too, for the link between the two may be at fault. If none comes by the end of the period, it
//! *suspects* the other. A suspicion that is not refuted in time becomes a declaration of death.
//!
//! News travels with pings and acknowledgements, a few items in each, the least told first, and each O(log n) times.
//!
//! A statement about a member belongs to one of its *incarnations*, and only the member itself begins a new one: when it
//! hears that it is suspected or declared dead. Of two statements the one about the later incarnation wins; within one,
//! *dead* wins over *suspect*, and that over *alive*. So all members come to the same view, in whatever order they hear.
//!
//! # Assumptions
//!
//! Messages are lost, delayed, duplicated and reordered; most arrive within the timeout. The addresses of all members
//! are known. Nothing is on disk: a restarted member is told which incarnation was declared dead, and begins the next.
//! No member is Byzantine.
//!
//! # Differences from the paper
//!
//! * There a declaration of death is final, and a restarted member needs a new name. Here a later incarnation overrides
//!   it, as in the implementations in use.
//! * A member goes through the others in a cyclic order drawn anew for each cycle, not in a shuffled list, which would
//!   take memory for each pair of members. Either way a crash is noticed within `2n − 1` periods (§4.3).
//! * A message to a member that is not believed to be alive says so, always: it is the one to refute that (Dadgar et al.
//!   2018).
//!
//! # Read first
//!
//! Abhinandan Das, Indranil Gupta and Ashish Motivala, *SWIM: Scalable Weakly-consistent Infection-style Process Group
//! Membership Protocol* (DSN 2002). Tushar Chandra and Sam Toueg, *Unreliable Failure Detectors for Reliable Distributed
//! Systems*, JACM 43 (1996). Armon Dadgar, James Phillips and Jon Currey, *Lifeguard: Local Health Awareness for More
//! Accurate Failure Detection* (DSN-W 2018).

mod checks;
mod config;
mod flaw;
pub mod laws;
mod news;
mod probe;
mod quantities;
mod rules;
mod subject;
mod views;
mod wire;

use sim_protocol_parts::prelude::*;

use self::probe::Probe;

pub use self::checks::{
    Accuracy, Completeness, Detector, HelpersAreAlive, OwnIncarnation, TimeToRefute,
    ViewsNeverRegress,
};
pub use self::config::{Config, Targets};
pub use self::flaw::Flaw;
pub use self::subject::Membership;
pub use self::views::View;
pub use self::wire::{Health, Message, News, Status, Timer, What};

sim_protocol_parts::engine!(Membership);

/// One member.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Swim {
    me: NodeId,
    config: Config,
    /// Its own incarnation.
    incarnation: u32,
    /// Its views of other members. Without a view, a member is believed to be alive.
    views: BTreeMap<NodeId, View>,
    /// Those that it believes to be dead.
    dead: NodeSet,
    /// Members of which it tells others, and how often it has.
    news: BTreeMap<NodeId, u32>,
    probe: Probe,
}

impl Swim {
    /// Its own incarnation.
    #[must_use]
    pub const fn incarnation(&self) -> u32 {
        self.incarnation
    }

    /// The members that it believes to be dead.
    #[must_use]
    pub const fn dead(&self) -> &NodeSet {
        &self.dead
    }

    /// Its views of other members. Without a view, a member is believed to be alive.
    #[must_use]
    pub const fn views(&self) -> &BTreeMap<NodeId, View> {
        &self.views
    }
}

impl Protocol for Swim {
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
            news: BTreeMap::new(),
            probe: Probe::default(),
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::Period, self.config.period);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        self.hear(cx, from, message.incarnation, &message.news);
        match message.what {
            What::Ping { number, asked_by } => self.on_ping(cx, from, number, asked_by),
            What::PingReq { number, target } => self.on_ping_req(cx, from, number, target),
            What::Ack { number, of, asked_by } => self.on_ack(cx, number, of, asked_by),
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Period => self.on_period(cx),
            Timer::Timeout => self.on_timeout(cx),
            Timer::Suspicion { of, incarnation } => self.on_suspicion(cx, of, incarnation),
        }
    }

    fn kind(message: &Message) -> Kind {
        message.kind()
    }
}
