//! Describes how many faults of each kind a sweep injected.

use sim_core::fault::Family;

use sim_text::words::{grouped, many};

/// Formats one item for each kind of fault that occurred, with the total in front of the first. For example:
/// `3 injected: 2 crashes (1 while handling an event)` and `1 pause`.
pub(super) fn faults(numbers: [u64; Family::ALL.len()], cut_steps: u64) -> Vec<String> {
    let fault = |family: Family| match (family, numbers[family as usize]) {
        (_, 0) => None,
        (Family::Crash, crashes) => {
            let noun = if crashes == 1 { "crash" } else { "crashes" };
            Some(match cut_steps {
                0 => format!("{} {noun}", grouped(crashes)),
                cut => format!(
                    "{} {noun} ({} while handling an event)",
                    grouped(crashes),
                    grouped(cut)
                ),
            })
        }
        (family, count) => Some(many(count, noun(family))),
    };
    let mut faults: Vec<String> = Family::ALL.into_iter().filter_map(fault).collect();
    match faults.first_mut() {
        Some(first) => *first = format!("{} injected: {first}", grouped(numbers.iter().sum())),
        None => faults.push(String::from("none")),
    }
    faults
}

/// Returns the singular noun that reports use for a kind of fault.
pub(super) const fn noun(family: Family) -> &'static str {
    match family {
        Family::Cut => "cut link",
        Family::Clog => "stalled link",
        Family::Link => "slow or lossy link",
        Family::Resume => "resumed node",
        Family::Start => "late start",
        Family::Leave => "departure",
        Family::Jump => "clock jump",
        Family::ClockStops => "stopped clock",
        Family::DiskFails => "disk failure",
        Family::DiskFull => "full disk",
        Family::DiskSlow => "slow disk",
        Family::DiskRots => "corrupted record",
        Family::DiskForgets => "wiped disk",
        Family::Buggify => "forced rare code path",
        Family::Corrupt => "Byzantine node",
        Family::Heal => "network repair",
        Family::Drop => "dropped message",
        Family::Delay => "delayed message",
        Family::Copy => "duplicated message",
        other => other.name(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mid_step_crashes_are_not_counted_twice() {
        let mut numbers = [0; Family::ALL.len()];
        assert_eq!(faults(numbers, 0), ["none"]);
        numbers[Family::Crash as usize] = 10_000;
        numbers[Family::Jump as usize] = 1;
        assert_eq!(faults(numbers, 0), ["10,001 injected: 10,000 crashes", "1 clock jump"]);
        let some =
            ["10,001 injected: 10,000 crashes (997 while handling an event)", "1 clock jump"];
        assert_eq!(faults(numbers, 997), some);
    }
}
