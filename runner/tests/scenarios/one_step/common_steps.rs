//! The steps that do not depend on a protocol's settings. The sabotage test of `sim-workloads` takes them too.

use sim_core::Duration;
use sim_core::internal::engine::ProtocolMetadata;
use sim_core::subject::FaultClass;

pub(super) fn scaled(time: Duration, percent: u64) -> Duration {
    Duration::from_nanos(time.as_nanos() / 100 * percent)
}

/// Returns the overrides that apply a step. A number of nodes is only a minimum, unless the swarm is limited to it.
pub(super) fn overrides(step: &str) -> Vec<String> {
    let size = step.strip_prefix("nodes=").and_then(|size| size.parse::<u32>().ok());
    let limit = size.map(|size| format!("swarm.node_count=[{size}]"));
    [step.to_owned()].into_iter().chain(limit).collect()
}

/// Returns the steps that apply to any protocol, without the faults that this one does not claim to tolerate.
pub(super) fn of(metadata: &ProtocolMetadata) -> Vec<String> {
    let model = &metadata.fault_model;
    // These are milliseconds under the default fault model.
    let time = |percent| scaled(model.latency, percent);
    let mut steps = vec![
        format!("network.latency={}", time(1)),
        format!("network.latency={}..{}", time(20), time(40)),
        format!("network.latency={}..{}", time(200), time(400)),
        format!("run.chaos={}", time(2_000)),
        format!("run.chaos={}", time(20_000)),
        format!("run.calm={}", scaled(model.recovery_or_default(), 800)),
    ];
    steps.extend([1, 2, 4, 9].map(|size| format!("nodes={size}")));
    let fixed = [
        "network.loss=0%",
        "network.duplicate=0%",
        "network.reorder=0%",
        "network.ordered=true",
        "disk.fsync=0s",
        "disk.fsync=15ms",
        "disk.fsync=300ms",
        "disk.lose_unsynced=100%",
        "disk.torn_write=0%",
        "clock.skew=0s",
        "clock.drift=0ppm",
        "expect.always=all",
    ];
    steps.extend(fixed.map(String::from));
    let faults = [
        (FaultClass::MessageLoss, "network.loss=1%"),
        (FaultClass::Duplication, "network.duplicate=10%"),
        (FaultClass::Reordering, "network.reorder=30%"),
        (FaultClass::Restarts, "disk.torn_write=100%"),
    ];
    steps.extend(faults.iter().filter(|it| model.tolerates(it.0)).map(|it| it.1.to_owned()));
    if metadata.operations.is_empty() {
        return steps;
    }
    let rate = if model.latency > Duration::from_secs(1) { "20/h" } else { "20/s" };
    steps.extend(["count=1", "count=12", "keys=1", "keys=100"].map(|it| format!("clients.{it}")));
    steps.extend([
        format!("clients.rate={rate}"),
        format!("clients.think={}", time(10)),
        format!("clients.think={}", time(500)),
        format!("clients.timeout={}", scaled(model.timeout_or_default(), 400)),
        format!("clients.retry={}", time(600)),
        format!("clients.from={}", time(2_000)),
        format!("clients.until={}", time(28_000)),
    ]);
    if !model.unguaranteed.contains(&"reply") {
        steps.push(format!("expect.eventually.reply={}", scaled(model.recovery_or_default(), 500)));
    }
    steps
}
