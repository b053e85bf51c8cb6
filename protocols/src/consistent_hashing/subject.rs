//! The subject `consistent_hashing`: a ring that clients change and ask.

use sim_core::client::OneReply;
use sim_core::id::RequestId;
use sim_core::rng::Draw;
use sim_core::subject::{self, Operations, OperationsOf, Point, Property, Scope, Subject};

use super::wire::{Request, Weight};
use super::{
    ChangesAreKept, ChangesOnce, CountsTheAffected, Flaw, Keeper, MovesLittle, ReplicasDiffer,
};
use sim_protocol_parts::replies::ReplyFits;
use sim_protocol_parts::tables::point;

/// A ring with virtual nodes, weights and MD5.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct ConsistentHashing;

impl Subject for ConsistentHashing {
    type Protocol = Keeper;
    type Client = OneReply<Keeper>;

    const NAME: &'static str = "consistent_hashing";
    const PROMISE: &'static str = "a ring of virtual nodes by MD5: each key has different servers, and a change moves few keys";
    const ROLES: &'static [&'static str] = &["keeper", "spare"];
    const OPERATIONS: OperationsOf<Self> = Operations {
        names: &["add", "remove", "replicas", "distribution"],
        draw,
        parse: |text, _| text.parse(),
        parse_told: str::parse,
        ..Operations::NONE
    };
    const POINTS: &'static [Point] = &[
        point("added", "a server was put on the ring"),
        point("removed", "a server was taken off the ring"),
    ];
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
}

/// A request about one of eight servers, with a weight from 0.5 to 2.
fn draw(operation: usize, scope: Scope, _: RequestId, draw: &mut Draw) -> Request {
    let server = format!("server{}", 1 + draw.below(8));
    match operation {
        0 => {
            let halves = u32::try_from(1 + draw.below(4)).expect("below a u32");
            Request::Add(server, Weight { thousandths: 500 * halves })
        }
        1 => Request::Remove(server),
        2 => Request::Replicas(format!("key_{}", draw.below(u64::from(scope.keys.max(1))))),
        _ => Request::Distribution,
    }
}

const PROPERTIES: &[Property<ConsistentHashing>] = &[
    Property::always::<ReplicasDiffer>(
        "replicas_differ",
        "each key has as many different servers as there are to be replicas, or all servers",
    ),
    Property::always::<MovesLittle>(
        "moves_little",
        "when a server is added or removed, no copy moves between two others",
    ),
    Property::always::<CountsTheAffected>(
        "counts_the_affected",
        "the reply to a change has the number of keys with other servers than before",
    ),
    Property::always::<ChangesOnce>(
        "changes_once",
        "a change is executed once, however often and however late its request arrives",
    ),
    Property::always::<ChangesAreKept>(
        "changes_are_kept",
        "a change that was answered survives a restart of the keeper",
    ),
    Property::always::<ReplyFits<Request>>("reply_fits", "each reply is what the ring says"),
];
