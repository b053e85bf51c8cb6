//! Calls of single functions, and all of them as checkers of linearizability take them.

use std::ops::Range;

use sim_core::Time;
use sim_core::check::consistency::Fate;
use sim_core::history::{History, Outcome as Ending};
use sim_core::id::{ClientId, RequestId};

use super::symbols::{Symbol, Symbols};
use super::{Call, Found, Outcome, Recorded, What, Wrong};

/// An error in a call, and its remedy.
pub(crate) type Misfit = (String, String);

/// The call of one function on one object.
#[derive(Clone, Copy)]
pub(crate) struct Single<'a> {
    pub(crate) function: &'a str,
    /// `nil` if the file names none.
    pub(crate) object: Symbol,
    pub(crate) given: Symbol,
    pub(crate) found: Found,
}

impl Recorded {
    /// A call of one function. Its object stands beside the value, or before it in a tuple of `jepsen.independent`.
    pub(crate) fn single(&self, call: &Call) -> Result<Single<'_>, Misfit> {
        let What::One { function, key, given, found } = call.what else {
            let what = "this is a transaction, but other operations in the file are not";
            return Err((what.into(), "check the two kinds in separate files".into()));
        };
        let function = self.symbols.written(function);
        if key.is_some() || !self.has_tuples {
            return Ok(Single { function, object: key.unwrap_or(Symbol::NIL), given, found });
        }
        let (object, given) = tuple(&self.symbols, given)?;
        let found = match found {
            // To Jepsen `nil` is no result.
            Found::Value(value) => match tuple(&self.symbols, value)?.1 {
                Symbol::NIL => Found::Unknown,
                value => Found::Value(value),
            },
            found => found,
        };
        Ok(Single { function, object, given, found })
    }
}

impl Single<'_> {
    /// Checks that a function that writes returned nothing, or the value that it was called with. Where the store adds a
    /// version to each value, reads return what no call has written.
    pub(crate) fn writes_as_given(&self, symbols: &Symbols) -> Result<(), Misfit> {
        match self.found {
            Found::Value(found)
                if found != self.given
                    && [found, self.given].map(|it| symbols.has_parts(it)) == [true; 2] =>
            {
                let [found, given] = [found, self.given].map(|value| symbols.brief(value));
                let what = format!("`{} {given}` returned {found}", self.function);
                let help = "a write must complete with the value that it was invoked with: record the values without \
                            versions or other metadata, or define your own model";
                Err((what, help.into()))
            }
            _ => Ok(()),
        }
    }
}

/// The key and the value in a tuple of `jepsen.independent`.
fn tuple(symbols: &Symbols, value: Symbol) -> Result<(Symbol, Symbol), Misfit> {
    match symbols.items(value) {
        Some(&[key, value]) => Ok((key, value)),
        _ => {
            let what = format!("{} is not a [key value] pair", symbols.brief(value));
            Err((what, "the other operations use jepsen.independent pairs such as [:x 1], so this one must too".into()))
        }
    }
}

/// The operations of each call, with their results as far as these matter.
pub(crate) struct Judged<A, T> {
    pub(crate) operations: Vec<(A, Option<T>)>,
    /// Where those of each call end.
    ends: Vec<usize>,
}

impl<A, T> Judged<A, T> {
    /// Reads calls. An error names the line.
    pub(crate) fn read(
        calls: &[Call],
        read: impl Fn(&Call, &mut Vec<(A, Option<T>)>) -> Result<(), Misfit>,
    ) -> Result<Self, Wrong> {
        let mut operations = Vec::with_capacity(calls.len());
        let mut ends = Vec::with_capacity(calls.len());
        for call in calls {
            read(call, &mut operations).map_err(|misfit| call.wrong(misfit))?;
            ends.push(operations.len());
        }
        Ok(Self { operations, ends })
    }

    /// The places of the operations of a call.
    fn places(&self, call: usize) -> Range<usize> {
        call.checked_sub(1).map_or(0, |before| self.ends[before])..self.ends[call]
    }

    /// All operations in the order of the invocations and returns, each named by the place of its call.
    pub(crate) fn in_order(self, calls: &[Call]) -> History<A, T> {
        // Every invocation and every return has a place of its own among all.
        let last = calls.iter().map(|call| call.invoked.max(call.ended.unwrap_or(0))).max();
        let place = |order: u64| usize::try_from(order).expect("it fits into the memory");
        let mut events = vec![None; place(last.unwrap_or(0)) + 1];
        for (position, call) in calls.iter().enumerate() {
            if !self.places(position).is_empty() {
                events[place(call.invoked)] = Some((position, false));
                if let Some(ended) = call.ended {
                    events[place(ended)] = Some((position, true));
                }
            }
        }
        // A process may go on after an operation of unknown outcome, and one operation may stand for several. So each has a
        // client of its own while it is open.
        let mut history = History::default();
        let mut free: Vec<ClientId> = Vec::new();
        let mut clients = 0;
        let mut open = vec![ClientId(0); self.operations.len()];
        let ends = self.ends;
        let (asked, mut told): (Vec<A>, Vec<Option<T>>) = self.operations.into_iter().unzip();
        // Calls are in order of invocation.
        let mut asked = asked.into_iter();
        for (position, is_return) in events.into_iter().flatten() {
            let number = u32::try_from(position).expect("fewer than 2^32 operations");
            let places = position.checked_sub(1).map_or(0, |before| ends[before])..ends[position];
            if is_return {
                for (client, told) in open[places.clone()].iter().zip(&mut told[places]) {
                    let outcome = told.take().map_or(Ending::Unknown, Ending::Ok);
                    history.complete(*client, outcome, Time::ZERO);
                    free.push(*client);
                }
                continue;
            }
            for (client, asked) in open[places].iter_mut().zip(&mut asked) {
                *client = free.pop().unwrap_or_else(|| {
                    clients += 1;
                    ClientId(clients - 1)
                });
                history.invoke(RequestId { client: *client, number }, asked, Time::ZERO);
            }
        }
        history
    }
}

impl Call {
    /// An error in it, with its line.
    pub(crate) fn wrong(&self, (what, help): Misfit) -> Wrong {
        Wrong::whole(format!("line {}: {what}", self.lines[0]), help)
    }

    pub(crate) fn is_ok(&self) -> bool {
        self.outcome == Outcome::Ok
    }

    pub(crate) const fn fate(&self) -> Fate {
        match self.outcome {
            Outcome::Ok => Fate::Committed,
            Outcome::Failed => Fate::Undone,
            Outcome::Unknown => Fate::Unknown,
        }
    }

    /// From its invocation to its return, or for ever.
    pub(crate) fn open(&self) -> Range<u64> {
        self.invoked..self.ended.unwrap_or(u64::MAX)
    }

    /// The line of its return, or else that of its invocation.
    pub(crate) fn last_line(&self) -> u64 {
        self.lines[1].max(self.lines[0])
    }
}
