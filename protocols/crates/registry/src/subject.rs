//! Declares the operations, properties and fault model that `registry` scenarios can use.

use sim_protocol_parts::early::{DurabilityChecker, NoMissingTimers};
use sim_protocol_parts::kv::numbered_key;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::words::parse_word;

use super::flaw::Flaw;
use super::wire::{Message, Request, ServiceList, Timer};
use super::{
    Config, DiscoveryNode, EventualDiscovery, NoExpiredServices, NoMissedNotifications, REGISTRY,
    RegistryDurability,
};

/// Services that register with a lease, and clients that watch the service list.
#[derive(Clone, Copy, Debug)]
pub struct RegistrySubject;

impl Subject for RegistrySubject {
    type Protocol = DiscoveryNode;
    type Client = SingleReplyClient<DiscoveryNode>;

    const NAME: &'static str = "registry";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "service discovery: a service is listed while it renews its lease, and clients are \
     notified of changes";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["registry", "service"];
    const OPERATIONS: OperationsOf<Self> = OPERATIONS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        // Exclude stopped clocks, because a lease can only expire if clocks keep running.
        .without(&[FaultClass::StoppedClocks])
        .needs(RequiredNodes::Nodes(&[REGISTRY.0]))
        .cluster_sizes(&[2, 3, 4, 6])
        .survives(PermanentCrashTolerance::OneAfter(1))
        .varies(&[("lease", &["200ms", "2s"])])
        .may_not_answer(&["watch"]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster
            .configs()
            .iter()
            .fold(Self::FAULT_MODEL, |model, config| model.settles_within(3, config.lease))
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

const OPERATIONS: OperationsOf<RegistrySubject> = OperationTable {
    names: &["list", "watch"],
    draw: |kind, _, _, _| if kind == 0 { Request::List } else { Request::Watch },
    parse: |text, _| parse_word(text, &[Request::List, Request::Watch]),
    parse_reply: |text| match text.trim() {
        "none" => Ok(ServiceList::default()),
        keys => keys
            .split(',')
            .map(|key| {
                numbered_key(key.trim())
                    .ok_or_else(|| "write `none`, or services such as `x` or `x,y`".to_owned())
            })
            .collect::<Result<_, _>>()
            .map(ServiceList),
    },
    ..OperationTable::NONE
};

const POINTS: &[CoveragePoint] = &[
    point("registered", "a service was added to the list"),
    point("lease_expired", "a service was removed from the list because its lease had expired"),
    point("watcher_notified", "a watching client was notified of a change"),
];

const PROPERTIES: &[Property<RegistrySubject>] = &[
    Property::invariant::<NoExpiredServices>(),
    Property::invariant::<NoMissedNotifications>(),
    Property::invariant::<RegistryDurability>(),
    Property::liveness::<EventualDiscovery>(),
    Property::invariant::<DurabilityChecker<DiscoveryNode>>(),
    Property::invariant::<NoMissingTimers<DiscoveryNode>>(),
];
