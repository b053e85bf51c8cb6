//! A stub protocol that does nothing, but declares every kind of name that a scenario can refer to.

use serde::Deserialize;
use sim_core::chance::DelayDistribution;
use sim_core::check::{CheckLimits, HistoryChecker, Invariant, LivenessChecker, Step};
use sim_core::client::SingleReplyClient;
use sim_core::history::History;
use sim_core::protocol::{Cluster, Never};
use sim_core::report::PropertyResult;
use sim_core::subject::{
    AdversarialScheduler, CheckerFactory, CoveragePoint, Flaw, OperationTable, OperationsOf,
    Property, Subject,
};
use sim_core::{Context, Duration, NodeId, Protocol, Time};

/// Describes a stub register protocol for tests.
#[derive(Debug)]
pub(crate) struct StubRegisterSubject;

#[derive(Clone, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct RegisterConfig {
    pub(crate) heartbeat: Duration,
    pub(crate) timeout: DelayDistribution,
    pub(crate) replicas: u32,
    pub(crate) flaw: Option<RegisterFlaw>,
}

#[derive(Clone, Copy, PartialEq, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum RegisterFlaw {
    Forgets,
    AnswersEarly,
}

impl Default for RegisterConfig {
    fn default() -> Self {
        let ms = Duration::from_millis;
        Self { heartbeat: ms(50), timeout: ms(200).into(), replicas: 3, flaw: None }
    }
}

impl Protocol for StubRegisterSubject {
    type Config = RegisterConfig;
    type Message = ();
    type Timer = Never;
    type Request = String;
    type Reply = u32;
    type Record = Never;

    fn new(_: NodeId, _: &Cluster<RegisterConfig>) -> Self {
        Self
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
}

#[derive(Clone, Hash)]
struct StubChecker;

impl Invariant<StubRegisterSubject> for StubChecker {
    fn observe(&mut self, _: &Step<'_, StubRegisterSubject>) -> Result<(), String> {
        Ok(())
    }
}

impl LivenessChecker<StubRegisterSubject> for StubChecker {
    fn observe(&mut self, _: &Step<'_, StubRegisterSubject>) {}

    fn met_since(&self) -> Option<Time> {
        None
    }

    fn waiting_for(&self) -> String {
        "everything".into()
    }
}

impl<O, R> HistoryChecker<O, R> for StubChecker {
    fn check(&mut self, _: &History<O, R>, _: CheckLimits<'_>) -> PropertyResult {
        PropertyResult::Held
    }
}

impl Subject for StubRegisterSubject {
    type Protocol = Self;
    type Client = SingleReplyClient<Self>;

    const NAME: &'static str = "register";
    const GUARANTEE: &'static str = "One value, as if in one place.";
    const MESSAGES: &'static [&'static str] = &["Nothing"];
    const TIMERS: &'static [&'static str] = &["Election", "Retry"];
    const ROLES: &'static [&'static str] = &["node"];
    const OPERATIONS: OperationsOf<Self> = OperationTable {
        names: &["put", "get"],
        draw: |_, _, _, _| String::new(),
        parse: |text, _| match text.split(' ').next() {
            Some("put" | "get") => Ok(text.into()),
            _ => Err("an operation is `put KEY VALUE` or `get KEY`".into()),
        },
        parse_reply: |text| text.parse().map_err(|_| "an answer is a number".into()),
        ..OperationTable::NONE
    };
    const POINTS: &'static [CoveragePoint] = &[
        CoveragePoint { name: "leader_deposed", about: "A leader lost its office." },
        CoveragePoint { name: "log_truncated", about: "Entries were thrown away." },
    ];
    const PROPERTIES: &'static [Property<Self>] = &[
        Property {
            name: "one_leader_per_term",
            about: "At most one.",
            check: CheckerFactory::Invariant(|_| Box::new(StubChecker)),
        },
        Property {
            name: "linearizable",
            about: "As if in one place.",
            check: CheckerFactory::History(|| Box::new(StubChecker)),
        },
        Property {
            name: "same_log",
            about: "All agree.",
            check: CheckerFactory::Liveness(|_| Box::new(StubChecker)),
        },
    ];
    const SCHEDULERS: &'static [AdversarialScheduler<Self>] = &[AdversarialScheduler {
        name: "dawdle",
        about: "It delays every message.",
        puts_off: |_| true,
    }];
    const FLAWS: &'static [Flaw] =
        &[flaw("forgets", "It forgets."), flaw("answers_early", "It hurries.")];

    fn quorum(cluster: &Cluster<RegisterConfig>) -> usize {
        cluster.len() / 2 + 1
    }
}

const fn flaw(name: &'static str, about: &'static str) -> Flaw {
    let (breaks, or_breaks) = ("linearizable", &[] as &[&str]);
    Flaw {
        name,
        about,
        breaks,
        or_breaks,
        trigger: "x",
        scenario: "x",
        swarm: None,
        is_embedded: false,
    }
}
