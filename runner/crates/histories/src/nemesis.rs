//! Follows the events of Jepsen's fault injector, to tell which failed requests a fault may explain.

use std::collections::BTreeSet;

/// How long a system may take to recover after its last fault, in nanoseconds. Maelstrom waits as long before its final
/// reads.
const RECOVERY_TIME: u64 = 10_000_000_000;

/// The faults that are active at the current position in a file.
///
/// A test names its own faults. An unfamiliar name begins a fault that lasts until the next `stop` or `heal`.
#[derive(Default)]
pub(crate) struct ActiveFaults {
    names: BTreeSet<String>,
    /// The `X` of each `kill-X` so far, which is empty for a plain `kill`. For these, `start-X` restarts processes instead
    /// of beginning a fault.
    killed: BTreeSet<String>,
    first_time: Option<u64>,
    recovered_at: u64,
    /// The time of the latest event of the nemesis, or 0.
    pub(crate) last_time: u64,
}

impl ActiveFaults {
    /// Applies an event of the nemesis. Jepsen logs each one twice, so a repetition has no further effect on the faults.
    pub(crate) fn apply(&mut self, function: &str, time: Option<u64>) {
        self.last_time = self.last_time.max(time.unwrap_or(0));
        let (verb, object) = function.split_once(['-', '_']).unwrap_or((function, ""));
        let is_restart = self.killed.contains(object);
        let mut end = |name: &str| self.names.retain(|active| active != name);
        match (verb, object) {
            ("check", _) => return,
            ("stop" | "heal" | "recover", "" | "all") | ("heal", "network") => self.names.clear(),
            ("restart" | "revive", _) => end("kill"),
            ("start", _) if is_restart => end("kill"),
            ("resume", _) => end("pause"),
            ("reset", _) => end("clock"),
            ("stop" | "heal", "partition") => self.names.retain(|name| !name.contains("partition")),
            ("stop" | "heal", _) => end(object),
            ("kill" | "crash", _) => {
                end(if object.is_empty() { "start" } else { object });
                self.killed.insert(object.into());
                self.names.insert("kill".into());
            }
            ("bump" | "strobe", _) => self.names.extend(["clock".into()]),
            ("start", _) if !object.is_empty() => self.names.extend([object.into()]),
            _ => self.names.extend([verb.into()]),
        }
        if let Some(time) = time {
            // A short test cannot have been meant to wait for the whole recovery time.
            let elapsed = time.saturating_sub(self.first_time.unwrap_or(time));
            self.recovered_at = time.saturating_add(RECOVERY_TIME.min(elapsed / 2));
        }
    }

    /// Whether a client's event happens during a fault, or while the system may still be recovering from one.
    pub(crate) fn affect(&mut self, time: Option<u64>) -> bool {
        self.first_time = self.first_time.or(time);
        !self.names.is_empty() || time.is_some_and(|time| time < self.recovered_at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fault_lasts_until_its_own_repair() {
        for (events, is_active) in [
            ("start", true),
            ("start stop", false),
            ("start kill start", false),
            ("kill start-partition start", true),
            ("kill start-partition stop-partition", true),
            ("pause start-partition resume stop-partition", false),
            ("kill start start-packet", true),
            ("kill-master start-master", false),
            ("bump-clock reset-clock check-clock-offsets", false),
            ("shrink", true),
        ] {
            let mut faults = ActiveFaults::default();
            events
                .split(' ')
                .flat_map(|event| [event; 2])
                .for_each(|event| faults.apply(event, None));
            assert_eq!(faults.affect(None), is_active, "{events}");
        }
    }

    #[test]
    fn a_system_has_time_to_recover() {
        let mut faults = ActiveFaults::default();
        assert!(!faults.affect(Some(0)));
        faults.apply("stop", Some(5 * RECOVERY_TIME));
        assert!(faults.affect(Some(6 * RECOVERY_TIME - 1)));
        assert!(!faults.affect(Some(6 * RECOVERY_TIME)));
    }
}
