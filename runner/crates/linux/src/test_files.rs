//! Gives a test its own copy of its project.

use sim_os::BuiltinFsEntry;

use crate::guest::Guest;
use crate::image::{APP, HOME};
use crate::termination::{SyscallError, Termination};

impl Guest {
    /// Moves the files in `/app` to the working directory, where a change only affects the simulated disk, and makes `/app` a link
    /// to it. Call this once after each boot.
    ///
    /// The working directory must not hold links instead, because a runner that searches for tests does not follow links, and then
    /// passes without running any.
    pub fn copy_files_on_write(&mut self) -> Result<(), Termination> {
        self.remount_app().map_err(|error| {
            SyscallError::from(error)
                .into_termination(|error| format!("its files cannot be set up ({error})"))
        })
    }

    fn remount_app(&mut self) -> sim_os::Result<()> {
        let fs = self.machine.fs();
        fs.merge_folder(APP, HOME)?;
        // That has also removed any configured files in `/app`.
        for (path, text) in &self.options.files {
            if let Some(name) = path.strip_prefix(&format!("/{APP}/")) {
                fs.install(&format!("{HOME}/{name}"), BuiltinFsEntry::File(text.clone().into()))?;
            }
        }
        Ok(())
    }
}
