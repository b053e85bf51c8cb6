//! Selects a part of a history, for a checker that only knows some of its operations.

use super::{History, Operation, Outcome};

/// An operation, and its result.
type Answered<'a, O, R> = (&'a Operation<O, R>, &'a R);

impl<O, R> History<O, R> {
    /// Returns the operations that `request` converts, in the same order and with the same times. The result is only for
    /// checking: it has no deliveries, and its pending operations cannot be completed.
    ///
    /// # Errors
    /// Returns the first of these operations whose result `reply` does not convert.
    ///
    /// ```
    /// use sim_core::history::{History, Outcome};
    /// # use sim_core::{ClientId, RequestId, Time};
    ///
    /// let mut history = History::default();
    /// for (client, request) in [(ClientId(0), "ping"), (ClientId(1), "7")] {
    ///     history.invoke(RequestId { client, number: 1 }, request, Time::ZERO);
    ///     history.complete(client, Outcome::Ok(request), Time::ZERO);
    /// }
    /// let number = |text: &&str| text.parse::<u64>().ok();
    /// let numbers = history.project(number, number).unwrap();
    /// assert_eq!((numbers.operations()[0].request, numbers.operations()[0].invoked.order), (7, 1));
    /// ```
    #[doc(hidden)]
    pub fn project<P, Q>(
        &self,
        request: impl Fn(&O) -> Option<P>,
        reply: impl Fn(&R) -> Option<Q>,
    ) -> Result<History<P, Q>, Answered<'_, O, R>> {
        let mut part = History {
            moments: self.moments,
            faults_ended: self.faults_ended,
            ..History::default()
        };
        for operation in &self.operations {
            let Some(invocation) = request(&operation.request) else { continue };
            let outcome = match &operation.outcome {
                Outcome::Ok(result) => Outcome::Ok(reply(result).ok_or((operation, result))?),
                Outcome::Refused => Outcome::Refused,
                Outcome::Unknown => Outcome::Unknown,
            };
            if part.operations.is_empty() {
                part.operations.reserve(self.operations.len());
            }
            let Operation { id, invoked, ended, .. } = *operation;
            part.operations.push(Operation { id, request: invocation, invoked, ended, outcome });
        }
        if part.operations.len() < self.operations.len() {
            part.renumber();
        }
        Ok(part)
    }

    /// Closes the gaps between the numbers of the events, because checkers use them as indexes.
    fn renumber(&mut self) {
        let events =
            self.operations.iter_mut().flat_map(|it| [Some(&mut it.invoked), it.ended.as_mut()]);
        let mut orders: Vec<&mut u64> = events.flatten().map(|event| &mut event.order).collect();
        orders.sort();
        self.moments = orders.len() as u64;
        for (order, number) in orders.into_iter().zip(1..) {
            *order = number;
        }
    }
}
