//! Events that do not end a job, but that the verdict must mention.

use std::fmt;

use crate::guest::{Guest, JobId};
use crate::termination::Termination;

/// An event that does not end a job, but that the verdict must mention.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Notice {
    /// A process other than the job's main process died of a fault or aborted.
    ChildCrashed {
        /// The job that the process belonged to.
        job: JobId,
        /// The path of the program that it was running.
        executable: String,
        /// How it ended.
        end: Termination,
    },
}

impl fmt::Display for Notice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::ChildCrashed { executable, end, .. } => {
                write!(f, "a child process ({executable}) crashed: {end}")
            }
        }
    }
}

/// The notices of a guest.
#[derive(Default)]
pub(crate) struct Notices {
    unreported: Vec<Notice>,
}

impl Notices {
    pub(crate) fn push(&mut self, notice: Notice) {
        self.unreported.push(notice);
    }
}

impl Guest {
    /// Removes and returns the notices that have arisen since the last call.
    pub fn take_notices(&mut self) -> Vec<Notice> {
        std::mem::take(&mut self.notices.unreported)
    }
}
