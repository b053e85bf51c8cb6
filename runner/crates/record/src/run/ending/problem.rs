//! Describes what an ending found, and turns it into the results of `still_works` and `durable`.

use sim_core::check::builtin;
use sim_core::client::ErrorReply;
use sim_core::engine::Continuation;
use sim_core::fault::Fault;
use sim_core::history::{Outcome, Value};
use sim_core::report::{Evidence, FailureKind, PropertyResult, ReasonKind};
use sim_core::subject::DataEffect;
use sim_core::{Duration, NodeId, RequestId, Time};
use sim_text::durations::length;
use sim_text::names::NodeNames;
use sim_text::paths::visible;
use sim_text::words::{clipped, listed, many};

use super::prober::{Miss, Route};
use super::survey::Survey;
use super::{Ending, EndingRemark, EndingRule, control};
use crate::run::report::RunReport;
use crate::run::scenario::runnable::RunnableScenario;

/// The number of characters of a request or a reply that a message quotes.
const QUOTED: usize = 120;
/// The number of nodes that a message names.
const NAMED: usize = 7;

/// The first thing that did not work in one attempt.
#[derive(Clone)]
pub(super) enum Problem {
    Symptom(Symptom),
    Loss(Evidence),
}

/// A way in which a system does not work.
#[derive(Clone)]
pub(super) enum Symptom {
    NoNodeIsUp,
    NotReady {
        node: NodeId,
        state: String,
    },
    Request {
        id: Option<RequestId>,
        description: String,
    },
    SilentNodes {
        nodes: Vec<NodeId>,
        talk_to_peers: bool,
    },
    /// The system serves its workload without faults, but only a light load after them.
    Metastable,
}

impl From<Symptom> for Problem {
    fn from(symptom: Symptom) -> Self {
        Self::Symptom(symptom)
    }
}

/// A symptom that no fault explains.
pub(super) struct Stuck {
    pub(super) symptom: Symptom,
    /// The nodes that were up and connected, if there was an outage.
    pub(super) among: Option<Vec<NodeId>>,
    /// Whether these nodes are known to be enough.
    pub(super) is_declared: bool,
}

/// What an ending found.
#[derive(Default)]
pub(crate) struct Findings {
    pub(super) has_continued: bool,
    pub(crate) was_stopped: bool,
    pub(super) stuck: Option<Stuck>,
    pub(super) loss: Option<Evidence>,
    /// Why the system may have hung, although nothing proves that.
    pub(super) doubt: Option<String>,
    /// Whether the workload's requests had stopped succeeding, while those of the ending succeeded.
    pub(super) needs_light_load: bool,
    pub(super) has_unreadable_writes: bool,
    pub(super) has_unread_writes: bool,
    /// Whether a read after a crash missed an acknowledged write.
    pub(super) has_missed_write: bool,
    /// Whether even the last attempt failed.
    pub(super) never_worked: bool,
    remarks: Vec<EndingRemark>,
    has_writes: bool,
    has_requests: bool,
    /// If the workload was silent, the faults that a control run keeps.
    lasting_faults: Option<Vec<Fault>>,
}

impl Findings {
    pub(super) fn new(run: &dyn Continuation, survey: &Survey) -> Self {
        Self {
            has_writes: survey.has_writes,
            has_requests: !survey.kinds.is_empty(),
            lasting_faults: survey.was_silent.then(|| control::lasting_faults(run)).flatten(),
            ..Self::default()
        }
    }

    /// Adds a remark, unless it has already been made.
    pub(super) fn remark(&mut self, remark: EndingRemark) {
        if !self.remarks.contains(&remark) {
            self.remarks.push(remark);
        }
    }

