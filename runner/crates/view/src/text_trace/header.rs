//! The header of a text trace, which lists the nodes, clients and randomly chosen settings.

use sim_core::chance::Probability;
use sim_core::internal::plan::{Plan, RequestPacing};
use sim_core::internal::trigger::{Trigger, TriggeredAction};
use sim_core::{Duration, MachineId, Time};
use sim_run::trace::descriptions;
use sim_run::trace::named_environment::EnvironmentWithNames;
use sim_run::trace::trace_buffer::TraceBuffer;
use sim_text::words::{many, share};
use sim_text::{durations, suggest};

/// The parts of the header that are known before the run starts.
pub(crate) struct TraceHeader {
    /// The start of the first line: the seed and the nodes.
    title: String,
    /// The planned duration of the run.
    duration: String,
    lines: Vec<String>,
    /// The seed's scheduled faults, in chronological order.
    faults: Vec<(Time, String)>,
}

/// The maximum number of faults to list in the header. The rest still appear in the trace when they start.
const SHOWN: usize = 12;

impl TraceHeader {
    /// Renders the header for a finished run. Faults that were scheduled for after the end of the run are not listed,
    /// but the header says how many there were.
    pub(super) fn render(&self, run: &TraceBuffer, is_violated: bool) -> Vec<String> {
        let ended = run.ending_began.unwrap_or(run.ended);
        let begun = self.faults.iter().take_while(|(at, _)| *at <= ended).count();
        let clients = match run.clients {
            0 => String::new(),
            count => format!("; {}", many(count.into(), "client")),
        };
        let mut lines = vec![format!("{}{clients}; duration {}", self.title, self.duration)];
        lines.extend_from_slice(&self.lines);
        lines.extend(self.faults[..begun.min(SHOWN)].iter().map(|(_, line)| line.clone()));
        let count = |faults: usize, of: &str| {
            (faults > 0).then(|| format!("  {}", many(faults as u64, of)))
        };
        let rest = count(begun.saturating_sub(SHOWN), "more fault");
        lines.extend(rest.map(|rest| format!("{rest} in this run, shown below")));
        let after = if is_violated { "the violation" } else { "the end of the run" };
        let never = count(self.faults.len() - begun, "more fault");
        lines.extend(never.map(|never| format!("{never} planned after {after}")));
        lines.push(String::new());
        lines
    }
}

/// Builds the header of a text trace. The header only describes the environment if some of its settings were chosen at
/// random for this seed.
pub(crate) fn build_header(
    seed: u64,
    environment: &EnvironmentWithNames,
    base: &Plan,
    (constants, operations): (&str, &[&str]),
) -> TraceHeader {
    let plan = &environment.plan;
    let duration = durations::length(plan.end.since(Time::ZERO));
    let nodes = if plan.nodes == 1 { "node" } else { "nodes" };
    let title = format!("seed {seed}: {nodes} {}", environment.node_list());
    let mut opening = TraceHeader { title, duration, lines: Vec::new(), faults: Vec::new() };
    let has_drawn_actions = environment.actions.iter().any(|action| action.origin.is_drawn());
    if differs(plan, base) || has_drawn_actions || !constants.is_empty() {
        let asked = operations.iter().zip(&plan.clients.mix).filter(|(_, weight)| **weight > 0);
        let asked = (plan.clients.mix != base.clients.mix)
            .then(|| suggest::list(asked.map(|(name, _)| *name), "and"));
        opening.lines.extend(describe_random_settings(environment, constants, asked.as_deref()));
        opening.faults = faults(environment);
    }
    opening
}

fn differs(plan: &Plan, base: &Plan) -> bool {
    let clocks = |plan: &Plan| (plan.clocks.skew, plan.clocks.drift_ppm);
    plan.nodes != base.nodes
        || plan.network.link != base.network.link
        || plan.disk != base.disk
        || clocks(plan) != clocks(base)
        || plan.faults != base.faults
        || plan.triggers != base.triggers
        || (plan.core != base.core || plan.safety_only)
        || (plan.clients.keys, plan.clients.pace) != (base.clients.keys, base.clients.pace)
        || plan.clients.mix != base.clients.mix
}

