//! Gives clients the tasks of a run's ending.

use super::{ClientLocation, ClientState, QueuedTask, Simulation, key};
use crate::contract::client::{Client, ClientAction, ClientSetup, ErrorReply};
use crate::contract::protocol::Protocol;
use crate::environment::network::EndpointIndex;
use crate::values::id::{ClientId, MachineId, NodeId, RequestId};
use crate::values::outcome::Outcome;
use crate::values::time::Duration;

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Drops the tasks that have not started. The script has been checked already, so its expectations lapse too.
    pub(in crate::run::sim) fn stop_clients(&mut self) {
        self.script_checker.expected.clear();
        for client in &mut self.clients {
            client.expected = None;
            client.queue.clear();
            client.busy = client.busy.and(Some(None));
        }
    }

    /// Records that a client is completing its operation.
    #[inline(never)]
    pub(super) fn record_activity(&mut self, client: ClientId, outcome: &Outcome<C::Reply>) {
        let (state, ending) = (&mut self.clients[client.index()], &mut self.state.ending);
        let Some(id) = self.history.open(client).map(|open| open.id) else { return };
        if !matches!(outcome, Outcome::Ok(_)) {
            state.last_failed = id.number;
        }
        match state.cx.error {
            Some(ErrorReply::Unreachable(_)) => {
                ending.activity.last_response[state.last_responder.index()] = None;
            }
            None if matches!(outcome, Outcome::Unknown) => {
                ending.activity.has_lost_reply |= state.last_replied == Some(id);
            }
            _ => {}
        }
        if ending.has_begun {
            ending.activity.completed.extend(self.history.open_index(client));
            self.state.pause_ending();
        }
    }

    /// Records that a reply has reached a client during the ending.
    #[cold]
    pub(super) fn record_reply(&mut self, client: ClientId) {
        if !matches!(self.clients[client.index()].location, ClientLocation::Beside(_)) {
            self.state.ending.activity.last_backlog_reply = Some(self.state.now);
        }
    }

    pub(crate) fn client_count(&self) -> u32 {
        u32::try_from(self.clients.len()).expect("a run has fewer than 2³² clients")
    }

    pub(crate) fn add_probe_client(
        &mut self,
        beside: NodeId,
        timeout: Duration,
        retry: Duration,
    ) -> ClientId {
        self.clients.push(self.new_probe_client(beside, timeout, retry));
        ClientId(self.client_count() - 1)
    }

    fn new_probe_client(
        &self,
        node: NodeId,
        timeout: Duration,
        retry: Duration,
    ) -> ClientState<P, C> {
        let (me, nodes) = (ClientId(self.client_count()), self.state.plan.nodes);
        let tolerated_byzantine = self.cluster.tolerated_byzantine;
        let setup =
            ClientSetup { me, nodes, tolerated_byzantine, beside: Some(node), timeout, retry };
        let location = ClientLocation::Beside(MachineId(node.0));
        ClientState::new(setup, location, EndpointIndex(node.0), key(self.state.keys.clients, me))
    }

    /// Returns the operation that a new client would invoke for `task`.
    pub(crate) fn invocation_of(&self, task: C::Task) -> Option<C::Request> {
        let settings = &self.state.plan.clients;
        let mut client = self.new_probe_client(NodeId(0), settings.timeout, settings.retry);
        client.machine.next(&mut client.cx, task);
        client.cx.acts.iter().find_map(|action| match action {
            ClientAction::Invoke { request, .. } => Some(request.clone()),
            _ => None,
        })
    }

    pub(crate) fn is_busy(&self, client: ClientId) -> bool {
        let state = &self.clients[client.index()];
        state.busy.is_some() || !state.queue.is_empty()
    }

    pub(crate) fn closing_task(&self, client: ClientId) -> Option<C::Task> {
        self.clients.get(client.index())?.machine.closing_task()
    }

    /// Returns the task of an operation that came from the script, unless the script expects an outcome for it.
    pub(crate) fn scripted_task(&self, operation: usize) -> Option<C::Task> {
        let line = &self.script[self.state.requests.operations[operation].line? as usize];
        line.expect.is_none().then(|| line.task.clone())
    }

    pub(crate) fn next_task_id(&self, client: ClientId) -> RequestId {
        RequestId { client, number: self.clients[client.index()].tasks + 1 }
    }

    pub(crate) fn give_task(&mut self, client: ClientId, task: C::Task) {
        let state = &mut self.clients[client.index()];
        state.tasks += 1;
        state.queue.push_back(QueuedTask {
            task,
            line: None,
            expected: None,
            generated: None,
            at: None,
        });
    }
}
