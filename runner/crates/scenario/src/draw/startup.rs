//! Makes room in a swarm of Linux programs for the start-up that a rehearsal has measured.
//!
//! ```text
//! | start-up | warm-up | `run.chaos` | `run.calm` |
//!            ^ serving ^ the first fault may begin
//! ```

use sim_core::{Duration, Time};
use sim_yaml::{Node, Value, scalar};

use crate::draw::CompiledScenario;
use crate::model::ending::ServedBy;
use crate::model::tree::at;

/// What a run without faults has shown about a system.
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MeasuredStartup {
    /// When each node had served each kind of request that it was going to serve.
    pub serving: Time,
    /// The nodes that got requests, for each operation that all of them served.
    pub served_by: ServedBy,
}

impl MeasuredStartup {
    /// The time from `serving` to the first fault. It allows for a slower seed, and gives the first fault something to lose.
    pub const WARM_UP: Duration = Duration::from_secs(1);

    /// Creates a measurement.
    #[must_use]
    pub const fn new(serving: Time, served_by: ServedBy) -> Self {
        Self { serving, served_by }
    }

    /// The time is rounded up, so that most edits of a program leave the faults of each seed where they were.
    fn first_fault(&self) -> Duration {
        const STEP: u64 = Duration::from_millis(500).as_nanos();
        Duration::from_nanos((self.serving + Self::WARM_UP).as_nanos().next_multiple_of(STEP))
    }
}

/// The defaults that depend on a start-up that has yet to be measured. Written values stay as they are.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PendingStartup {
    /// The limit of the ending, before the measurement.
    limit: Duration,
    has_default_startup: bool,
    has_default_limit: bool,
    has_default_until: bool,
    has_default_served_by: bool,
}

impl PendingStartup {
    /// Returns `None` if the swarm draws no faults that would have to wait.
    pub(crate) fn of(written: &Node, limit: Duration) -> Option<Self> {
        let lacks = |path: &[&str]| at(written, path).is_none();
        let has_faults = at(written, &["swarm", "faults"]).is_none_or(|it| it.value != Value::Null);
        has_faults.then(|| Self {
            limit,
            has_default_startup: lacks(&["swarm", "startup"])
                && lacks(&["run", "ending", "startup"]),
            has_default_limit: lacks(&["run", "ending", "limit"]),
            has_default_until: lacks(&["clients", "until"]),
            has_default_served_by: lacks(&["run", "ending", "served_by"]),
        })
    }
}

impl CompiledScenario {
    /// If the scenario should be [given a measurement](Self::allow_for_startup) before its seeds are drawn, returns how
    /// long the other nodes may take to follow the first one that serves a request.
    #[must_use]
    pub fn startup_patience(&self) -> Option<Duration> {
        self.pending_startup.map(|pending| pending.limit)
    }

    /// Moves the chaos phase, and all that follows it, behind the start-up.
    ///
    /// # Panics
    /// Unless the scenario [needs that](Self::startup_patience).
    pub fn allow_for_startup(&mut self, measured: MeasuredStartup) {
        let pending = self.pending_startup.take().expect("the start-up is measured once");
        let (Some(swarm), Some(tactics), Some(preset)) =
            (&mut self.settings.swarm, &mut self.generators.tactics, &mut self.preset)
        else {
            unreachable!("only `swarm: all` measures its start-up");
        };
        let (plan, delay) = (&mut self.settings.plan, measured.first_fault());
        for time in [&mut swarm.chaos, &mut plan.chaos, &mut plan.end] {
            *time = time.saturating_add(delay);
        }
        if pending.has_default_until {
            plan.clients.until = plan.clients.until.saturating_add(delay);
            let until = scalar(plan.clients.until.since(Time::ZERO).to_string());
            let clients = preset.tree.get_mut("clients").expect("the scenario has clients");
            clients.set("until", Some(until));
        }
        self.generators.actions.startup = delay;
        tactics.begin_faults_at(delay);

        // A restart may take as long as the first start did.
        let usual = self.startup.unwrap_or_default();
        let is_slower = pending.has_default_startup && delay > usual;
        if is_slower {
            tactics.allow_for_restarts_of(delay);
            self.startup = Some(delay);
        }
        let Some(ending) = &mut self.rules.ending else { return };
        if pending.has_default_served_by {
            ending.served_by = Some(measured.served_by);
        }
        if is_slower && pending.has_default_limit {
            ending.limit = ending.limit.saturating_add(delay - usual);
        }
    }
}