/// Describes the settings that were chosen at random for this seed. If the clients only use a subset of the operations,
/// `asked` lists that subset.
fn describe_random_settings(
    environment: &EnvironmentWithNames,
    constants: &str,
    asked: Option<&str>,
) -> Vec<String> {
    let plan = &environment.plan;
    let mut lines = vec![
        String::new(),
        "randomly chosen for this seed:".into(),
        format!("  nodes   {}", plan.nodes),
        format!("  links   {}", descriptions::link_settings(&plan.network.link)),
        format!("  disks   {}", disks(plan)),
    ];
    lines.extend((!constants.is_empty()).then(|| format!("  config  {constants}")));
    lines.extend(clocks(plan).map(|clocks| format!("  clocks  {clocks}")));
    lines.extend(clients(plan, asked).map(|clients| format!("  clients {clients}")));
    lines.extend(triggers(environment));
    lines.extend(describe_liveness_scope(environment));
    let is_fault_free =
        plan.faults.is_empty() && plan.triggers.is_empty() && environment.actions.is_empty();
    lines.extend(is_fault_free.then(|| "  no faults".into()));
    lines
}

/// Returns the start time and a description of each fault and action that is scheduled for this run.
fn faults(environment: &EnvironmentWithNames) -> Vec<(Time, String)> {
    let faults = environment.plan.faults.iter().map(|fault| {
        let what = descriptions::fault_begins(environment, &fault.kind);
        let until = match fault.until {
            Some(until) => format!(", until {until}"),
            None if fault.kind.has_an_end() => ", permanently".into(),
            None => String::new(),
        };
        (fault.at, format!("{what}{until}"))
    });
    let actions = environment.actions.iter().map(|action| {
        let place = action.machine.map(|machine| format!(" on {}", environment.machine(machine)));
        (action.at, format!("action {}{}", action.name, place.unwrap_or_default()))
    });
    let mut all: Vec<(Time, String)> = faults.chain(actions).collect();
    all.sort_by_key(|(at, _)| *at);
    let column = all.iter().map(|(at, _)| at.to_string().len()).max().unwrap_or(0);
    let line = |(at, what): (Time, String)| {
        let time = at.to_string();
        (at, format!("  {time:>column$}  {what}"))
    };
    all.into_iter().map(line).collect()
}

fn clients(plan: &Plan, asked: Option<&str>) -> Option<String> {
    let RequestPacing::Closed { think } = plan.clients.pace else { return None };
    let keys = plan.clients.keys;
    (plan.clients.count > 0).then(|| {
        let asked = asked.map_or_else(String::new, |asked| format!(", {asked}"));
        format!("think time {}{asked}, {}", durations::delay(think), many(keys.into(), "key"))
    })
}

/// Describes the faults that are triggered when a node takes on a role or reaches a coverage point.
fn triggers(environment: &EnvironmentWithNames) -> impl Iterator<Item = String> + '_ {
    environment.plan.triggers.iter().filter_map(|trigger| {
        let moment = match &trigger.when {
            Trigger::Role(role) => format!("becomes {role}"),
            Trigger::Reached(point) => format!("reaches {point}"),
            _ => return None,
        };
        let action = match &trigger.action {
            TriggeredAction::Fault(kind) => {
                format!(
                    "{} after {}",
                    descriptions::fault_begins(environment, kind),
                    durations::delay(trigger.after)
                )
            }
            _ => "crash it during that step".into(),
        };
        let share = (trigger.chance != Probability::ALWAYS)
            .then(|| format!(", with probability {}", share(trigger.chance)));
        Some(format!("  trap    when a node {moment}: {action}{}", share.unwrap_or_default()))
    })
}

fn describe_liveness_scope(environment: &EnvironmentWithNames) -> Option<String> {
    let plan = &environment.plan;
    if plan.safety_only {
        return Some("  checks  safety only: this run need not make progress".into());
    }
    let machines: Vec<MachineId> = plan.core.iter().map(|node| MachineId(node.0)).collect();
    (!machines.is_empty()).then(|| {
        format!(
            "  checks  {} must make progress without the other nodes",
            environment.machines(&machines)
        )
    })
}

fn disks(plan: &Plan) -> String {
    let disk = &plan.disk;
    let torn =
        (!disk.torn_write.is_never()).then(|| format!(", torn writes {}", share(disk.torn_write)));
    let kept = (disk.lose_unsynced != Probability::ALWAYS)
        .then(|| format!(", unsynced writes lost {}", share(disk.lose_unsynced)));
    let fsync = durations::delay(disk.fsync);
    format!("fsync {fsync}{}{}", kept.unwrap_or_default(), torn.unwrap_or_default())
}

fn clocks(plan: &Plan) -> Option<String> {
    let (_, skew) = plan.clocks.skew;
    let (_, drift) = plan.clocks.drift_ppm;
    let skew = (skew != Duration::ZERO).then(|| format!("skew up to {}", durations::length(skew)));
    let drift = (drift > 0).then(|| format!("drift up to {drift}ppm"));
    let both: Vec<String> = [skew, drift].into_iter().flatten().collect();
    (!both.is_empty()).then(|| both.join(", "))
}
