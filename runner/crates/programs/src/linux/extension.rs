//! Generates and parses the requests for real servers, including those that a scenario declares.

use sim_core::chance::KeyedRng;
use sim_core::internal::subject::{Declarations, Extension, RequestSlot};
use sim_core::subject::OperationTable;
use sim_text::intern::intern;

use super::{CHECKED, Config, FINISHED, PRINTED, WROTE};
use crate::workloads::answer::OperationResult;
use crate::workloads::operation::{Access, Operation, ServerOperation, unique_value};

const SHARED: &[&str] = Operation::OPERATIONS.names;
const OWN: [&str; 5] = ["append_fresh", "transfer", "balances", "enqueue", "dequeue"];
const NAMES: [&str; SHARED.len() + OWN.len()] = {
    let mut names = [""; _];
    let (shared, own) = names.split_at_mut(SHARED.len());
    shared.copy_from_slice(SHARED);
    own.copy_from_slice(&OWN);
    names
};

pub(super) const OPERATIONS: OperationTable<Operation, Operation, OperationResult> =
    OperationTable {
        names: &NAMES,
        orders: NAMES.len() - 1,
        // Only a script line with a `[drawn …]` suffix gets here, and no release wrote one for the later operations.
        draw: |kind, limits, id, draw| {
            (Operation::OPERATIONS.draw)(kind % SHARED.len(), limits, id, draw)
        },
        ..Operation::OPERATIONS
    };

/// `append_fresh` retires a key after this many requests, which gives each about four appends. Some bugs need a row
/// that concurrent transactions are only just inserting.
const REQUESTS_PER_KEY: usize = 3;

const LARGEST_TRANSFER: u64 = 5;

pub(super) struct ServerExtension;

impl Extension<Config, Operation> for ServerExtension {
    fn declare(&self, config: &Config, declared: &mut Declarations) {
        declared.operations.extend(config.operations.iter().map(|name| name.0));
        declared.points.extend(config.points.keys().map(|name| intern(name)));
        for (name, action, outage) in config.longest_outages() {
            let disruption = declared.actions.entry(name.0).or_default();
            disruption.lasting = disruption.lasting.max(outage);
            disruption.is_permanent |= action.damage.is_some();
        }
        if config.check.is_some() {
            declared.points.extend([WROTE, PRINTED, FINISHED, CHECKED]);
            declared.assertion_point = Some(CHECKED);
        }
        *declared.serves_workloads.get_or_insert(false) |= config.client.is_some();
        declared.has_assertions |= config.check.is_some()
            || config.listens_to_sdks()
            || config.has_tests()
            || config.compose.is_some()
            || config.checks_log()
            || !config.operations.is_empty();
    }

    fn draw(&self, slot: &RequestSlot, declared: &Declarations, draw: &mut KeyedRng) -> Operation {
        let (keys, value) = (slot.limits.keys, unique_value(slot.id));
        let mut below =
            |bound: u32| u32::try_from(draw.below(bound.into())).expect("the bound is a u32");
        Operation::Server(match slot.operation {
            name if declared.operations.contains(name) => {
                ServerOperation::Declared(name, below(keys), value)
            }
            "transfer" => {
                let (from, other) = (below(keys.max(2)), below(keys.max(2) - 1));
                let to = other + u32::from(other >= from);
                ServerOperation::Transfer(from, to, 1 + draw.below(LARGEST_TRANSFER))
            }
            "balances" => ServerOperation::Balances,
            "enqueue" => ServerOperation::Enqueue(value),
            "dequeue" => ServerOperation::Dequeue,
            "append_fresh" => {
                return with_fresh_keys(draw_shared("append", slot, draw), slot.position);
            }
            name => return draw_shared(name, slot, draw),
        })
    }

    fn parse(&self, text: &str, declared: &Declarations) -> Result<Operation, String> {
        if let Some((name, _)) = declared.actions.get_key_value(text.trim()) {
            return Ok(Operation::Server(ServerOperation::Action(name)));
        }
        let words: Vec<&str> = text.split_whitespace().collect();
        if let Some(name) = words.first().and_then(|word| declared.operations.get(*word)) {
            let argument = |index| words.get(index).copied().unwrap_or("0");
            return match (argument(1).parse(), argument(2).parse(), words.len()) {
                (Ok(key), Ok(value), ..=3) => {
                    Ok(Operation::Server(ServerOperation::Declared(name, key, value)))
                }
                _ => Err(format!(
                    "write `{name}`, `{name} KEY` or `{name} KEY VALUE`, with whole numbers"
                )),
            };
        }
        if let Some(operation) = ServerOperation::parse(&words) {
            return Ok(Operation::Server(operation));
        }
        (Operation::OPERATIONS.parse)(text, &|_| None).map_err(|shared| {
        let names = declared.operations.iter().chain(declared.actions.keys());
        let names: String = names.map(|name| format!("`{name}`, ")).collect();
        format!("{shared}; this scenario also has {names}`transfer 0 1 5`, `balances`, `enqueue 7`, `dequeue` and `drain`")
    })
    }
}

fn draw_shared(name: &str, slot: &RequestSlot, draw: &mut KeyedRng) -> Operation {
    let kind =
        SHARED.iter().position(|it| *it == name).expect("all other operations are Maelstrom's");
    (Operation::OPERATIONS.draw)(kind, slot.limits, slot.id, draw)
}

fn with_fresh_keys(mut operation: Operation, position: usize) -> Operation {
    let retired = u32::try_from(position / REQUESTS_PER_KEY).unwrap_or(u32::MAX);
    if let Operation::Txn(accesses) = &mut operation {
        for Access::Read(key) | Access::Append(key, _) | Access::Write(key, _) in accesses {
            *key = key.saturating_add(retired);
        }
    }
    operation
}
