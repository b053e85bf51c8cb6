//! Describes what each call achieved, so that a caller can tell whether a history exercised the system at all.

use sim_core::history::DataFlow;

use crate::operations::is_missing_key;
use crate::symbols::Symbol;
use crate::{AccessKind, Call, CallBody, CallResult, Model, Outcome, RecordedHistory};

/// What one call achieved.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct CallActivity<'a> {
    /// The name of the function, or `txn` for a transaction.
    pub function: &'a str,
    /// Whether the system answered. A refused compare-and-set, an empty queue and a missing key are answers.
    pub is_answered: bool,
    /// The error that the file gives for the call.
    pub error: Option<String>,
    /// What the call wrote and read.
    pub flow: DataFlow,
}

/// The functions for which Jepsen's clients record an unmet condition as `:fail`.
const CONDITIONAL: [&str; 4] = ["cas", "dequeue", "acquire", "release"];

impl RecordedHistory {
    /// Describes each call, in order of invocation.
    pub fn activity(&self, model: Model) -> impl Iterator<Item = CallActivity<'_>> {
        let has_registers = matches!(model, Model::CasRegister | Model::RwRegister);
        let written = has_registers.then(|| self.written_values());
        // The `crash` of Jepsen's Kafka workload restarts a client, and by design never succeeds.
        self.calls.iter().filter(|call| self.function(call) != "crash").map(move |call| {
            let is_data = |value: Symbol| match &written {
                Some(written) => written.binary_search(&value).is_ok(),
                None => !self.is_blank(value),
            };
            let function = self.function(call);
            let error = (call.error != Symbol::NIL).then(|| self.symbols.text(call.error));
            let is_declined = call.outcome == Outcome::Failed
                && (CONDITIONAL.contains(&function)
                    || error.as_ref().is_some_and(|error| is_missing_key(error.as_bytes())));
            let flow = self.flow(call, model, &is_data);
            CallActivity { function, is_answered: call.is_ok() || is_declined, error, flow }
        })
    }

    fn function(&self, call: &Call) -> &str {
        match call.body {
            CallBody::One { function, .. } => self.symbols.written(function),
            CallBody::Transaction { .. } => "txn",
        }
    }

    fn flow(&self, call: &Call, model: Model, is_data: &dyn Fn(Symbol) -> bool) -> DataFlow {
        if let CallBody::Transaction { from, to } = call.body {
            let flows = self.accesses[from as usize..to as usize].iter().map(|it| match it.kind {
                AccessKind::Read => DataFlow::read(call.is_ok() && is_data(it.value)),
                AccessKind::Write | AccessKind::Append => DataFlow::write(call.is_ok()),
            });
            return flows.fold(DataFlow::OTHER, |all, flow| all | flow);
        }
        // The functions of a user's own model can mean anything.
        let is_known = !matches!(model, Model::Specified(_))
            || model.workload_info().is_some()
            || model.is_built_in_counter();
        let (Ok(single), true) = (self.decode_single(call), is_known) else {
            return DataFlow::OTHER;
        };
        let took_effect = call.is_ok() && single.result != CallResult::Declined;
        match single.function {
            "cas" if took_effect => {
                let expected = self.symbols.items(single.argument).and_then(<[Symbol]>::first);
                DataFlow::write(true) | DataFlow::read(expected.is_some_and(|it| is_data(*it)))
            }
            "write" | "put" | "cas" | "append" | "add" | "broadcast" | "enqueue" => {
                DataFlow::write(took_effect)
            }
            "read" | "get" | "drain" => DataFlow::read(
                took_effect && matches!(single.result, CallResult::Value(it) if is_data(it)),
            ),
            // Unlike a counter of 0, an element 0 is data.
            "dequeue" => DataFlow::read(
                took_effect && matches!(single.result, CallResult::Value(it) if it != Symbol::NIL),
            ),
            _ => DataFlow::OTHER,
        }
    }

    /// The values that may have been written to registers, in sorted order.
    fn written_values(&self) -> Vec<Symbol> {
        let (mut values, mut accesses) = (Vec::new(), Vec::new());
        for call in self.calls.iter().filter(|call| call.outcome != Outcome::Failed) {
            accesses.clear();
            if self.accesses_of(call, &mut accesses).is_ok() {
                let writes = accesses.iter().filter(|it| it.kind == AccessKind::Write);
                values.extend(writes.map(|it| it.value).filter(|it| *it != Symbol::NIL));
            }
        }
        values.sort_unstable();
        values
    }

    /// Whether a value is one that a string, counter or collection starts with.
    fn is_blank(&self, value: Symbol) -> bool {
        [Symbol::NIL, Symbol::ZERO, Symbol::EMPTY].contains(&value)
            || self.symbols.items(value).is_some_and(<[Symbol]>::is_empty)
    }
}
