//! An adapter for `foca`, a group membership library based on SWIM.
//!
//! The library returns datagrams to send, timer events to schedule, and notifications. It expects the application to do
//! two things, which this adapter implements: create a fresh identity each time a node starts, and help an isolated
//! member rejoin the group.

use std::collections::BTreeMap;
use std::fmt;
use std::num::{NonZeroU32, NonZeroUsize};
use std::rc::Rc;

use ::foca::{
    AccumulatingRuntime, Codec as _, Error, Foca, Identity, Member, Message, NoCustomBroadcast,
    OwnedNotification, PeriodicParams, PostcardCodec,
};
use rand_chacha::ChaCha8Rng;
use serde::{Deserialize, Serialize};
use sim_core::check::{LivenessChecker, Step};
use sim_core::client::NoClient;
use sim_core::protocol::{Cluster, MessageKindId, Never};
use sim_core::subject::{CheckerFactory, CoveragePoint, Flaw, Property, Renames, Subject};
use sim_core::{Context, Duration, NodeId, NodeSet, Protocol, Time};
use sim_protocol_parts::tables::point;
use sim_swim::{FailureDetector, FailureDetectorAccuracy, FailureDetectorCompleteness, SwimNode};

use crate::flaw::flaw;

type Library = Foca<Id, PostcardCodec, ChaCha8Rng, NoCustomBroadcast>;
type Runtime = AccumulatingRuntime<Id>;

/// A member of the group.
pub(crate) struct FocaNode {
    me: NodeId,
    nodes: u32,
    config: Config,
    /// The `foca` instance, or `None` until the node has started.
    library: Option<Library>,
    /// The library's scheduled events, keyed by timer number.
    events: BTreeMap<u64, ::foca::Timer<Id>>,
    next: u64,
    /// Whether another member has accepted this process's current identity.
    is_accepted: bool,
    /// The members that the library does not consider active.
    dead: NodeSet,
    /// The members that were active and have since been declared dead.
    declared: NodeSet,
}

/// The adapter's settings. They have the same names as the settings of the built-in `swim` protocol, so that scenarios
/// written for `swim` also work with `foca`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct Config {
    period: Duration,
    timeout: Duration,
    indirect_probes: NonZeroUsize,
    suspicion_timeout: Duration,
    flaw: Option<LibraryMisuse>,
}

impl Default for Config {
    fn default() -> Self {
        let [period, timeout, suspicion_timeout] = [200, 50, 1_000].map(Duration::from_millis);
        let indirect_probes = const { NonZeroUsize::new(3).expect("3 is not zero") };
        Self { period, timeout, indirect_probes, suspicion_timeout, flaw: None }
    }
}

/// A mistake that an application can make when using the library.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
enum LibraryMisuse {
    /// The node never changes its identity, as with a plain address, so it cannot rejoin after being declared dead.
    OneIdentity,
    /// No messages are sent to members that were declared dead, as with `Config::simple`.
    NeverProbesDeadMembers,
    /// A member announces itself only at startup.
    JoinsOnce,
}

/// The identity of a process.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub(crate) struct Id {
    node: u32,
    /// A counter that increases each time the node takes a new identity. Zero is used to address a node whose identity
    /// is unknown.
    number: u64,
}

impl Identity for Id {
    type Addr = u32;

    fn renew(&self) -> Option<Self> {
        Some(Self { number: self.number.checked_add(1)?, ..*self })
    }

    fn addr(&self) -> u32 {
        self.node
    }

