//! Ends a run in which two services use a shared file in a way that only one kernel could coordinate.

use sim_os::{VolumeConflict, VolumeUse};

use super::{ConfigError, Host};

impl Host {
    pub(super) fn check_volume_conflict(&mut self) -> Result<(), ConfigError> {
        let conflict = self.guest.machine().fs().take_volume_conflict();
        let Some(VolumeConflict { path, kind, other, .. }) = conflict else { return Ok(()) };
        let (what, fix) = match kind {
            VolumeUse::Lock => ("both lock", "let only one service use that file"),
            VolumeUse::Socket => ("both use the Unix socket", "connect by TCP instead"),
            VolumeUse::Pipe => ("both use the named pipe", "connect by TCP instead"),
            _ => ("share a writable mapping of", "let only one service use that file"),
        };
        let what = format!(
            "{} and {other} {what} {path}, but each service has its own kernel, so a shared volume only carries files; {fix}",
            self.plan.host()
        );
        Err(self.plan.error("compose", what, ""))
    }
}