    /// Adds the findings to a report. This may run the seed again, so it must not be called during a run.
    pub(crate) fn report(
        mut self,
        scenario: &RunnableScenario,
        rule: &EndingRule,
        report: &mut RunReport,
    ) {
        report.ending.began = self.has_continued.then_some(rule.end);
        if self.was_stopped {
            report.ending.has_failed = !report.has_passed();
            let last = report.results.last_mut();
            if let (Some(loss), Some((_, PropertyResult::Violated(anomaly)))) = (self.loss, last) {
                *anomaly = loss;
            }
            return;
        }
        let doubt = self.doubt.take().filter(|_| self.stuck.is_none());
        let doubt = doubt.map(|text| PropertyResult::not_checked(ReasonKind::Undecided, text));
        let has_doubt = doubt.is_some();
        let results = [
            (builtin::DURABLE, self.durable(rule)),
            (builtin::STILL_WORKS, doubt.or_else(|| self.still_works(scenario, rule))),
        ];
        for (property, result) in results {
            let Some(result) = result else { continue };
            report.set(property, result);
        }
        report.ending.has_failed = self.loss.is_some() || self.stuck.is_some() || has_doubt;
        report.ending.remarks = self.remarks;
    }

    fn durable(&self, rule: &EndingRule) -> Option<PropertyResult> {
        let unchecked = PropertyResult::not_checked;
        Some(match self.loss.clone() {
            Some(loss) if rule.lists_durable || rule.is_strict => loss.into(),
            Some(loss) => PropertyResult::not_checked(
                ReasonKind::DataLoss,
                format!(
                    "{loss}; list `durable` under `expect.always` to make this a failure, or `not durable` if it is intended"
                ),
            ),
            None if !rule.lists_durable => return None,
            None if self.has_unreadable_writes => unchecked(
                ReasonKind::Precondition,
                "the workload has no request that reads back its writes; add one to `clients.mix`",
            ),
            None if !self.has_writes => unchecked(
                ReasonKind::NothingToCheck,
                "no write was acknowledged, or the protocol does not say what its requests write",
            ),
            None if self.has_unread_writes => {
                unchecked(ReasonKind::EndedEarly, "the final reads failed")
            }
            None if self.has_missed_write => unchecked(
                ReasonKind::NothingToCheck,
                "a read after a crash missed a write, which only another node may have kept",
            ),
            None => PropertyResult::Held,
        })
    }

    fn still_works(
        &mut self,
        scenario: &RunnableScenario,
        rule: &EndingRule,
    ) -> Option<PropertyResult> {
        let mut advice = (!rule.lists_still_works && !rule.is_strict).then(|| {
            "list `still_works` under `expect.always` to make this a failure, or raise `run.ending.limit`".to_owned()
        });
        if self.needs_light_load {
            // If the run's own delays can exceed the protocol's timeouts, a control only serves the load by luck.
            match self.lasting_faults.take().filter(|_| rule.delay.is_none()) {
                Some(faults) if control::serves_workload(scenario, rule, &faults) => {
                    self.stuck = Some(Stuck {
                        symptom: Symptom::Metastable,
                        among: None,
                        is_declared: true,
                    });
                }
                _ => self.remark(EndingRemark::Overloaded),
            }
        }
        if let Some(Stuck { symptom: Symptom::SilentNodes { nodes, talk_to_peers: true }, .. }) =
            &self.stuck
            && !rule.runs_programs
            && nodes.len() <= control::passive_nodes(scenario, rule)
        {
            self.remark(EndingRemark::PassiveNodes);
            self.stuck = None;
        }
        let Some(stuck) = &self.stuck else {
            return rule.lists_still_works.then(|| match self.loss {
                Some(_) => {
                    PropertyResult::not_checked(ReasonKind::EndedEarly, "the run ended earlier")
                }
                None if self.never_worked => PropertyResult::not_checked(
                    ReasonKind::NothingToCheck,
                    "the system could not be brought into a state in which it has to work",
                ),
                None if self.has_requests || rule.runs_programs => PropertyResult::Held,
                None => PropertyResult::not_checked(
                    ReasonKind::NothingToCheck,
                    "the scenario has no `clients`",
                ),
            });
        };
        if !stuck.is_declared {
            advice = Some("add `ending: { needs: majority }` to `run` if these nodes should be enough, or else `ending: { needs: all }`".into());
        }
        let evidence = stuck.evidence(scenario.names());
        Some(match advice {
            Some(advice) => {
                // Evidence with several lines ends with a quoted log.
                let separator = if evidence.text.contains('\n') { "\n" } else { "; " };
                PropertyResult::not_checked(
                    ReasonKind::Stuck,
                    format!("{evidence}{separator}{advice}"),
                )
            }
            None => evidence.into(),
        })
    }
}

