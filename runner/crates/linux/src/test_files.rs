//! Gives a test its own copy of the files in `/app`.

use sim_os::BuiltinFsEntry;

use crate::guest::Guest;
use crate::image::{APP, HOME};
use crate::termination::{SyscallError, Termination};

/// Where a test finds its files.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum TestFolder {
    /// The files stay in `/app`, and do not appear in the working directory.
    App,
    /// The files are in the working directory, and `/app` is a link to it. The working directory must not hold links
    /// instead, because a runner that searches for tests does not follow links, and then passes without running any.
    WorkingDirectory,
}

impl Guest {
    /// Makes the files in `/app` writable. A change only affects the simulated disk. Call this once after each boot.
    pub fn copy_files_on_write(&mut self, folder: TestFolder) -> Result<(), Termination> {
        self.remount_app(folder).map_err(|error| {
            SyscallError::from(error)
                .into_termination(|error| format!("its files cannot be set up ({error})"))
        })
    }

    fn remount_app(&mut self, folder: TestFolder) -> sim_os::Result<()> {
        let fs = self.machine.fs();
        let root = match folder {
            TestFolder::App => {
                fs.copy_on_write(APP);
                APP
            }
            TestFolder::WorkingDirectory => {
                fs.merge_folder(APP, HOME)?;
                HOME
            }
        };
        // That has also removed any configured files in `/app`.
        for (path, text) in &self.options.files {
            if let Some(name) = path.strip_prefix(&format!("/{APP}/")) {
                fs.install(&format!("{root}/{name}"), BuiltinFsEntry::File(text.clone().into()))?;
            }
        }
        Ok(())
    }
}
