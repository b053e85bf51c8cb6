//! The network: which messages arrive, and when.
//!
//! The network identifies endpoints by number and never reads a payload (rule 9). What happens to a message depends
//! only on its link, the time of sending, and its position among the messages on that link at that instant (rule 6).

mod positions;
mod settings;
mod traffic;

use std::hash::Hash;

pub(crate) use self::positions::{Positions, position};
pub use self::settings::{LinkSettings, NetworkSettings, Regions};
use self::traffic::Lanes;
pub use self::traffic::Traffic;
use crate::values::chance::{Chance, Delay};
use crate::values::fate::Fate;
use crate::values::hash::size;
use crate::values::id::Endpoint;
use crate::values::rng::Key;
use crate::values::time::{Duration, Time};

/// The index of an endpoint. Nodes are numbered first, and then clients.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Port(pub(crate) u32);

/// Whether a link delivers, drops or holds back its messages.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Passage {
    Open,
    Cut,
    Held,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Link {
    pub(crate) from: Port,
    pub(crate) to: Port,
}

/// These select independent random streams for the decisions about one message.
const LOSS: u64 = 1;
const DUPLICATE: u64 = 2;
const COPY: u64 = 3;
const REORDER: u64 = 4;

pub(crate) struct Network {
    key: Key,
    seats: u32,
    settings: NetworkSettings,
    /// Whether all links have the default settings.
    uniform: bool,
    /// Whether messages can take the fast path, which only samples a latency. This requires default settings on all
    /// links, no loss, duplication or reordering, and no active fault.
    calm: bool,
    /// Whether something outside the network, such as a trap or a trace, needs to see every message.
    inspected: bool,
    disturbances: Vec<Disturbance>,
    /// The queues of links and nodes, if their capacity is limited.
    lanes: Option<Box<Lanes>>,
}

/// A network fault in progress.
struct Disturbance {
    fault: usize,
    kind: Kind,
    /// For each port, its partition group (starting at one) or its `FROM` and `TO` flags. Zero if the fault does not
    /// affect the port.
    member: Vec<u16>,
}

enum Kind {
    Partition,
    Cut,
    Clog,
    Changed(LinkSettings),
    /// A Byzantine node delays its messages by this duration.
    Late(Duration),
}

const FROM: u16 = 1;
const TO: u16 = 2;

impl Network {
    pub(crate) fn new(key: Key, seats: u32, settings: &NetworkSettings) -> Self {
        let uniform = settings.overrides.is_empty() && settings.regions.latency.is_empty();
        let settings = settings.clone();
        let mut network = Self {
            key,
            seats,
            settings,
            uniform,
            calm: false,
            inspected: false,
            disturbances: Vec::new(),
            lanes: None,
        };
        network.update_calm();
        network
    }

    /// Derives future random decisions from a new key.
    pub(crate) const fn draw_from(&mut self, key: Key) {
        self.key = key;
    }

    fn update_calm(&mut self) {
        let LinkSettings { loss, duplicate, reorder, .. } = self.settings.link;
        let chances = [loss, duplicate, reorder];
        self.calm = self.uniform
            && !self.inspected
            && self.lanes.is_none()
            && self.disturbances.is_empty()
            && chances.into_iter().all(Chance::is_never);
    }

    /// Sets whether messages must avoid the fast path, because something outside the network inspects them.
    pub(crate) fn inspect_all(&mut self) {
        self.inspected = true;
        self.update_calm();
    }

    /// Sets limits for links and nodes.
    pub(crate) fn limit(&mut self, traffic: Traffic) {
        self.lanes = (traffic != Traffic::default()).then(|| Box::new(Lanes::new(traffic)));
        self.update_calm();
    }

    /// The size of a message in bytes, or zero if bandwidth is unlimited.
    pub(crate) fn weigh<T: Hash + ?Sized>(&self, message: &T) -> u64 {
        if self.lanes.as_ref().is_some_and(|lanes| lanes.weighs()) { size(message) } else { 0 }
    }

    /// Whether nodes need time to process a message.
    pub(crate) fn processes(&self) -> bool {
        self.lanes.as_ref().is_some_and(|lanes| lanes.processes())
    }