impl Stuck {
    pub(super) fn evidence(&self, names: &NodeNames) -> Evidence {
        let mut request = None;
        let mut text = match &self.symptom {
            Symptom::NoNodeIsUp => "no node is up".to_owned(),
            Symptom::NotReady { node, state } => format!("{} {state}", names.node(*node)),
            Symptom::Request { id, description } => {
                request = *id;
                description.clone()
            }
            Symptom::SilentNodes { nodes, .. } => {
                format!("{} did not respond to any request (`run.ending.ignore` lists nodes that need not)", node_list(nodes, names))
            }
            Symptom::Metastable => "the system did not recover from its faults until the load stopped, although it serves that load without them".to_owned(),
        };
        if let Some(nodes) = &self.among {
            let state = if nodes.len() == 1 { "was up" } else { "were up and connected" };
            text = format!("while {} {state}, {text}", node_list(nodes, names));
        }
        Evidence::new(FailureKind::Stuck, text).with_requests(request)
    }
}

fn node_list(nodes: &[NodeId], names: &NodeNames) -> String {
    let mut words: Vec<String> = nodes.iter().take(NAMED).map(|node| names.node(*node)).collect();
    words.extend((nodes.len() > NAMED).then(|| many((nodes.len() - NAMED) as u64, "other node")));
    listed(&words)
}

impl Ending<'_> {
    fn quote(&self, value: &dyn std::fmt::Debug) -> String {
        clipped(&self.scenario.names().format(format_args!("{value:?}")), QUOTED)
    }

    /// Describes an operation and its outcome.
    fn describe(&self, index: usize) -> String {
        let operation = self.prober.run.operation(index);
        let accesses = self.prober.run.data_accesses(index);
        let outcome = match (&operation.outcome, operation.error) {
            _ if operation.is_success()
                && matches!(&accesses[..], [only] if only.effect == DataEffect::Reads(Some(Value::Nil))) =>
            {
                "found nothing".to_owned()
            }
            (Outcome::Ok(result), _) => format!("returned {}", self.quote(result)),
            (_, Some(ErrorReply::Failed(error) | ErrorReply::Unreachable(error))) => {
                format!("failed with \"{}\"", visible(&clipped(error, QUOTED)))
            }
            _ => "got no result".to_owned(),
        };
        format!("{} `{}` {outcome}", operation.id, self.quote(operation.asked))
    }

    pub(super) fn failed_request(&self, miss: &Miss, route: Route) -> Symptom {
        let id = miss.operation.map(|it| self.prober.run.operation(it).id);
        Symptom::Request { id, description: self.describe_miss(miss, route) }
    }

    pub(super) fn describe_miss(&self, miss: &Miss, route: Route) -> String {
        let request = match route {
            Route::LosingReply => "a request whose first reply was lost",
            Route::WorkloadClient => "a request from the workload's own clients",
            Route::Pinned(node) | Route::PinnedRequest(node) | Route::PinnedSuccess(node) => {
                &format!("a request to {}", self.scenario.names().node(node))
            }
            Route::AnyNode => "a request",
        };
        let last = miss.operation.map(|index| format!(": {}", self.describe(index)));
        format!(
            "{request} failed {} in {} under a light load{}",
            many(miss.attempts as u64, "time"),
            length(Duration::from_millis(miss.duration.as_millis())),
            last.unwrap_or_default()
        )
    }

    pub(super) fn lost_write(&self, write: usize, read: usize, is_sum: bool) -> Evidence {
        let symptom = if is_sum {
            "no node's sum includes it and all earlier ones"
        } else {
            "it can no longer be read"
        };
        let (run, write) = (&*self.prober.run, self.prober.run.operation(write));
        let text = format!(
            "lost write: {} `{}` was acknowledged at {}, but {symptom}: {}",
            write.id,
            self.quote(write.asked),
            length(write.ended.unwrap_or(write.invoked).time.since(Time::ZERO)),
            self.describe(read)
        );
        Evidence::anomaly(FailureKind::LOST_WRITE, text)
            .with_requests([write.id, run.operation(read).id])
    }
}
