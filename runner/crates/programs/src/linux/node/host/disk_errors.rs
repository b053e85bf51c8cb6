//! Decides whether a fault of the disk excuses the failure of a program.

use sim_core::{Duration, Time};
use sim_linux::Termination;

use super::Host;

/// How long a test may take to exit after a disk error. Time spent in syncs and pauses does not count.
const GIVING_UP_LIMIT: Duration = Duration::from_secs(2);

const SIGSEGV: i32 = 11;

/// The errors of a machine's disk since it started.
#[derive(Default)]
pub(super) struct DiskErrors {
    pub(super) failed_syncs: u64,
    /// The number of failed syncs and refused writes when the programs last ran.
    count: u64,
    /// A test that fails before this time is assumed to be giving up because of a disk error.
    excuses_until: Time,
}

impl Host {
    /// Call this before each step.
    pub(super) fn excuse_delays_of_giving_up(&mut self, now: Time) {
        if self.pending_syncs > 0 || self.progress.was_paused {
            let delay = now.max(self.now).since(self.now);
            self.disk_errors.excuses_until = self.disk_errors.excuses_until.saturating_add(delay);
        }
    }

    /// Call this after each error, and at each start, because a program may refuse the files that an error has left behind.
    pub(super) fn allow_giving_up(&mut self) {
        self.disk_errors.excuses_until = self.now + GIVING_UP_LIMIT;
    }

    /// Applies the value of `config.full_blocks` whose turn it is in this seed.
    pub(in crate::linux::node) fn choose_full_blocks(&mut self, values: &[bool]) {
        if let Some(turn) = self.link.orders().seed.checked_rem(values.len() as u64) {
            self.guest.machine().fs().set_blocks_full(values[turn as usize]);
        }
    }

    /// Call this whenever the programs have run.
    pub(super) fn count_disk_errors(&mut self) {
        let count = self.disk_errors.failed_syncs + self.guest.machine().fs().refused_writes();
        let earlier = std::mem::replace(&mut self.disk_errors.count, count);
        if count > earlier {
            self.allow_giving_up();
            if earlier == 0 {
                self.link.report().has_had_disk_error = true;
                self.note_first_disk_error();
            }
        }
    }

    /// Whether a correct program may give up, because its disk has failed, was full, or holds damaged data.
    pub(in crate::linux::node) fn has_bad_disk(&mut self) -> bool {
        self.has_disk_error() || self.has_damaged_data()
    }

    /// Whether the disk has refused a write or a sync since the machine started.
    pub(super) fn has_disk_error(&mut self) -> bool {
        self.disk_errors.failed_syncs > 0 || self.guest.machine().fs().has_refused_space()
    }

    fn has_damaged_data(&mut self) -> bool {
        self.guest.machine().fs().disk().has_rotted() || self.notes(|notes| notes.is_damaged)
    }

    /// Returns why a test that has failed on a bad disk has probably not just given up. Damaged data can be read at any time.
    pub(super) fn why_not_given_up(&mut self, end: &Termination) -> Option<String> {
        if self.has_damaged_data() {
            None
        } else if *end == Termination::Killed(SIGSEGV) {
            Some(format!(
                "crashed after an error of its disk: {end}; to give up, it must exit or abort"
            ))
        } else {
            (self.now > self.disk_errors.excuses_until).then(|| {
                format!(
                    "failed long after the last error of its disk: {end}; if it is only giving up, let it exit within \
                     {GIVING_UP_LIMIT}"
                )
            })
        }
    }
}
