//! A brute-force reference checker that tries every order.

use super::*;

/// An operation and the interval in which it may have taken effect.
pub(crate) struct OperationInterval<'a, M: Model> {
    request: &'a M::Operation,
    /// The operation's result, if known.
    reply: Option<&'a M::Result>,
    invoked: u64,
    /// When the operation returned, which is the latest point at which it can have taken effect.
    returned: Option<u64>,
}

impl<M: Model> Clone for OperationInterval<'_, M> {
    fn clone(&self) -> Self {
        Self { ..*self }
    }
}

pub(crate) type StateByKey<M> = BTreeMap<<M as Model>::Key, <M as Model>::State>;

/// Checks linearizability directly from its definition. Returns whether all completed operations, together with some
/// subset of the pending operations, can be put in an order that is consistent with both the model and real time.
pub(crate) fn orderable<M: Model>(
    rest: &mut Vec<OperationInterval<'_, M>>,
    states: &StateByKey<M>,
) -> bool {
    if rest.iter().all(|item| item.returned.is_none()) {
        return true;
    }
    (0..rest.len()).any(|position| {
        let invoked = rest[position].invoked;
        if rest.iter().any(|other| other.returned.is_some_and(|returned| returned < invoked)) {
            return false;
        }
        let item = rest.remove(position);
        let key = M::key(item.request);
        let state = states.get(&key).cloned().unwrap_or_else(|| M::initial(&key));
        let (after, result) = M::apply(&state, item.request);
        let mut states = states.clone();
        states.insert(key, after);
        let fits = item.reply.is_none_or(|reply| *reply == result) && orderable(rest, &states);
        rest.insert(position, item);
        fits
    })
}

pub(crate) fn item<M: Model>(
    operation: &Operation<M::Operation, M::Result>,
) -> Option<OperationInterval<'_, M>> {
    let (request, invoked) = (&operation.request, operation.invoked.order);
    match &operation.outcome {
        Outcome::Refused => None,
        Outcome::Unknown => {
            Some(OperationInterval { request, reply: None, invoked, returned: None })
        }
        Outcome::Ok(reply) => {
            let returned = operation.ended.map(|moment| moment.order);
            Some(OperationInterval { request, reply: Some(reply), invoked, returned })
        }
    }
}

pub(crate) fn linearizable<M: Model>(history: &History<M::Operation, M::Result>) -> bool {
    let mut items = history.operations().iter().filter_map(item::<M>).collect();
    orderable(&mut items, &BTreeMap::new())
}

/// Returns whether the operations at the indexes in `window` are enough to prove a violation. That is the case if they
/// cannot be linearized even when the constraints on all other operations are relaxed, as described for
/// `Counterexample::window`.
pub(crate) fn contradictory<M: Model>(
    history: &History<M::Operation, M::Result>,
    key: &M::Key,
    window: &[usize],
    end: u64,
) -> bool {
    let operations = history.operations();
    let Some(&first) = window.first() else { return false };
    let begins = operations[first].invoked.order;
    let mut past = Vec::new();
    let mut items = Vec::new();
    for (position, operation) in operations.iter().enumerate() {
        let Some(mut item) = item::<M>(operation) else { continue };
        if M::key(&operation.request) != *key || item.invoked > end {
            continue;
        }
        if item.returned.is_some_and(|returned| returned < begins) {
            past.push(&operation.request);
            continue;
        }
        if !window.contains(&position) {
            (item.reply, item.returned) = (None, None);
        } else if item.returned.is_some_and(|returned| returned > end) {
            item.returned = None;
        }
        items.push(item);
    }
    let early = items.iter().take_while(|item| item.invoked < begins).count();
    let mut starts = vec![(M::initial(key), vec![false; early])];
    let mut next = 0;
    while let Some((state, spent)) = starts.get(next).cloned() {
        assert!(starts.len() < 10_000, "the model has too many states");
        let free = past.iter().map(|&request| (request, None));
        let once = (0..early).filter(|&n| !spent[n]).map(|n| (items[n].request, Some(n)));
        for (request, spends) in free.chain(once) {
            let mut start = (M::apply(&state, request).0, spent.clone());
            if let Some(n) = spends {
                start.1[n] = true;
            }
            if !starts.contains(&start) {
                starts.push(start);
            }
        }
        next += 1;
    }
    starts.into_iter().all(|(state, spent)| {
        let left = items.iter().enumerate().filter(|(n, _)| !spent.get(*n).is_some_and(|&s| s));
        let mut left = left.map(|(_, item)| item.clone()).collect();
        !orderable(&mut left, &[(key.clone(), state)].into())
    })
}

pub(crate) fn window<O: Debug, R: Debug>(
    history: &History<O, R>,
    found: &Counterexample,
) -> Vec<usize> {
    let place = |moment| history.operations().iter().position(|op| op.invoked == moment);
    found
        .window
        .iter()
        .map(|entry| place(entry.invoked).expect("the entry comes from the history"))
        .collect()
}
