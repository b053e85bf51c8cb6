//! Declares the protocol's operations, properties and fault model for use in scenarios.

use sim_protocol_parts::client::StickyClient;
use sim_protocol_parts::copies::ReplicaConvergence;
use sim_protocol_parts::operations::below;
use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::wire::{Command, Message, Reply, Timer};
use super::{
    BoundedTombstones, Config, NoInterleaving, NoLostEdits, SharedTextNode, StableCharacterOrder,
    StrongConvergence, TextIntegrity, UniqueEditIds,
};

/// A text that users edit together.
#[derive(Clone, Copy, Debug)]
pub struct SharedTextSubject;

impl Subject for SharedTextSubject {
    type Protocol = SharedTextNode;
    type Client = StickyClient<Command>;

    const NAME: &'static str = "shared_text";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "users see their own edits immediately, even offline, and all copies \
                 eventually converge";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const OPERATIONS: OperationsOf<Self> = OPERATIONS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const UNCHECKED_REQUESTS: &'static [CoveragePoint] = UNCHECKED_REQUESTS;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        .needs(RequiredNodes::AtLeast(1))
        .cluster_sizes(&[2, 3, 4, 5])
        .varies(&[
            ("spread", &["edits", "state"]),
            ("anti_entropy", &["50ms", "250ms"]),
            ("collect_tombstones", &["true"]),
        ])
        .does_not_guarantee(&["bounded_tombstones"]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
    const EXPLORE: Option<ExploreOf<Self>> = Some(Exploration::of);

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        let periods = cluster.configs().iter().map(|config| config.anti_entropy);
        periods.fold(Self::FAULT_MODEL, |model, period| model.settles_within(30, period))
    }

    fn quorum(_: &Cluster<Config>) -> usize {
        1
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

const OPERATIONS: OperationsOf<SharedTextSubject> = OperationTable {
    names: &["type", "erase", "read"],
    draw,
    parse: |text, _| command(text),
    parse_reply: |text| {
        Ok(match text.trim() {
            "done" => Reply::Done,
            "nothing" => Reply::Text(String::new()),
            text => Reply::Text(text.into()),
        })
    },
    ..OperationTable::NONE
};

/// After this many requests, a client erases at least a word at a time. Every read returns the whole text, so the history
/// of a text that kept growing would be quadratic in the length of the run.
const REQUESTS_WHILE_GROWING: u32 = 1_000;

/// Generates a random command of the given kind.
///
/// Each typed word is unique, because it consists of a letter that identifies the client followed by the request
/// number. The position is chosen from `0..scope.keys`, so a scenario with fewer keys has more edits at the same
/// position.
fn draw(operation: usize, scope: ArgumentLimits, id: RequestId, draw: &mut KeyedRng) -> Command {
    let at = below(scope.keys, draw);
    match OPERATIONS.names[operation] {
        "type" => {
            let letter = char::from(b'a' + u8::try_from(id.client.0 % 26).expect("below 26"));
            Command::Type { word: format!("{letter}{}", id.number), at }
        }
        "erase" if id.number > REQUESTS_WHILE_GROWING => {
            let word_length = id.number.ilog10() + 2;
            Command::Erase { letters: word_length + id.number % 3, at }
        }
        "erase" => Command::Erase { letters: 1 + id.number % 3, at },
        _ => Command::Read,
    }
}

/// Parses a command from a scenario's script.
pub(super) fn command(text: &str) -> Result<Command, String> {
    let help = "write `type hello at 0`, `erase 2 at 5` or `read`";
    let words: Vec<&str> = text.split_whitespace().collect();
    let number = |text: &str| text.parse().map_err(|_| format!("`{text}` is not a number: {help}"));
    match *words.as_slice() {
        ["type", ref words @ .., "at", at] if !words.is_empty() => {
            Ok(Command::Type { word: words.join(" "), at: number(at)? })
        }
        ["erase", letters, "at", at] => {
            Ok(Command::Erase { letters: number(letters)?, at: number(at)? })
        }
        ["read"] => Ok(Command::Read),
        _ => Err(help.into()),
    }
}

/// The operations whose replies are not checked by any property, each with an explanation of why.
const UNCHECKED_REQUESTS: &[CoveragePoint] = &[point(
    "read",
    "a node may be missing any of the other nodes' edits; the nodes' texts are compared \
     instead",
)];

const POINTS: &[CoveragePoint] = &[
    point(
        "concurrent_insert",
        "a node received a letter that was typed at the same position as a concurrent one",
    ),
    point(
        "insert_beside_tombstone",
        "a node received a letter that was typed next to an erased one",
    ),
    point("duplicate_update", "a node received an edit that it already had"),
    point("dependency_missing", "a node received an edit before one that it depends on"),
    point("edits_resent", "a node sent another node the edits that it was missing"),
    point("duplicate_request", "a user retried a request that had already completed"),
    point(
        "tombstone_collected",
        "a node discarded the tombstone of an erased letter because every node had seen the \
         deletion",
    ),
];

const PROPERTIES: &[Property<SharedTextSubject>] = &[
    Property::invariant::<StrongConvergence>(),
    Property::invariant::<TextIntegrity>(),
    Property::invariant::<StableCharacterOrder>(),
    Property::invariant::<NoInterleaving>(),
    Property::invariant::<UniqueEditIds>(),
    Property::invariant::<NoLostEdits>(),
    Property::eventually::<ReplicaConvergence<String>>(
        "replicas_converge",
        "all nodes that are up have the same text",
    ),
    Property::liveness::<BoundedTombstones>(),
];

#[cfg(test)]
mod tests {
    use sim_core::internal::rng::RngKey;
    use sim_protocol_parts::testing::request;

    use super::*;

    #[test]
    fn late_in_a_run_erasing_keeps_up_with_typing() {
        let (scope, mut rng) = (ArgumentLimits { keys: 5, nodes: 1 }, RngKey::new(1).draw());
        for (number, keeps_up) in [(1_000, false), (1_002, true), (300_000, true)] {
            let commands =
                [0, 1].map(|operation| draw(operation, scope, request(number), &mut rng));
            let [Command::Type { word, .. }, Command::Erase { letters, .. }] = commands else {
                panic!("the first two operations are `type` and `erase`");
            };
            assert_eq!(letters as usize >= word.len(), keeps_up, "{number}");
        }
    }

    #[test]
    fn commands_print_as_they_are_parsed() {
        for text in ["type hello at 0", "erase 2 at 5", "read"] {
            assert_eq!(format!("{:?}", command(text).expect(text)), text);
        }
        assert!(
            command("type Hello World at 0")
                .is_ok_and(|it| format!("{it:?}") == "type Hello World at 0")
        );
        assert!(command("type hello").is_err() && command("erase x at 1").is_err());
    }
}
