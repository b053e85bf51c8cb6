//! Transactions, and operations on single registers, as reads and writes.

use super::calls::Misfit;
use super::symbols::{Symbol, Symbols};
use super::{Access, AccessKind, Call, Found, Recorded, What};

impl Access {
    /// The access in words, such as `w :x 1`.
    pub(crate) fn words(&self, symbols: &Symbols, show: &dyn Fn(Symbol) -> String) -> String {
        let kind = match self.kind {
            AccessKind::Read => "r",
            AccessKind::Write => "w",
            AccessKind::Append => "append",
        };
        format!("{kind} {} {}", symbols.show(self.key), show(self.value))
    }
}

impl Recorded {
    /// Adds the reads and writes of a call, in their order.
    pub(crate) fn accesses_of(&self, call: &Call, into: &mut Vec<Access>) -> Result<(), Misfit> {
        if let What::Transaction { from, to } = call.what {
            into.extend_from_slice(&self.accesses[from as usize..to as usize]);
            return Ok(());
        }
        let single = self.single(call)?;
        let mut add = |kind, value| into.push(Access { kind, key: single.object, value });
        match (single.function, single.found) {
            ("read" | "get", Found::Value(value)) => add(AccessKind::Read, value),
            ("read" | "get", _) | (_, Found::Declined) => {}
            ("write" | "put", _) => {
                single.writes_as_given(&self.symbols)?;
                add(AccessKind::Write, single.given);
            }
            ("delete", _) => add(AccessKind::Write, Symbol::NIL),
            ("cas", _) => {
                single.writes_as_given(&self.symbols)?;
                let Some(&[expected, new]) = self.symbols.items(single.given) else {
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
