//! The coordinator, which divides queries into tasks. A task may be executed more than once, so the coordinator also
//! selects which attempt's output to use.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::turns::in_turn;

use super::flaw::Flaw;
use super::rules::turn;
use super::{
    Config, Cx, EXCHANGE, ExecutionId, Message, QueryResult, RetryPolicy, RowRange, SumQuery,
    TaskAttempt, Timer,
};

/// The node that divides queries into tasks.
#[derive(Clone, Debug)]
pub struct Coordinator {
    pub(super) config: Config,
    /// The number of the most recent query execution.
    latest: u64,
    /// The latest query of each client.
    pub(super) queries: SortedMap<ClientId, QueryState>,
}

/// The coordinator's progress in executing a client's latest query.
#[derive(Clone, Debug)]
pub(super) struct QueryState {
    pub(super) id: RequestId,
    rows: u32,
    run: ExecutionId,
    pub(super) tasks: Vec<TaskState>,
    /// The number of tasks for which no output has been selected yet.
    pub(super) open: usize,
    pub(super) total: Option<QueryResult>,
}

#[derive(Clone, Copy, Default, Debug)]
pub(super) struct TaskState {
    /// The number of times that the task has been assigned to a worker.
    attempts: u32,
    /// The number of the attempt whose output is used in the query result, or `None` if no attempt has finished yet.
    selected: Option<u32>,
}

impl Coordinator {
    pub(super) const fn new(config: Config) -> Self {
        Self { config, latest: 0, queries: SortedMap::new() }
    }

    pub(super) fn on_start(&mut self, cx: &mut Cx) {
        if cx.now().as_nanos() > 0 {
            cx.reached("coordinator_restarted");
        }
        self.latest = self.first_number(cx.now());
    }

    pub(super) fn on_request(&mut self, cx: &mut Cx, id: RequestId, SumQuery(rows): SumQuery) {
        if let Some(query) =
            self.queries.get(&id.client).filter(|query| query.id.number >= id.number)
        {
            // This is a retry or a delayed duplicate, so do not start a new query. If it is for the client's latest
            // query and the result is known, send the result again.
            if let Some(total) = query.total.filter(|_| query.id == id) {
                cx.reply(id, total);
            }
            return;
        }
        let run = ExecutionId { client: id.client, number: 0 };
        let query = QueryState { id, rows, run, tasks: Vec::new(), open: 0, total: None };
        self.queries.insert(id.client, query);
        self.execute(cx, id.client);
    }

    /// Executes the client's query from the beginning, under a new execution ID.
    fn execute(&mut self, cx: &mut Cx, client: ClientId) {
        let Some(query) = self.queries.get_mut(&client) else { return };
        self.latest += 1;
        query.run.number = self.latest;
        query.open = self.config.tasks() as usize;
        query.tasks = vec![TaskState::default(); query.open];
        for task in 0..self.config.tasks() {
            query.attempt(cx, &self.config, task, self.config.flaw);
        }
    }

    /// Returns the query whose current execution has the ID `run`. Returns `None` if that query has finished or has
    /// been restarted with a new ID.
    fn open(&mut self, run: ExecutionId) -> Option<&mut QueryState> {
        self.queries.get_mut(&run.client).filter(|query| query.run == run && query.total.is_none())
    }

    pub(super) fn on_message(&mut self, cx: &mut Cx, message: Message) {
        match message {
            Message::Finished(TaskAttempt { run, task, number }) => {
                let Some(query) = self.open(run) else { return };
                let selected = &mut query.tasks[task as usize].selected;
                if let Some(first) = *selected {
                    if first != number {
                        cx.reached("executed_twice");
                    }
                    return;
                }
                *selected = Some(number);
                query.open -= 1;
                cx.cancel_timer(Timer::Task(run, task));
                if query.open == 0 {
                    self.collect(cx, run);
                }
            }
            Message::Collected(run, sum) => {
                let Some(query) = self.open(run) else { return };
                let total = QueryResult(sum);
                query.total = Some(total);
                cx.reply(query.id, total);
                cx.cancel_timer(Timer::Collect(run));
                cx.send(EXCHANGE, Message::Forget(run));
            }
            _ => {}
        }
    }

    /// Handles a task timeout.
    pub(super) fn on_task_timer(&mut self, cx: &mut Cx, run: ExecutionId, task: u32) {
        let Some(query) = self.open(run) else { return };
        if query.tasks[task as usize].selected.is_some() {
            return;
        }
        cx.reached("retried");
        let has_others = query.open < query.tasks.len();
        self.retry(cx, run, task, has_others);
    }

