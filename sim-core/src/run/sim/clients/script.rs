//! Checks the scripted requests that have not completed when a run ends.

use std::collections::BTreeMap;

use super::Simulation;
use crate::check::builtin;
use crate::contract::client::{Client, ScriptPosition};
use crate::contract::protocol::Protocol;
use crate::values::report::{Evidence, FailureKind};

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Reports an unfinished request, unless the script expects it to go unacknowledged. The check is skipped if the run
    /// stopped early at a coverage point, because the requests may not have had time to finish.
    pub(in crate::run::sim) fn check_unfinished_script(&mut self) {
        let (expected, until) = (&self.script_checker.expected, &self.state.plan.until);
        if expected.is_empty()
            || self.state.counters.reached.iter().any(|(point, _)| until.contains(point))
        {
            return;
        }
        // A request in progress comes first, because it holds up those that are queued behind it.
        let (mut unfinished, mut descriptions) = (Vec::new(), BTreeMap::new());
        for client in &self.clients {
            unfinished.extend(client.expected.map(|position| (position, true)));
            if let Some((position, open)) = client.expected.zip(self.history.open(client.me())) {
                descriptions.insert(position, format!("{} {:?}", open.id, open.request));
            }
        }
        let sent: BTreeMap<_, _> = unfinished.iter().copied().collect();
        for queued in self.clients.iter().flat_map(|client| &client.queue) {
            let Some(position) = queued.expected else { continue };
            unfinished.push((position, false));
            descriptions.insert(position, format!("{:?}", queued.task));
        }
        unfinished.extend(expected.keys().map(|position| (*position, sent.contains_key(position))));
        let unmet =
            unfinished.into_iter().find(|(at, sent)| !expected[at].allows_unfinished(*sent));
        let Some((position, _)) = unmet else { return };
        let request = match position {
            ScriptPosition::Line(index) => format!("{:?}", self.script[index].task),
            ScriptPosition::Listed(id) => {
                descriptions.remove(&position).unwrap_or_else(|| id.to_string())
            }
        };
        let expected = &expected[&position];
        let problem =
            if expected.allows_unfinished(true) { "was never sent" } else { "did not complete" };
        let message = format!("{request}: expected {expected}, but it {problem}");
        let kind = FailureKind::Script { expected: expected.to_string(), got: None };
        self.violate(builtin::SCRIPT, None, Evidence::new(kind, message));
    }
}
