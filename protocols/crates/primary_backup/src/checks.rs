//! The invariants and liveness property of primary-backup replication. Linearizability is checked separately, using the
//! history of client operations.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replica::LogSummary;

use super::wire::{Record, View};
use super::{PrimaryBackupNode, Server};

const fn server<'a, M: StateMachine>(
    step: &Step<'a, PrimaryBackupNode<M>>,
) -> Option<&'a Server<M>> {
    match step.state {
        Some(PrimaryBackupNode::Server(server)) => Some(server),
        _ => None,
    }
}

/// `one_primary_per_view`: no two servers are primary of the same view.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct OnePrimaryPerView {
    primaries: SortedMap<u64, NodeId>,
}

impl<M: StateMachine> Invariant<PrimaryBackupNode<M>> for OnePrimaryPerView {
    fn observe(&mut self, step: &Step<'_, PrimaryBackupNode<M>>) -> Result<(), String> {
        let Some(server) = server(step).filter(|server| server.is_primary()) else { return Ok(()) };
        let number = server.view().number;
        let first = *self.primaries.entry(number).or_insert(step.node);
        if first == step.node {
            return Ok(());
        }
        Err(format!("{first} and {} both acted as the primary in view {number}", step.node))
    }
}

/// `acknowledged_writes_durable`: each new primary has applied every request that was acknowledged to a
/// client.
///
/// This is checked whenever a server becomes primary or restarts as primary.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoLostWrites {
    /// Maps each client to two request numbers. The first identifies its latest request that was written to disk, and
    /// the second its latest request that was both written and acknowledged.
    requests: SortedMap<ClientId, (u32, u32)>,
    /// The view number and restart count of the last primary that was checked. Used to detect a new or restarted
    /// primary.
    last_checked: (u64, u32),
}

impl<M: StateMachine> Invariant<PrimaryBackupNode<M>> for NoLostWrites {
    fn observe(&mut self, step: &Step<'_, PrimaryBackupNode<M>>) -> Result<(), String> {
        if let Some(server) = server(step).filter(|server| server.is_primary())
            && (server.view().number, step.incarnation) > self.last_checked
        {
            self.last_checked = (server.view().number, step.incarnation);
            let answered = self.requests.iter().map(|(&client, &(_, number))| (client, number));
            let mut ids = answered.map(|(client, number)| RequestId { client, number });
            let is_lost = |id: &RequestId| id.number > 0 && !server.state().sessions().is_past(*id);
            if let Some(id) = ids.find(is_lost) {
                let (node, view) = (step.node, server.view().number);
                return Err(format!(
                    "{node} became the primary in view {view} without request {id}, which \
                     had already been acknowledged"
                ));
            }
        }
        for effect in step.effects {
            match effect {
                Effect::Write { record: Record::Operation(operation) } => {
                    let written = &mut self.requests.entry(operation.id.client).or_default().0;
                    *written = operation.id.number.max(*written);
                }
                Effect::Reply { request: RequestId { client, number }, .. } => {
                    if let Some((written, answered)) = self.requests.get_mut(client)
                        && written == number
                    {
                        *answered = *number;
                    }
                }
                _ => {}
            }
        }
        Ok(())
    }
}

/// `backup_in_sync`: the primary and backup of the latest view are running, have learned of that view, and
/// have the same state.
///
/// The primary must also know that the backup has caught up. Under load, the property holds only briefly, between a
/// reply and the next request.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct BackupConvergence {
    /// The view service's current view.
    view: View,
    /// The view number and state summary of each running server.
    servers: SortedMap<NodeId, (u64, LogSummary)>,
    since: Option<Time>,
}

impl BackupConvergence {
    /// Returns a summary of the state of `server`, or `None` if the server is not running or has not learned of the
    /// current view.
    fn held(&self, server: Option<NodeId>) -> Option<LogSummary> {
        let &(view, held) = self.servers.get(&server?)?;
        (view == self.view.number).then_some(held)
    }

    fn update(&mut self, time: Time) {
        let View { primary, backup, .. } = self.view;
        let same = self.held(primary).is_some_and(|held| self.held(backup) == Some(held));
        self.since = if same { self.since.or(Some(time)) } else { None };
    }
}

