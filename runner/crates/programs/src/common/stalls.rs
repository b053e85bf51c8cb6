//! Finds the declined system calls that a node may be waiting for.
//!
//! A call is suspected while one job keeps repeating it, and the node is not ready or owes an answer. It is harmless
//! once a job has gone on to work after making it twice, as a collector of metrics does. Each start of a server is a new
//! job, so a server that probes for a feature and then crashes, again and again, repeats nothing.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::{Duration, NodeId, Time};
use sim_probe::machine::RunLink;
use sim_probe::stalls::{self, Traffic};

use crate::workloads::answer::is_success;

/// Calls that follow each other within this time count as one round, because a single attempt can make several.
const ROUND: Duration = Duration::from_millis(20);

/// The number of rounds after which a job counts as repeating a call. It is low because a server that retries
/// every few seconds makes only two or three attempts before the run is over.
const REPEATED: u32 = 2;

/// A job has stopped repeating a call once it pauses this many times longer than it has before, which allows for
/// exponential backoff, or lets more than this many requests pass.
const LONGEST_PAUSE: u64 = 3;

/// What shows that a ready node works.
#[derive(Clone, Copy)]
#[cfg_attr(
    not(all(target_os = "linux", target_arch = "x86_64")),
    expect(dead_code, reason = "there are no servers")
)]
pub(crate) enum SignOfHealth {
    OwnReplies,
    /// The node's server is only reached through the clients on other nodes.
    AnyReplies,
    /// No node takes requests.
    Readiness,
}

/// The rounds of one call since the node last worked.
#[derive(Default, Debug)]
struct Repeats {
    rounds: u32,
    /// The rounds that followed a new request.
    requested_rounds: u32,
    /// The time of the last round, and the number of requests before its last call.
    last: Option<(Time, u64)>,
    longest_gap: u64,
    /// The earlier rounds, after which the node went on to work.
    survived: u32,
}

impl Repeats {
    fn add(&mut self, now: Time, requests: u64) {
        let (then, earlier_requests) = self.last.unwrap_or((now, 0));
        if self.last.is_none() || now.since(then) >= ROUND {
            self.rounds += 1;
            self.requested_rounds += u32::from(requests > earlier_requests);
            self.longest_gap = self.longest_gap.max(now.since(then).as_nanos());
            self.last = Some((now, requests));
        } else {
            self.last = Some((then, requests));
        }
    }

    /// Whether the job can still be repeating the call, on a timer or for each request, if it next runs at `wake_time`.
    fn continues(&self, wake_time: Option<Time>, requests: u64) -> bool {
        let Some((then, earlier_requests)) = self.last else { return false };
        let latest = then + Duration::from_nanos(LONGEST_PAUSE * self.longest_gap);
        self.rounds >= REPEATED && wake_time.is_some_and(|at| at <= latest)
            || self.requested_rounds >= REPEATED && requests <= earlier_requests + LONGEST_PAUSE
    }
}

/// Watches the declined calls of one machine, from its start to its crash. A `Job` identifies a program on it.
pub(crate) struct StallWatch<Job> {
    link: RunLink,
    calls: BTreeMap<(Job, String), Repeats>,
    own_traffic: Traffic,
    /// The traffic that counts for this node, now and when it last worked.
    traffic: Traffic,
    at_success: Traffic,
    is_ready: bool,
    wake_time: Option<Time>,
    /// The node under which the run has the suspected calls, once there have been any.
    published: Option<NodeId>,
}

impl<Job: Ord> StallWatch<Job> {
    pub(crate) fn new(link: RunLink) -> Self {
        let (calls, own_traffic, traffic, at_success) = Default::default();
        Self {
            link,
            calls,
            own_traffic,
            traffic,
            at_success,
            is_ready: false,
            wake_time: None,
            published: None,
        }
    }

    pub(crate) fn on_request(&mut self) {
        self.own_traffic.requests += 1;
        self.link.stalls().traffic.requests += 1;
    }

    pub(crate) fn on_reply(&mut self, body: &str) {
        if is_success(body) {
            self.own_traffic.successes += 1;
            self.link.stalls().traffic.successes += 1;
        }
    }

    /// Records the calls that were declined in a step, and when the programs run next if they get no input.
    pub(crate) fn on_step(
        &mut self,
        now: Time,
        declined: impl IntoIterator<Item = (Job, String)>,
        wake_time: Option<Time>,
    ) {
        self.wake_time = wake_time;
        for call in declined {
            let repeats = self.calls.entry(call).or_default();
            repeats.add(now, self.traffic.requests);
        }
    }

    /// Tells the run what a step has shown. An installation must not do this, because several runs share it.
    pub(crate) fn publish(&mut self, node: NodeId, is_ready: bool, sign: SignOfHealth) {
        let was_ready = std::mem::replace(&mut self.is_ready, is_ready);
        let mut run = self.link.stalls();
        self.traffic =
            if let SignOfHealth::AnyReplies = sign { run.traffic } else { self.own_traffic };
        let has_succeeded = self.traffic.successes > self.at_success.successes;
        if has_succeeded {
            self.at_success = self.traffic;
        }
        if is_ready && (!was_ready || has_succeeded || matches!(sign, SignOfHealth::Readiness)) {
            for ((_, call), repeats) in self.calls.iter_mut().filter(|(_, it)| it.rounds > 0) {
                // A start counts once, because it may have been delayed until its retries ran out.
                let survived = repeats.survived + if was_ready { repeats.rounds } else { 1 };
                *repeats = Repeats { survived, ..Repeats::default() };
                if survived > 1 {
                    run.harmless.insert(call.clone());
                }
            }
        }
        let owes_answer = self.traffic.requests > self.at_success.requests;
        let (repeated, attempted) = if !is_ready || owes_answer {
            (self.repeated(), self.attempted())
        } else {
            Default::default()
        };
        if !repeated.is_empty() || !attempted.is_empty() || self.published.is_some() {
            run.repeated.insert(*self.published.insert(node), repeated);
            run.attempted.insert(node, attempted);
        }
    }

    fn repeated(&self) -> BTreeSet<String> {
        let current =
            self.calls.iter().filter(|(_, it)| it.continues(self.wake_time, self.traffic.requests));
        current.map(|((_, call), _)| call.clone()).collect()
    }

    /// The count of a call is that of the job that made it last.
    fn attempted(&self) -> BTreeMap<String, u32> {
        let calls = self.calls.iter().filter(|(_, it)| it.rounds > 0 && self.wake_time.is_some());
        calls.map(|((_, call), it)| (call.clone(), it.rounds)).collect()
    }

    /// If a declined call can explain that the node called `name` has missed a deadline, returns a clause that says so.
    pub(crate) fn excuse(&self, name: &str) -> Option<String> {
        let mut calls = Vec::from_iter(self.repeated());
        calls.retain(|call| !self.link.stalls().harmless.contains(call));
        (!calls.is_empty()).then(|| stalls::excuse(name, &calls))
    }
}

/// A node that has crashed no longer waits for anything.
impl<Job> Drop for StallWatch<Job> {
    fn drop(&mut self) {
        if let Some(node) = self.published {
            let mut run = self.link.stalls();
            run.repeated.remove(&node);
            run.attempted.remove(&node);
        }
    }
}
