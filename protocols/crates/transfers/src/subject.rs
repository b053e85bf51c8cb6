//! Makes `transfers` available to scenarios.

use sim_core::history::Value;
use sim_protocol_parts::early::{DurabilityChecker, NoMissingTimers, NoStaleQuorumReplies};
use sim_protocol_parts::kv::{self, parse_key};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::read_back;
use sim_protocol_parts::replies::ReplyConsistency;

use super::wire::{Message, Reply, Request, Timer};
use super::{BankModel, BankNode, Config, EventualSettlement, Flaw, NoOverdrafts};

/// Accounts in several regions, and transfers between them.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct TransfersSubject;

impl Subject for TransfersSubject {
    type Protocol = BankNode;
    type Client = SingleReplyClient<BankNode>;

    const NAME: &'static str = "transfers";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "transfers between regions are atomic: both accounts change or neither does, and \
         no account is overdrawn";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const ROLES: &'static [&'static str] = &["follower", "leader"];
    const OPERATIONS: OperationsOf<Self> = OperationTable {
        names: &["transfer", "balance", "audit"],
        draw,
        parse: |text, _| parse(text),
        parse_reply,
        ..OperationTable::NONE
    };
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        .needs(RequiredNodes::Majority)
        .cluster_sizes(&[1, 3, 4, 5])
        .varies(&[("shards", &["1", "2", "3"]), ("snapshot_after", &["20"])])
        .answers_within(Duration::from_secs(3));
    const FLAWS: &'static [subject::Flaw] = sim_raft::with_raft_flaws!(Flaw::TABLE);

    fn quorum(cluster: &Cluster<Config>) -> usize {
        cluster.len() / 2 + 1
    }

    fn review(review: &mut ConfigDiagnostics<'_, Config>) {
        review.first_node_decides("shards", |config| config.shards);
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster.configs().iter().fold(Self::FAULT_MODEL, |model, config| {
            model.times_out_after(config.election_timeout).waits_for(config.election_timeout)
        })
    }

    fn data_accesses(_: RequestId, request: &Request, reply: Option<&Reply>) -> Vec<DataAccess> {
        let change = |account| read_back::access(account, DataEffect::Changes);
        let read = |account, balance: Option<i64>| {
            // A flaw can make a balance negative, which `Value::Number` cannot represent.
            let found = balance.map(|balance| Value::Name(balance.to_string()));
            read_back::access(account, DataEffect::Reads(found))
        };
        let (first, second) = match reply {
            Some(&Reply::Balance(balance)) => (Some(balance), None),
            Some(&Reply::Balances(one, other)) => (Some(one), Some(other)),
            Some(Reply::Insufficient) => return Vec::new(),
            Some(Reply::Done) | None => (None, None),
        };
        match *request {
            Request::Transfer { from, to, .. } => vec![change(from), change(to)],
            Request::Balance(account) => vec![read(account, first)],
            Request::Audit(one, other) => vec![read(one, first), read(other, second)],
        }
    }

    fn read_request(object: &Value) -> Option<subject::TaskOf<Self>> {
        read_back::key_of(object).map(Request::Balance)
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

/// Generates a random transaction on distinct accounts. The amount can be as large as an account's opening balance, so
/// that some transfers fail because of insufficient funds.
fn draw(operation: usize, scope: ArgumentLimits, _: RequestId, draw: &mut KeyedRng) -> Request {
    let accounts = u64::from(scope.keys.max(2));
    let one = draw.below(accounts);
    let other = (one + 1 + draw.below(accounts - 1)) % accounts;
    let [one, other, amount] = [one, other, 1 + draw.below(100)]
        .map(|value| u32::try_from(value).expect("the value is less than a u32 bound"));
    match operation {
        0 => Request::Transfer { from: Key(one), to: Key(other), amount },
        1 => Request::Balance(Key(one)),
        _ => Request::Audit(Key(one), Key(other)),
    }
}

fn parse(text: &str) -> Result<Request, String> {
    match *text.split_whitespace().collect::<Vec<_>>() {
        ["transfer", amount, "from", from, "to", to] => {
            let wrong = |_| format!("`{amount}` is not an amount: write a whole number");
            let amount = amount.parse().map_err(wrong)?;
            Ok(Request::Transfer { from: parse_key(from)?, to: parse_key(to)?, amount })
        }
        ["balance", account] => parse_key(account).map(Request::Balance),
        ["audit", one, "and", other] => Ok(Request::Audit(parse_key(one)?, parse_key(other)?)),
        _ => Err("write `transfer 30 from x to y`, `balance x` or `audit x and y`".into()),
    }
}

fn parse_reply(text: &str) -> Result<Reply, String> {
    let reply = match *text.split_whitespace().collect::<Vec<_>>() {
        ["done"] => Some(Reply::Done),
        ["insufficient"] => Some(Reply::Insufficient),
        [balance] => balance.parse().ok().map(Reply::Balance),
        [one, "and", other] => {
            one.parse().ok().zip(other.parse().ok()).map(|(one, other)| Reply::Balances(one, other))
        }
        _ => None,
    };
    reply.ok_or_else(|| "write `done`, `insufficient`, `70` or `70 and 130`".into())
}

const POINTS: &[CoveragePoint] = sim_raft::with_raft_points![
    point("transferred", "a client was told that its transfer had succeeded"),
    point("insufficient_funds", "a transfer was refused because the payer had insufficient funds"),
    point("duplicate_request", "a shard was asked for an outcome that it had already decided"),
    point(
        "locks_taken_over",
        "a new leader found a transaction that was prepared under an earlier leader",
    ),
    point("leader_elected", "a replica won its shard's leader election"),
];

const PROPERTIES: &[Property<TransfersSubject>] = sim_raft::with_raft_invariants![
    super::Ledger;
    Property::invariant::<NoOverdrafts>(),
    Property::always::<ReplyConsistency<Request>>(
        "reply_matches_state",
        "each reply matches the committed outcome",
    ),
    Property::of_the_history(
        "strictly_serializable",
        "each transaction appears to take effect at a single instant between its request \
         and its reply",
        || kv::linearizable::<BankModel>(),
    ),
    Property::liveness::<EventualSettlement>(),
    Property::invariant::<DurabilityChecker<BankNode>>(),
    Property::invariant::<NoStaleQuorumReplies<BankNode>>(),
    Property::invariant::<NoMissingTimers<BankNode>>(),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_and_replies_print_as_they_are_parsed() {
        for text in ["transfer 30 from x to k3", "balance y", "audit x and y"] {
            assert_eq!(parse(text).map(|value| format!("{value:?}")), Ok(text.into()));
        }
        for text in ["done", "insufficient", "70", "70 and 130"] {
            assert_eq!(parse_reply(text).map(|value| format!("{value:?}")), Ok(text.into()));
        }
        for text in ["transfer -1 from x to y", "transfer x y 30", "balance", "audit x and 7"] {
            assert!(parse(text).is_err(), "{text}");
        }
        assert!(parse_reply("70 and").is_err());
    }
}
