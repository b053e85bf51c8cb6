//! Encodes randomly generated requests as script lines, so that they can be replayed without a parser.
//!
//! `sim shrink` writes the requests of a run into a script. Reading them back normally requires the protocol's parser
//! to accept their `Debug` output, but the parser will not accept the output of a derived `Debug`. In that case, the
//! script line records the arguments that were passed to
//! [`OperationTable::draw`](crate::subject::OperationTable::draw), so that the same request can be generated again:
//!
//! ```text
//! Write(7) [drawn 0-1-7-3-5-9f3a07c2e1d2b3a4]
//! ```

use std::collections::BTreeSet;
use std::fmt::{self, Debug};

use crate::subject::{ArgumentLimits, OperationTable};
use crate::values::id::{ClientId, RequestId};
use crate::values::rng::{KeyedRng, RngKey};

/// The separator between a printed request and the generator arguments that reproduce it.
const MARK: &str = " [drawn ";

/// The arguments from which a request was generated.
#[derive(Clone, Copy, Debug)]
pub(super) struct RequestGeneratorArgs {
    /// The kind of operation, as an index into `OperationTable::names`.
    kind: usize,
    id: RequestId,
    scope: ArgumentLimits,
    random: RngKey,
}

impl RequestGeneratorArgs {
    pub(super) const fn new(
        kind: usize,
        scope: ArgumentLimits,
        id: RequestId,
        draw: &KeyedRng,
    ) -> Self {
        Self { kind, id, scope, random: draw.key() }
    }

    /// Formats a script line that reproduces the request.
    pub(super) fn line(&self, request: &dyn Debug) -> String {
        format!("{request:?}{MARK}{self}]")
    }

    /// Regenerates the request from a script line. Returns `None` if the line has no `[drawn …]` suffix.
    pub(super) fn repeat<Task: Debug, Request, Reply>(
        line: &str,
        operations: &OperationTable<Task, Request, Reply>,
    ) -> Option<Result<Task, String>> {
        let (printed, arguments) = line.strip_suffix(']')?.rsplit_once(MARK)?;
        let Self { kind, id, scope, random } = Self::parse(arguments)?;
        let is_valid = kind < operations.names.len() && scope.keys > 0 && scope.nodes > 0;
        let task = is_valid.then(|| (operations.draw)(kind, scope, id, &mut random.draw()));
        Some(task.filter(|task| format!("{task:?}") == printed).ok_or_else(|| {
            "the line was edited, or the protocol now generates requests differently: shrink the \
             failure again, or write the request in the protocol's own notation"
                .into()
        }))
    }

    /// Returns the kind of operation that a line with a `[drawn …]` suffix stands for.
    pub(super) fn kind_of(line: &str) -> Option<usize> {
        let (_, arguments) = line.strip_suffix(']')?.rsplit_once(MARK)?;
        Some(Self::parse(arguments)?.kind)
    }

    fn parse(text: &str) -> Option<Self> {
        let [kind, client, number, keys, nodes, random] = text.split('-').collect::<Vec<_>>()[..]
        else {
            return None;
        };
        Some(Self {
            kind: kind.parse().ok()?,
            id: RequestId { client: ClientId(client.parse().ok()?), number: number.parse().ok()? },
            scope: ArgumentLimits { keys: keys.parse().ok()?, nodes: nodes.parse().ok()? },
            random: RngKey::new(u64::from_str_radix(random, 16).ok()?),
        })
    }
}

impl fmt::Display for RequestGeneratorArgs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            kind,
            id: RequestId { client, number },
            scope: ArgumentLimits { keys, nodes },
            random,
        } = self;
        write!(f, "{kind}-{}-{number}-{keys}-{nodes}-{:x}", client.0, random.word())
    }
}

/// Implements [`ValueStore::distinct_requests`](super::ValueStore::distinct_requests) by sampling. `print` generates a
/// request and prints it, and `reprint` parses a request and prints it.
pub(super) fn distinct_requests(
    kind: usize,
    scope: ArgumentLimits,
    print: &dyn Fn(RequestId, RngKey) -> String,
    reprint: &dyn Fn(&str) -> Option<String>,
) -> Vec<String> {
    // If keys are drawn uniformly, a given key is missed with a probability of less than e⁻²⁰.
    const SAMPLES_PER_KEY: u64 = 20;
    let [id, other] = [1, 2].map(|number| RequestId { client: ClientId(number - 1), number });
    let mut seen = BTreeSet::new();
    let line = |sample| {
        let random = RngKey::new(0).about(sample);
        let text = print(id, random);
        if !seen.insert(text.clone()) || text != print(other, random) {
            return None;
        }
        if reprint(&text).as_ref() == Some(&text) {
            return Some(text);
        }
        Some(RequestGeneratorArgs { kind, id, scope, random }.line(&format_args!("{text}")))
    };
    let samples = 0..SAMPLES_PER_KEY * u64::from(scope.keys);
    samples.filter_map(line).take(scope.keys as usize).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const OPERATIONS: OperationTable<(u32, u64), (), ()> = OperationTable {
        names: &["write"],
        draw: |_, scope, id, draw| (id.number, draw.below(u64::from(scope.keys))),
        ..OperationTable::NONE
    };

    fn line() -> ((u32, u64), String) {
        let id = RequestId { client: ClientId(2), number: 7 };
        let scope = ArgumentLimits { keys: 1_000_000, nodes: 3 };
        let mut draw = RngKey::new(5).draw();
        draw.below(10);
        let drawn = RequestGeneratorArgs::new(0, scope, id, &draw);
        let task = (OPERATIONS.draw)(0, scope, id, &mut draw);
        (task, drawn.line(&task))
    }

    #[test]
    fn a_line_generates_the_same_request() {
        let (task, line) = line();
        assert_eq!(RequestGeneratorArgs::repeat(&line, &OPERATIONS), Some(Ok(task)));
        assert_eq!(RequestGeneratorArgs::repeat("write [drawn by hand]", &OPERATIONS), None);
    }

    #[test]
    fn an_edited_line_is_refused() {
        let (_, line) = line();
        for (from, to) in [("(7,", "(8,"), ("drawn 0-", "drawn 1-"), ("-1000000-", "-0-")] {
            let edited = line.replace(from, to);
            assert!(
                matches!(RequestGeneratorArgs::repeat(&edited, &OPERATIONS), Some(Err(_))),
                "{edited}"
            );
        }
    }
}