    fn win_addr_conflict(&self, other: &Self) -> bool {
        self.number > other.number
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(crate) enum Timer {
    /// When this timer fires, the process announces itself to its peers, unless a peer has already accepted it.
    Join,
    /// An event scheduled by the library.
    Event(u64),
}

/// A message encoded by the library.
#[derive(Clone, Hash)]
pub(crate) struct Datagram(Rc<[u8]>);

impl Protocol for FocaNode {
    type Config = Config;
    type Message = Datagram;
    type Timer = Timer;
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let (nodes, config) = (cluster.size(), cluster.config(me).clone());
        let (events, dead, declared) = (BTreeMap::new(), NodeSet::new(), NodeSet::new());
        let (library, next, is_accepted) = (None, 0, false);
        Self { me, nodes, config, library, events, next, is_accepted, dead, declared }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        let is_one = self.config.flaw == Some(LibraryMisuse::OneIdentity);
        let number = if is_one { u64::MAX } else { cx.now().as_nanos() + 1 };
        let identity = Id { node: self.me.0, number };
        let config = self.config.to_library_config(self.nodes);
        self.library = Some(Foca::new(identity, config, cx.entropy(), PostcardCodec));
        // Marking the peers as down makes the library announce itself to them periodically.
        let others = cx.peers().into_iter().map(|peer| Member::down(any(peer)));
        self.call(cx, |library, runtime| library.apply_many(others, false, runtime));
        self.on_timer(cx, Timer::Join);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, _: NodeId, Datagram(bytes): Datagram) {
        if matches!(header(&bytes).message, Message::ForwardedAck { .. }) {
            cx.reached("indirect_ping_succeeded");
        }
        self.call(cx, |library, runtime| library.handle_data(&bytes, runtime));
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        match timer {
            Timer::Event(number) => {
                let event =
                    self.events.remove(&number).expect("each scheduled event fires only once");
                self.call(cx, |library, runtime| library.handle_timer(event, runtime));
            }
            Timer::Join => {
                // Keep announcing this node until a peer accepts it. After a partition, all members may take new
                // identities at the same time and still address each other by their old identities. Unlike other
                // messages, an announcement is accepted even if it is addressed to an old identity.
                let is_accepted = self.is_accepted;
                for peer in cx.peers().into_iter().filter(|_| !is_accepted) {
                    self.call(cx, |library, runtime| library.announce(any(peer), runtime));
                }
                if self.config.flaw != Some(LibraryMisuse::JoinsOnce) {
                    cx.set_timer(Timer::Join, self.config.suspicion_timeout);
                }
            }
        }
    }

    fn kind(Datagram(bytes): &Datagram) -> MessageKindId {
        MessageKindId(match header(bytes).message {
            Message::Ping(_) => 0,
            Message::Ack(_) => 1,
            Message::PingReq { .. } => 2,
            Message::IndirectPing { .. } => 3,
            Message::IndirectAck { .. } => 4,
            Message::ForwardedAck { .. } => 5,
            Message::Announce => 6,
            Message::Feed => 7,
            Message::Gossip => 8,
            Message::Broadcast => 9,
            Message::TurnUndead => 10,
        })
    }
}

impl FocaNode {
    /// Calls the library and performs the effects that it requests.
    fn call(
        &mut self,
        cx: &mut Context<Self>,
        act: impl FnOnce(&mut Library, &mut Runtime) -> Result<(), Error>,
    ) {
        let library = self.library.as_mut().expect("the process has started");
        let mut runtime = Runtime::new();
        match act(library, &mut runtime) {
            // `IncompleteProbeCycle` is harmless. It occurs when a paused process resumes in the middle of a probe, and
            // the library recovers by starting the next probe.
            Ok(()) | Err(Error::IncompleteProbeCycle) => {}
            Err(error) => panic!("{error}"),
        }
        while let Some((to, bytes)) = runtime.to_send() {
            // Skip messages to this node itself. The library produces them because it treats the node's earlier
            // identities as members that are down.
            if to.node != self.me.0 {
                cx.send(NodeId(to.node), Datagram(bytes[..].into()));
            }
        }
        while let Some((after, event)) = runtime.to_schedule() {
            let after = u64::try_from(after.as_nanos()).expect("a configured delay fits in a u64");
            cx.set_timer(Timer::Event(self.next), Duration::from_nanos(after));
            self.events.insert(self.next, event);
            self.next += 1;
        }
        while let Some(notification) = runtime.to_notify() {
            match notification {
                OwnedNotification::Active => self.is_accepted = true,
                OwnedNotification::Idle | OwnedNotification::Rejoin(_) => self.is_accepted = false,
                OwnedNotification::MemberDown(member) => {
                    cx.reached("declared_dead");
                    self.declared.insert(NodeId(member.node));
                }
                OwnedNotification::MemberUp(member)
                    if self.declared.remove(NodeId(member.node)) =>
                {
                    cx.reached("refuted");
                }
                _ => {}
            }
        }
        let mut dead: NodeSet = cx.peers().into_iter().collect();
        for member in library.iter_members() {
            dead.remove(NodeId(member.id().node));
        }
        self.dead = dead;
    }
}

impl Config {
    fn to_library_config(&self, nodes: u32) -> ::foca::Config {
        let length = |time: Duration| std::time::Duration::from_nanos(time.as_nanos());
        let every = |frequency| PeriodicParams { frequency, num_members: self.indirect_probes };
        let nodes = NonZeroU32::new(nodes).expect("the group has at least one member");
        let never_probes = self.flaw == Some(LibraryMisuse::NeverProbesDeadMembers);
        ::foca::Config {
            probe_period: length(self.period),
            probe_rtt: length(self.timeout),
            num_indirect_probes: self.indirect_probes,
            suspect_to_down_after: length(self.suspicion_timeout),
            // Never remove dead members from the member list. The set of nodes is fixed, so the list cannot keep
            // growing.
            remove_down_after: None,
            periodic_announce_to_down_members: (!never_probes)
                .then(|| every(length(self.suspicion_timeout))),
            periodic_gossip: Some(every(length(self.period))),
            ..::foca::Config::new_lan(nodes)
        }
    }
}

/// Returns a placeholder identity for addressing `node` when its real identity is unknown.
const fn any(node: NodeId) -> Id {
    Id { node: node.0, number: 0 }
}

fn header(mut bytes: &[u8]) -> ::foca::Header<Id> {
    PostcardCodec.decode_header(&mut bytes).expect("the network does not corrupt messages")
}

/// Allows `foca` to be checked against the liveness properties of the built-in SWIM protocol.
impl FailureDetector for FocaNode {
    fn dead(&self) -> &NodeSet {
        &self.dead
    }
}

/// Adapts a liveness checker from the built-in SWIM protocol for use with `foca`. The first field is the checker, and
/// the second is a function that passes a `foca` node's step to it.
struct LivenessAdapter<G>(G, fn(&mut G, &Step<'_, FocaNode>));

impl<G: LivenessChecker<SwimNode>> LivenessChecker<FocaNode> for LivenessAdapter<G> {
    fn observe(&mut self, step: &Step<'_, FocaNode>) {
        (self.1)(&mut self.0, step);
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.0.crashed(time, node);
    }

    fn met_since(&self) -> Option<Time> {
        self.0.met_since()
    }

    fn waiting_for(&self) -> String {
        self.0.waiting_for()
    }

    fn obstacle(&self) -> Option<&'static str> {
        self.0.obstacle()
    }
}

impl fmt::Debug for Datagram {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", header(&self.0).message)
    }
}

impl fmt::Debug for FocaNode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} are not active", self.dead)
    }
}