impl<M: StateMachine> LivenessChecker<PrimaryBackupNode<M>> for BackupConvergence {
    fn observe(&mut self, step: &Step<'_, PrimaryBackupNode<M>>) {
        let has_changed = match step.state {
            Some(PrimaryBackupNode::ViewService(service)) => {
                std::mem::replace(&mut self.view, service.view()) != service.view()
            }
            Some(PrimaryBackupNode::Server(server)) => {
                let current = (server.view().number, server.held());
                self.servers.insert(step.node, current) != Some(current)
            }
            None => false,
        };
        if has_changed {
            self.update(step.time);
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.servers.remove(&node);
        self.update(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        let View { number, primary, backup } = self.view;
        let (Some(primary), Some(backup)) = (primary, backup) else {
            return format!("view {number} has no backup");
        };
        match (self.held(Some(primary)), self.held(Some(backup))) {
            (None, _) => format!("{primary} has not learned that it is the primary"),
            (_, None) => format!("{backup} has not learned that it is the backup"),
            _ => format!("{primary} and {backup} do not have the same state yet"),
        }
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some(match (self.view.primary, self.view.backup) {
            (None, _) | (_, None) => "no backup",
            (primary, _) if self.held(primary).is_none() => "uninformed primary",
            (_, backup) if self.held(backup).is_none() => "uninformed backup",
            _ => "replicas differ",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::super::Message;
    use super::super::testing::{Node, PUT, node, view};
    use super::*;
    use sim_protocol_parts::kv::Kv;
    use sim_protocol_parts::kv::Output;
    use sim_protocol_parts::testing::{request, step};

    /// Returns a server that has learned of `view`.
    fn server(me: u32, view: View) -> Node {
        let mut server = node(me, None);
        server.deliver_message(0, Message::View(view));
        server
    }

    #[test]
    fn a_view_has_one_primary() {
        let [one, other] = [1, 2].map(|me| server(me, view(1, me, None)));
        let mut check = OnePrimaryPerView::default();
        assert_eq!(check.observe(&step(1, &one, &[])), Ok(()));
        assert_eq!(check.observe(&step(2, &server(2, view(2, 2, None)), &[])), Ok(()));
        let error = check.observe(&step(2, &other, &[])).expect_err("two primaries");
        assert_eq!(error, "n1 and n2 both acted as the primary in view 1");
    }

    #[test]
    fn a_new_primary_has_all_answered_requests() {
        let writes = |number| {
            let operation =
                sim_protocol_parts::state::Operation { id: request(number), command: PUT };
            Effect::Write { record: Record::Operation(operation) }
        };
        let answers = Effect::Reply { request: request(1), reply: Output::Done };
        let mut check = NoLostWrites::default();
        let first = server(1, view(1, 1, None));
        assert_eq!(check.observe(&step(1, &first, &[writes(1), answers, writes(2)])), Ok(()));
        let mut next = server(2, view(2, 2, None));
        let error =
            check.clone().observe(&step(2, &next, &[])).expect_err("the request is missing");
        assert_eq!(
            error,
            "n2 became the primary in view 2 without request c1#1, which had already been \
             acknowledged"
        );
        next.deliver_request(1, PUT);
        assert_eq!(check.observe(&step(2, &next, &[])), Ok(()));
    }

    #[test]
    fn in_step_requires_the_same_view_and_state() {
        let mut service = node(0, None);
        service.boot();
        let [mut primary, mut backup] = [1, 2].map(|me| server(me, view(1, 1, Some(2))));
        let liveness: &mut dyn LivenessChecker<PrimaryBackupNode<Kv>> =
            &mut BackupConvergence::default();
        let mut missing = |service: &Node, primary: &Node, backup: &Node| {
            for (me, node) in (0..).zip([service, primary, backup]) {
                liveness.observe(&step(me, node, &[]));
            }
            liveness.met_since().map_or_else(|| Some(liveness.waiting_for()), |_| None)
        };
        assert_eq!(missing(&service, &primary, &backup), None);
        primary.deliver_request(1, PUT);
        let reason = missing(&service, &primary, &backup);
        assert_eq!(reason.as_deref(), Some("n1 and n2 do not have the same state yet"));
        let PrimaryBackupNode::Server(has) = &*primary else { panic!("node 1 is a server") };
        let state = Box::new(has.state().clone());
        backup.deliver_message(1, Message::State { view: 1, state });
        assert!(missing(&service, &primary, &backup).is_some(), "not acknowledged yet");
        primary.deliver_message(2, Message::Acknowledge { view: 1, length: 1 });
        assert_eq!(missing(&service, &primary, &backup), None);
        primary.deliver_message(0, Message::View(view(2, 1, Some(2))));
        assert!(missing(&service, &primary, &backup).is_some(), "the others know an earlier view");
    }
}
