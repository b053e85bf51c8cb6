//! Finds the signal with which a container is asked to stop.

use super::LaunchPlanBuilder;
use super::container::Container;
use crate::linux::config::StopSignal;

/// The names of the signals from 1 on, for x86-64; see signal(7).
const NAMES: &str = "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT \
                     STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS";

/// The real-time signals, without the two that glibc keeps for itself.
const FIRST_REAL_TIME: i32 = 34;
const LAST: i32 = 64;

impl LaunchPlanBuilder<'_> {
    /// Returns the number of the signal that the service or its image names, or else that of `SIGTERM`.
    pub(super) fn stop_signal(&self, container: &mut Container) -> i32 {
        let (image, usual) = (container.image.clone(), StopSignal::Term.number());
        let of_image = image.config().stop_signal.as_deref();
        let of_service = self.layout.service(self.node).and_then(|it| it.stop_signal.as_deref());
        let Some(name) = of_service.or(of_image) else { return usual };
        number(name).unwrap_or_else(|| {
            container
                .warnings
                .push(format!("the stop signal `{name}` is unknown, so SIGTERM replaces it"));
            usual
        })
    }
}

fn number(name: &str) -> Option<i32> {
    let name = name.to_ascii_uppercase();
    let name = name.trim_start_matches("SIG");
    let relative = |prefix, base: i32| match name.strip_prefix(prefix)? {
        "" => Some(base),
        offset => base.checked_add(offset.parse().ok()?),
    };
    let named =
        (1..).zip(NAMES.split(' ')).find(|(_, known)| *known == name).map(|(number, _)| number);
    let number =
        named.or_else(|| relative("RTMIN", FIRST_REAL_TIME)).or_else(|| relative("RTMAX", LAST));
    number.or_else(|| name.parse().ok()).filter(|number| (1..=LAST).contains(number))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_signal_has_a_name_or_a_number() {
        let names =
            ["SIGQUIT", "winch", "SYS", "15", "SIGRTMIN+3", "RTMAX-1", "0", "65", "SIGNONE"];
        let numbers = [Some(3), Some(28), Some(31), Some(15), Some(37), Some(63), None, None, None];
        assert_eq!(names.map(number), numbers);
    }
}
