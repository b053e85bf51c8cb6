//! Chooses the moments of a row: the numbers of the effects after which its seeds begin the fault.

use sim_core::internal::timing::EffectClass;

use super::single_fault::SingleFault;
use super::template::SEEDS;

/// The moment at which a request has had no effect yet.
const IDLE: u32 = 0;

/// How many moments a kill of a Linux program gets. Each costs seconds.
const KILLS_OF_PROGRAMS: usize = 8;

/// How many moments a kill during a restart gets.
const KILLS_IN_RESTART: usize = 4;

/// Returns the moments for a node that has these `effects` during one request, with the most promising one first. For a kill
/// during a restart, the effects are those of the restart.
pub(super) fn choose(fault: SingleFault, effects: &[EffectClass], is_linux: bool) -> Vec<u32> {
    let numbered = (1..).zip(effects);
    let (writes, others): (Vec<_>, Vec<_>) = numbered.partition(|it| *it.1 == EffectClass::Write);
    let [writes, others] = [writes, others].map(|it| Vec::from_iter(it.iter().map(|it| it.0)));
    // Writes come first, but a request with many of them still gets moments between its messages.
    let writes_first = |most: usize| {
        let mut moments = spread(&writes, most - others.len().min(most / 3));
        moments.extend(spread(&others, most - moments.len()));
        moments
    };
    let mut moments = match fault {
        _ if effects.is_empty() => Vec::new(),
        // Before its first effect, a start has left nothing behind.
        SingleFault::KillInRestart => return writes_first(KILLS_IN_RESTART),
        // The first write of the request then fails too. The second moment is for a disk that still accepts small appends.
        SingleFault::FullDisk if writes.is_empty() => Vec::new(),
        SingleFault::FullDisk => return vec![IDLE, 1],
        SingleFault::PowerCut if is_linux && !writes.is_empty() => vec![writes[0]],
        // The signal takes time to arrive, and the work may be over by then.
        SingleFault::Restart => vec![1],
        SingleFault::Kill | SingleFault::KilledTest if is_linux => {
            writes_first(KILLS_OF_PROGRAMS - 1)
        }
        _ if is_linux || fault.is_long() => spread(&Vec::from_iter((1..).take(effects.len())), 1),
        _ => writes_first(SEEDS as usize - 1),
    };
    // A long row is about the length of its fault, and a shorter one has tried its moments.
    if moments.is_empty() || !fault.is_long() {
        moments.push(IDLE);
    }
    moments
}

/// Divides `numbers` into at most `count` equal parts, and returns the middle of each.
fn spread(numbers: &[u32], count: usize) -> Vec<u32> {
    let count = count.min(numbers.len());
    (0..count).map(|part| numbers[((2 * part + 1) * numbers.len() - 1) / (2 * count)]).collect()
}

#[cfg(test)]
mod tests {
    use sim_core::internal::timing::EffectClass::{Message, Sync, Write};

    use super::*;

    const SAVE: [EffectClass; 5] = [Message, Write, Write, Sync, Message];

    #[test]
    fn a_kill_of_a_program_follows_each_write_first() {
        assert_eq!(choose(SingleFault::Kill, &SAVE, true), [2, 3, 1, 4, 5, IDLE]);
    }

    #[test]
    fn a_long_request_has_eight_moments_from_its_beginning_to_its_end() {
        let effects = [vec![Message; 20], vec![Write; 50], vec![Message; 20]].concat();
        assert_eq!(choose(SingleFault::Kill, &effects, true), [25, 35, 45, 55, 65, 10, 80, IDLE]);
        assert_eq!(choose(SingleFault::Pause, &effects, false).len(), SEEDS as usize);
    }

    #[test]
    fn other_faults_of_a_program_get_a_busy_moment_and_an_idle_one() {
        let moments = |fault| choose(fault, &SAVE, true);
        assert_eq!(moments(SingleFault::PowerCut), [2, IDLE]);
        assert_eq!(moments(SingleFault::Pause), [3, IDLE]);
        assert_eq!(moments(SingleFault::Restart), [1, IDLE]);
    }

    #[test]
    fn a_restart_is_killed_at_up_to_four_moments_with_writes_first() {
        assert_eq!(choose(SingleFault::KillInRestart, &SAVE, true), [2, 3, 1, 5]);
        assert_eq!(choose(SingleFault::KillInRestart, &[Write], true), [1]);
    }

    #[test]
    fn a_node_without_work_is_only_idle() {
        for fault in SingleFault::ALL {
            assert_eq!(choose(fault, &[], true), [IDLE]);
        }
    }
}
