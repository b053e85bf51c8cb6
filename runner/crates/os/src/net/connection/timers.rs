//! The timers of a TCP connection: retransmission, delayed acknowledgements, keepalive and the user timeout.

use sim_core::{Duration, Time};

use super::{Connection, ConnectionContext, PacketType, SendState};

const MILLISECOND: u64 = 1_000_000;
/// These timeouts and retry counts are Linux's defaults.
pub(super) const INITIAL_TIMEOUT: u64 = 1_000 * MILLISECOND;
const MIN_TIMEOUT: u64 = 200 * MILLISECOND;
const MAX_TIMEOUT: u64 = 120_000 * MILLISECOND;
pub(super) const DELAYED_ACK: Duration = Duration::from_millis(40);
const ATTEMPTS_TO_OPEN: u32 = 6;
const ATTEMPTS: u32 = 15;

/// Settings for detecting an unresponsive peer; see tcp(7).
#[derive(Clone, Copy, Default, Debug)]
pub struct TcpTimeouts {
    /// The settings for the keepalive probes that are sent while the connection is idle, or `None` if keepalive is
    /// disabled.
    pub keepalive: Option<KeepaliveSettings>,
    /// `TCP_USER_TIMEOUT`: how long the peer may leave data or keepalive probes unacknowledged, or its window closed.
    pub user: Option<Duration>,
}

/// The settings of keepalive probes.
#[derive(Clone, Copy, Debug)]
pub struct KeepaliveSettings {
    /// The idle time before the first probe.
    pub idle: Duration,
    /// The time between probes.
    pub interval: Duration,
    /// The number of unanswered probes after which the connection times out, unless it has a user timeout.
    pub probes: u32,
}

impl KeepaliveSettings {
    /// Decides whether to give up instead of sending another probe, like `tcp_keepalive_timer` in Linux.
    fn gives_up(self, sent: u32, user_timeout: Option<Duration>) -> bool {
        let silence = self
            .interval
            .as_nanos()
            .saturating_mul(sent.into())
            .saturating_add(self.idle.as_nanos());
        user_timeout.map_or(sent >= self.probes, |limit| sent > 0 && silence >= limit.as_nanos())
    }
}

impl Connection {
    /// The time of the next retransmission, keepalive probe or timeout.
    pub(in crate::net) fn next_timeout(&self) -> Option<Time> {
        match self.outgoing.retransmit_at {
            Some(at) => Some(self.gives_up_at().map_or(at, |end| end.min(at))),
            None => self.next_probe.map(|(at, _)| at),
        }
    }

    fn gives_up_at(&self) -> Option<Time> {
        Some(self.outgoing.waits_since? + self.timeouts.user?)
    }

    pub(in crate::net) fn set_timeouts(
        &mut self,
        interface: &ConnectionContext,
        timeouts: TcpTimeouts,
    ) {
        self.timeouts = timeouts;
        self.restart_keepalive(interface.now);
    }

    pub(in crate::net) fn use_quick_keepalive(&mut self, interface: &ConnectionContext) {
        const SECOND: Duration = Duration::from_secs(1);
        let keepalive = Some(KeepaliveSettings { idle: SECOND, interval: SECOND, probes: 3 });
        self.set_timeouts(interface, TcpTimeouts { keepalive, ..self.timeouts });
    }

    pub(super) fn restart_keepalive(&mut self, now: Time) {
        let keepalive = self.timeouts.keepalive.filter(|_| !self.is_broken);
        self.next_probe = keepalive.map(|keepalive| (now + keepalive.idle, 0));
    }

    /// Returns when the pending delayed acknowledgement is due, if there is one.
    pub(in crate::net) fn ack_deadline(&self) -> Option<Time> {
        self.incoming.acknowledge_at
    }

    pub(in crate::net) fn on_timer(&mut self, interface: &mut ConnectionContext, now: Time) {
        if self.incoming.acknowledge_at.is_some_and(|at| at <= now) {
            self.acknowledge(interface);
        }
        if self.next_timeout().is_none_or(|at| at > now) {
            return;
        }
        if self.outgoing.retransmit_at.is_none() {
            return self.probe(interface, now);
        }
        self.outgoing.attempts += 1;
        let max_attempts = if self.is_open { ATTEMPTS } else { ATTEMPTS_TO_OPEN };
        if self.outgoing.attempts > max_attempts
            || self.gives_up_at().is_some_and(|at| at <= now)
            || !self.is_open && self.lookups.are_exhausted()
        {
            return self.fail(interface, self.lookups.timeout_error());
        }
        self.outgoing.timeout = (2 * self.outgoing.timeout).min(MAX_TIMEOUT);
        self.outgoing.measured = None;
        self.retransmit(interface);
        self.outgoing.retransmit_at = Some(now + Duration::from_nanos(self.outgoing.timeout));
    }

    /// Sends a keepalive probe. A peer that has restarted answers it with a reset.
    fn probe(&mut self, interface: &mut ConnectionContext, now: Time) {
        match self.timeouts.keepalive.zip(self.next_probe) {
            Some((keepalive, (_, sent))) if !keepalive.gives_up(sent, self.timeouts.user) => {
                self.next_probe = Some((now + keepalive.interval, sent + 1));
                self.send(interface, PacketType::Probe, self.outgoing.next, None);
            }
            _ => self.fail(interface, self.lookups.timeout_error()),
        }
    }
}

impl SendState {
    /// Updates the round-trip estimate (RFC 6298, 2.2 and 2.3).
    pub(super) fn measure(&mut self, sample: u64) {
        self.round_trip = Some(match self.round_trip {
            None => (sample, sample / 2),
            Some((smoothed, variation)) => {
                let variation = (3 * variation + smoothed.abs_diff(sample)) / 4;
                ((7 * smoothed + sample) / 8, variation)
            }
        });
    }

    pub(super) fn estimate(&self) -> u64 {
        self.round_trip.map_or(INITIAL_TIMEOUT, |(smoothed, variation)| {
            (smoothed + 4 * variation).clamp(MIN_TIMEOUT, MAX_TIMEOUT)
        })
    }
}
