//! Converts transactions and single-register operations into reads and writes.

use super::calls::CallError;
use super::symbols::{Symbol, SymbolTable};
use super::{AccessKind, Call, CallBody, CallResult, RecordedHistory, TransactionAccess};

impl TransactionAccess {
    /// Formats the access, for example as `w :x 1`.
    pub(crate) fn describe(
        &self,
        symbols: &SymbolTable,
        show: &dyn Fn(Symbol) -> String,
    ) -> String {
        let kind = match self.kind {
            AccessKind::Read => "r",
            AccessKind::Write => "w",
            AccessKind::Append => "append",
        };
        format!("{kind} {} {}", symbols.show(self.key), show(self.value))
    }
}

impl RecordedHistory {
    /// Appends a call's reads and writes to `into`, in order.
    pub(crate) fn accesses_of(
        &self,
        call: &Call,
        into: &mut Vec<TransactionAccess>,
    ) -> Result<(), CallError> {
        if let CallBody::Transaction { from, to } = call.body {
            into.extend_from_slice(&self.accesses[from as usize..to as usize]);
            return Ok(());
        }
        let single = self.decode_single(call)?;
        let mut add =
            |kind, value| into.push(TransactionAccess { kind, key: single.object, value });
        match (single.function, single.result) {
            ("read" | "get", CallResult::Value(value)) => add(AccessKind::Read, value),
            ("read" | "get", _) | (_, CallResult::Declined) => {}
            ("write" | "put", _) => {
                single.check_write_result(&self.symbols)?;
                add(AccessKind::Write, single.argument);
            }
            ("delete", _) => add(AccessKind::Write, Symbol::NIL),
            ("cas", _) => {
                single.check_write_result(&self.symbols)?;
                let Some(&[expected, new]) = self.symbols.items(single.argument) else {
                    return Err((
                        "the value of this cas is not a pair".into(),
                        "write [EXPECTED NEW], such as [1 2]".into(),
                    ));
                };
                add(AccessKind::Read, expected);
                add(AccessKind::Write, new);
            }
            (function, _) => {
                let what = format!("`{function}` can only be checked for linearizability");
                let help = "the other consistency models support only read, write, cas and delete";
                return Err((what, help.into()));
            }
        }
        Ok(())
    }
}
