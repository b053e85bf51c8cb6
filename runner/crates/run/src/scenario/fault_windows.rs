//! Finds out which of the faults that a scenario lists were met by a request.

use sim_core::Time;
use sim_core::internal::fault::Fault;

use crate::measures::faults::{is_disruptive, is_ended_by};
use crate::scenario::RunnableScenario;

/// The period in which a request can meet a written fault.
#[derive(Clone, Debug)]
pub struct FaultWindow {
    from: Time,
    until: Time,
    /// How reports refer to the fault.
    pub name: String,
}

/// Returns the windows of a scenario's written faults, in the order in which they end.
pub(crate) fn of(scenario: &RunnableScenario) -> Vec<FaultWindow> {
    if scenario.clients() == 0 {
        return Vec::new();
    }
    let (settings, plan) = (scenario.settings(), &scenario.settings().plan);
    let (faults, repairs): (Vec<&Fault>, Vec<&Fault>) =
        plan.faults.iter().partition(|fault| is_disruptive(fault.kind.category()));
    let timed = faults.iter().map(|fault| {
        let later = &repairs[repairs.partition_point(|repair| repair.at < fault.at)..];
        let repaired = || Some(later.iter().find(|it| is_ended_by(&fault.kind, &it.kind))?.at);
        FaultWindow {
            from: fault.at,
            until: fault.until.or_else(repaired).unwrap_or(Time::MAX),
            name: format!("the `{}` at {}", fault.kind.name(), fault.at.since(Time::ZERO)),
        }
    });
    // The engine does not record when a trigger fired, so this is the whole period in which its fault can be active.
    let triggered =
        plan.triggers.iter().zip(&settings.triggers).map(|(trigger, (line, _))| FaultWindow {
            from: trigger.from,
            until: if trigger.lasting.is_some() { trigger.until } else { Time::MAX },
            name: format!("the fault on line {line}"),
        });
    let mut windows: Vec<_> = timed.chain(triggered).collect();
    // A script usually waits for a fault to end, and then looks at what it did.
    if scenario.scripted_clients().start == 0 {
        windows.iter_mut().for_each(|window| window.until = Time::MAX);
    }
    windows.sort_by_key(|window| window.until);
    windows
}

/// Finds out for each window whether a request of one run was in progress during it.
pub(crate) struct WindowMeter<'a> {
    windows: &'a [FaultWindow],
    met: Vec<bool>,
    busy_until: Option<Time>,
}

impl<'a> WindowMeter<'a> {
    pub(crate) fn new(windows: &'a [FaultWindow]) -> Self {
        Self { windows, met: Vec::with_capacity(windows.len()), busy_until: None }
    }

    /// Adds a request. Requests must be added in the order in which they were sent, so that the first one after a window
    /// settles it.
    #[inline]
    pub(crate) fn add(&mut self, sent: Time, ended: Time) {
        while let Some(window) = self.windows.get(self.met.len()).filter(|it| it.until < sent) {
            self.met.push(self.busy_until >= Some(window.from));
        }
        self.busy_until = self.busy_until.max(Some(ended));
    }

    pub(crate) fn finish(mut self) -> Vec<bool> {
        let open = &self.windows[self.met.len()..];
        self.met.extend(open.iter().map(|window| self.busy_until >= Some(window.from)));
        self.met
    }
}
