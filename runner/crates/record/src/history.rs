//! The history of a run: each operation of a client with its result, without the protocol's types.

use sim_core::engine::Simulator;
use sim_core::history::{Moment, Outcome as Ending, Reading};
use sim_core::id::{ClientId, RequestId};

use sim_text::names::Names;

/// One operation of one client.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Operation {
    /// Its name.
    pub id: RequestId,
    /// The operation, as it is printed.
    pub asked: String,
    /// When it was invoked.
    pub invoked: Moment,
    /// When its client got the result or gave up; `None` if it still waited at the end of the run.
    pub ended: Option<Moment>,
    /// How it ended.
    pub how: How,
    /// The reply, as it is printed, if there was one.
    pub told: Option<String>,
    /// The operation in terms that do not depend on the protocol, if the protocol provides them.
    pub reading: Option<Reading>,
}

/// How an operation ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum How {
    /// It was answered.
    Ok,
    /// It certainly had no effect.
    Refused,
    /// It may have taken effect or not.
    Unknown,
}

impl How {
    /// `ok`, `refused` or `unknown`.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Refused => "refused",
            Self::Unknown => "unknown",
        }
    }
}

impl Operation {
    /// The client that invoked it.
    #[must_use]
    pub const fn client(&self) -> ClientId {
        self.id.client
    }
}

/// The operations of a run that is over, in order of invocation.
pub(crate) fn told(run: &dyn Simulator, names: &Names) -> Vec<Operation> {
    let mut told = Vec::new();
    run.operations(&mut |operation| {
        let (how, result) = match operation.outcome {
            Ending::Ok(result) => (How::Ok, Some(result)),
            Ending::Refused => (How::Refused, None),
            Ending::Unknown => (How::Unknown, None),
        };
        told.push(Operation {
            id: operation.id,
            asked: names.format(format_args!("{:?}", operation.asked)),
            invoked: operation.invoked,
            ended: operation.ended,
            how,
            told: result.map(|result| names.format(format_args!("{result:?}"))),
            reading: run.reading(told.len()),
        });
    });
    told
}