    /// Reruns the task or its whole query, depending on the retry policy.
    pub(super) fn execute_again(&mut self, cx: &mut Cx, run: ExecutionId, task: u32) {
        let (config, flaw) = (self.config, self.config.flaw);
        match config.retry {
            RetryPolicy::Task => {
                let Some(query) = self.open(run) else { return };
                query.attempt(cx, &config, task, flaw);
            }
            RetryPolicy::Query => self.execute(cx, run.client),
        }
    }

    /// Asks the exchange node, which stores the tasks' outputs, to add up the selected outputs. Also sets a timer to
    /// retry the request.
    pub(super) fn collect(&mut self, cx: &mut Cx, run: ExecutionId) {
        let timeout = self.config.timeout;
        let Some(query) = self.open(run) else { return };
        let selected = (0..).zip(&query.tasks).filter_map(|(task, state)| {
            state.selected.map(|number| TaskAttempt { run, task, number })
        });
        cx.send(EXCHANGE, Message::Collect(run, selected.collect()));
        cx.set_timer(Timer::Collect(run), timeout);
    }
}

impl QueryState {
    /// Starts a new attempt at `task` by sending it to the next worker in round-robin order, and sets a timeout.
    fn attempt(&mut self, cx: &mut Cx, config: &Config, task: u32, flaw: Option<Flaw>) {
        let state = &mut self.tasks[task as usize];
        let before = state.attempts;
        state.attempts += 1;
        let attempt = TaskAttempt { run: self.run, task, number: state.attempts };
        if let Some(worker) = in_turn(cx, EXCHANGE, turn(task, before, flaw)) {
            let rows = RowRange::of_task(self.rows, task, config.tasks());
            cx.send(worker, Message::Execute(attempt, rows));
        }
        cx.set_timer(Timer::Task(self.run, task), config.timeout);
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{Node, TestNode, attempt, node, run};
    use super::*;
    use sim_protocol_parts::testing::request;

    fn send_query(node: &mut TestNode<Node>, number: u32) -> Vec<String> {
        node.call_handler(|node, cx| Protocol::on_request(node, cx, request(number), SumQuery(100)))
    }

    #[test]
    fn a_silent_worker_loses_its_task_and_the_first_output_counts() {
        let mut coordinator = node(0, None);
        let effects = send_query(&mut coordinator, 1);
        let assignments = [
            "-> n2 Execute(c1:1/0.1, 1..=50)",
            "timer Task(c1:1, 0) in 300ms",
            "-> n3 Execute(c1:1/1.1, 51..=100)",
            "timer Task(c1:1, 1) in 300ms",
        ];
        assert_eq!(effects, assignments);
        let again = coordinator.fire_timer(Timer::Task(run(1), 1));
        assert_eq!(again[..2], ["reached retried", "-> n2 Execute(c1:1/1.2, 51..=100)"]);
        coordinator.deliver_message(2, Message::Finished(attempt(1, 2)));
        let late = coordinator.deliver_message(3, Message::Finished(attempt(1, 1)));
        assert_eq!(late, ["reached executed_twice"]);
        let all = coordinator.deliver_message(2, Message::Finished(attempt(0, 1)));
        assert_eq!(all[1], "-> n1 Collect(c1:1, [c1:1/0.1, c1:1/1.2])");
        let answers = coordinator.deliver_message(1, Message::Collected(run(1), 5_050));
        assert_eq!(answers[0], "=> c1#1 5050");
        assert_eq!(send_query(&mut coordinator, 1), ["=> c1#1 5050"], "a repeated request");
    }

    #[test]
    fn a_whole_query_is_executed_again_under_another_name() {
        let mut coordinator = node(0, None);
        coordinator.call_handler(|node, _| {
            let Node::Coordinator(state) = node else { panic!("node 0 is the coordinator") };
            state.config.retry = RetryPolicy::Query;
        });
        send_query(&mut coordinator, 1);
        coordinator.deliver_message(2, Message::Finished(attempt(0, 1)));
        let again = coordinator.fire_timer(Timer::Task(run(1), 1));
        assert_eq!(again[1], "-> n2 Execute(c1:2/0.1, 1..=50)");
        assert!(coordinator.deliver_message(3, Message::Finished(attempt(1, 1))).is_empty());
    }
}
