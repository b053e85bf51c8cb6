//! Describes how many faults of each kind a sweep injected.

use sim_core::internal::fault::FaultCategory;

use sim_text::words::{grouped, many};

/// Returns one string for each kind of fault that occurred. The first string is prefixed with the total number of
/// faults. For example: `3 injected: 2 crashes (1 while handling an event)` and `1 pause`.
pub(super) fn faults(numbers: [u64; FaultCategory::ALL.len()], cut_steps: u64) -> Vec<String> {
    // A kill can interrupt a step too, and the counters do not say which fault did.
    let has_kills = numbers[FaultCategory::Kill as usize] > 0;
    let fault = |category: FaultCategory| match (category, numbers[category as usize]) {
        (_, 0) => None,
        (FaultCategory::Crash, crashes) => {
            let noun = if crashes == 1 { "crash" } else { "crashes" };
            Some(match if has_kills { 0 } else { cut_steps } {
                0 => format!("{} {noun}", grouped(crashes)),
                cut => format!(
                    "{} {noun} ({} while handling an event)",
                    grouped(crashes),
                    grouped(cut)
                ),
            })
        }
        (category, count) => Some(many(count, noun(category))),
    };
    let mut faults: Vec<String> = FaultCategory::ALL.into_iter().filter_map(fault).collect();
    if has_kills && cut_steps > 0 {
        faults.push(format!(
            "{} of the crashes and kills while handling an event",
            grouped(cut_steps)
        ));
    }
    match faults.first_mut() {
        Some(first) => *first = format!("{} injected: {first}", grouped(numbers.iter().sum())),
        None => faults.push(String::from("none")),
    }
    faults
}

/// Returns the singular noun that reports use for a kind of fault.
pub(super) const fn noun(category: FaultCategory) -> &'static str {
    match category {
        FaultCategory::Cut => "cut link",
        FaultCategory::Clog => "stalled link",
        FaultCategory::Link => "slow or lossy link",
        FaultCategory::Resume => "resumed node",
        FaultCategory::Start => "late start",
        FaultCategory::Leave => "departure",
        FaultCategory::ClockJump => "clock jump",
        FaultCategory::ClockStops => "stopped clock",
        FaultCategory::DiskFails => "disk failure",
        FaultCategory::DiskFull => "full disk",
        FaultCategory::DiskSlow => "slow disk",
        FaultCategory::DiskCorruption => "corrupted record",
        FaultCategory::DiskWipe => "wiped disk",
        FaultCategory::Buggify => "forced rare code path",
        FaultCategory::Byzantine => "Byzantine node",
        FaultCategory::Heal => "network repair",
        FaultCategory::Drop => "dropped message",
        FaultCategory::Delay => "delayed message",
        FaultCategory::Copy => "duplicated message",
        FaultCategory::DiskStalls => "stalled disk",
        FaultCategory::BreakConnections => "connection break",
        other => other.name(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mid_step_crashes_are_not_counted_twice() {
        let mut numbers = [0; FaultCategory::ALL.len()];
        assert_eq!(faults(numbers, 0), ["none"]);
        numbers[FaultCategory::Crash as usize] = 10_000;
        numbers[FaultCategory::ClockJump as usize] = 1;
        assert_eq!(faults(numbers, 0), ["10,001 injected: 10,000 crashes", "1 clock jump"]);
        let some =
            ["10,001 injected: 10,000 crashes (997 while handling an event)", "1 clock jump"];
        assert_eq!(faults(numbers, 997), some);
        numbers[FaultCategory::Kill as usize] = 2;
        assert_eq!(
            faults(numbers, 997),
            [
                "10,003 injected: 10,000 crashes",
                "1 clock jump",
                "2 kills",
                "997 of the crashes and kills while handling an event"
            ]
        );
    }
}