/// Makes `foca` available to scenarios.
pub(crate) struct FocaSubject;

impl Subject for FocaSubject {
    type Protocol = FocaNode;
    type Client = NoClient;

    const NAME: &'static str = "foca";
    const RENAMES: Renames = sim_swim::SwimSubject::RENAMES;
    const GUARANTEE: &'static str = "the library `foca` detects which members of a group are up";
    const MESSAGES: &'static [&'static str] = &[
        "Ping",
        "Ack",
        "PingReq",
        "IndirectPing",
        "IndirectAck",
        "ForwardedAck",
        "Announce",
        "Feed",
        "Gossip",
        "Broadcast",
        "TurnUndead",
    ];
    const POINTS: &'static [CoveragePoint] = &[
        point(
            "indirect_ping_succeeded",
            "a member answered an indirect ping after the direct ping had failed",
        ),
        point("declared_dead", "a suspected member did not refute the suspicion in time"),
        point("refuted", "a member that was declared dead turned out to be alive"),
    ];
    const PROPERTIES: &'static [Property<Self>] = &[
        Property {
            name: "completeness",
            about: "every running member has marked every crashed member as dead",
            check: CheckerFactory::Liveness(|cluster| {
                Box::new(LivenessAdapter(
                    FailureDetectorCompleteness::new(cluster),
                    FailureDetectorCompleteness::see,
                ))
            }),
        },
        Property {
            name: "accuracy",
            about: "no running member is believed to be dead",
            check: CheckerFactory::Liveness(|cluster| {
                Box::new(LivenessAdapter(
                    FailureDetectorAccuracy::new(cluster),
                    FailureDetectorAccuracy::see,
                ))
            }),
        },
    ];
    const FLAWS: &'static [Flaw] = &[
        flaw(
            "one_identity",
            "a node never renews its identity, so it cannot rejoin after being declared dead",
            &["accuracy"],
            "declared_dead",
            "swim/paused",
        ),
        flaw(
            "never_probes_dead_members",
            "no messages are sent to members that were declared dead, as with `Config::simple`",
            &["accuracy"],
            "declared_dead",
            "swim/partition",
        ),
        flaw(
            "joins_once",
            "a member announces itself only once, when it starts",
            &["accuracy"],
            "declared_dead",
            "swim/partition",
        ),
    ];
}