    /// Queues a message with this hash at a node, and returns when its processing ends. Returns `None` if processing is
    /// instantaneous.
    pub(crate) fn handled(&mut self, node: Port, content: u64, now: Time) -> Option<Time> {
        let lanes = self.lanes.as_mut().filter(|lanes| lanes.processes())?;
        let message = self.key.about_both(content, now.as_nanos()).about(node.0.into());
        Some(lanes.handled(node, message, now))
    }

    pub(crate) fn port(&self, endpoint: Endpoint) -> Port {
        match endpoint {
            Endpoint::Seat(seat) => Port(seat.0),
            Endpoint::Client(client) => Port(self.seats + client.0),
        }
    }

    /// Samples the latency of a message if it can take the fast path. `place` comes from [`Positions`].
    #[inline(always)]
    pub(crate) fn calm_delay(&self, place: u64, now: Time) -> Option<Duration> {
        if !self.calm {
            return None;
        }
        let mut draw = self.key.about_both(place, now.as_nanos()).draw();
        Some(self.settings.link.latency.draw(&mut draw))
    }

    /// Decides whether and when a message of this [size](Self::weigh) arrives.
    #[inline(never)]
    pub(crate) fn fate(&mut self, link: Link, now: Time, position: u32, size: u64) -> Fate {
        let place = positions::place(link.from, link.to, position);
        if let Some(after) = self.calm_delay(place, now) {
            return Fate::Arrives { after, copy: None };
        }
        if self.passage(link) == Passage::Cut {
            return Fate::Cut;
        }
        let message = self.key.about_both(place, now.as_nanos());
        let settings = self.settings_of(link);
        let lost = match &self.lanes {
            None => happens(message, LOSS, settings.loss),
            Some(lanes) => lanes.loses(key_of(self.key, link), message, now, settings.loss),
        };
        let fate = if lost { Fate::Lost } else { fate_over(&settings, message) };
        let fate = if self.disturbances.is_empty() { fate } else { self.delayed(link, fate) };
        match &mut self.lanes {
            None => fate,
            Some(lanes) => lanes.carry(link, self.key, (now, size), fate),
        }
    }

    fn delayed(&self, link: Link, fate: Fate) -> Fate {
        let Fate::Arrives { after, copy } = fate else { return fate };
        let late = self.disturbances.iter().filter_map(|disturbance| match disturbance.kind {
            Kind::Late(late) if disturbance.covers(link) => Some(late),
            _ => None,
        });
        let late = late.fold(Duration::ZERO, Duration::saturating_add);
        let later = |length: Duration| length.saturating_add(late);
        Fate::Arrives { after: later(after), copy: copy.map(later) }
    }

    /// The current state of a link. This is also checked on delivery, so that a cut drops messages that were already in
    /// flight.
    #[inline(always)]
    pub(crate) fn passage(&self, link: Link) -> Passage {
        if self.disturbances.is_empty() { Passage::Open } else { self.disturbed_passage(link) }
    }

    #[inline(never)]
    fn disturbed_passage(&self, link: Link) -> Passage {
        let mut passage = Passage::Open;
        for disturbance in &self.disturbances {
            match disturbance.kind {
                Kind::Partition if disturbance.separates(link) => return Passage::Cut,
                Kind::Cut if disturbance.covers(link) => return Passage::Cut,
                Kind::Clog if disturbance.covers(link) => passage = Passage::Held,
                _ => {}
            }
        }
        passage
    }

    pub(crate) fn partition(&mut self, fault: usize, groups: &[Vec<Endpoint>]) {
        let mut member = Vec::new();
        for (group, ports) in (1..).zip(groups) {
            ports.iter().for_each(|&endpoint| mark(&mut member, self.port(endpoint), group));
        }
        self.begin(Disturbance { fault, kind: Kind::Partition, member });
    }

    pub(crate) fn cut(&mut self, fault: usize, from: &[Endpoint], to: &[Endpoint]) {
        self.disturb(fault, Kind::Cut, from, to);
    }

    pub(crate) fn clog(&mut self, fault: usize, from: &[Endpoint], to: &[Endpoint]) {
        self.disturb(fault, Kind::Clog, from, to);
    }

    pub(crate) fn change(
        &mut self,
        fault: usize,
        from: &[Endpoint],
        to: &[Endpoint],
        link: LinkSettings,
    ) {
        self.disturb(fault, Kind::Changed(link), from, to);
    }

    pub(crate) fn delay(
        &mut self,
        fault: usize,
        from: &[Endpoint],
        to: &[Endpoint],
        late: Duration,
    ) {
        self.disturb(fault, Kind::Late(late), from, to);
    }

    /// Ends a network fault.
    pub(crate) fn end(&mut self, fault: usize) {
        self.disturbances.retain(|disturbance| disturbance.fault != fault);
        self.update_calm();
    }

    /// Whether any network fault is active.
    pub(crate) const fn is_disturbed(&self) -> bool {
        !self.disturbances.is_empty()
    }

    /// Ends all network faults. Delays caused by Byzantine nodes remain.
    pub(crate) fn heal(&mut self) {
        self.disturbances.retain(|disturbance| matches!(disturbance.kind, Kind::Late(_)));
        self.update_calm();
    }

    fn disturb(&mut self, fault: usize, kind: Kind, from: &[Endpoint], to: &[Endpoint]) {
        let mut member = Vec::new();
        from.iter().for_each(|&endpoint| mark(&mut member, self.port(endpoint), FROM));
        to.iter().for_each(|&endpoint| mark(&mut member, self.port(endpoint), TO));
        self.begin(Disturbance { fault, kind, member });
    }

    fn begin(&mut self, disturbance: Disturbance) {
        self.disturbances.push(disturbance);
        self.update_calm();
    }

    fn settings_of(&self, link: Link) -> LinkSettings {
        let changed =
            self.disturbances.iter().rev().find_map(|disturbance| match disturbance.kind {
                Kind::Changed(settings) if disturbance.covers(link) => Some(settings),
                _ => None,
            });
        if let Some(settings) = changed {
            return settings;
        }
        if self.uniform {
            return self.settings.link;
        }
        let ends = (self.endpoint(link.from), self.endpoint(link.to));
        if let Some(&settings) = self.settings.overrides.get(&ends) {
            return settings;
        }
        LinkSettings { latency: self.latency_between(link), ..self.settings.link }
    }

    fn latency_between(&self, link: Link) -> Delay {
        let regions = &self.settings.regions;
        let region = |port: Port| regions.of.get(port.0 as usize).copied().flatten();
        let between = region(link.from).zip(region(link.to));
        let latency = between.and_then(|ends| regions.latency.get(&ends));
        latency.copied().unwrap_or(self.settings.link.latency)
    }

    const fn endpoint(&self, port: Port) -> Endpoint {
        match port.0.checked_sub(self.seats) {
            None => Endpoint::Seat(crate::values::id::Seat(port.0)),
            Some(client) => Endpoint::Client(crate::values::id::ClientId(client)),
        }
    }
}

impl Disturbance {
    fn member(&self, port: Port) -> u16 {
        self.member.get(port.0 as usize).copied().unwrap_or(0)
    }

    fn separates(&self, link: Link) -> bool {
        let (from, to) = (self.member(link.from), self.member(link.to));
        from != to && from != 0 && to != 0
    }

    fn covers(&self, link: Link) -> bool {
        self.member(link.from) & FROM != 0 && self.member(link.to) & TO != 0
    }
}

/// The random key of a link. It differs from those of the link's messages, whose positions start at one.
const fn key_of(network: Key, link: Link) -> Key {
    network.about(positions::place(link.from, link.to, 0))
}

/// Samples the latency, reordering and duplication of a message that is not lost.
fn fate_over(settings: &LinkSettings, message: Key) -> Fate {
    let mut after = settings.latency.draw(&mut message.draw());
    if happens(message, REORDER, settings.reorder) {
        after = Duration::from_nanos(after.as_nanos().saturating_mul(10));
    }
    let copy = happens(message, DUPLICATE, settings.duplicate)
        .then(|| settings.latency.draw(&mut message.about(COPY).draw()));
    Fate::Arrives { after, copy }
}

fn mark(member: &mut Vec<u16>, port: Port, with: u16) {
    let port = port.0 as usize;
    if member.len() <= port {
        member.resize(port + 1, 0);
    }
    member[port] |= with;
}

/// Returns `true` with the given probability. A probability of zero uses no random number (rule 6).
#[inline]
fn happens(message: Key, what: u64, chance: Chance) -> bool {
    !chance.is_never() && message.about(what).draw().chance(chance)
}
