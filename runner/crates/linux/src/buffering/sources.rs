//! Tells the source text of a script, which its interpreter keeps in memory, from output.

use std::collections::BTreeMap;

use memchr::memmem;
use sim_os::{FileHandle, FileSystem, InodeId};

use crate::guest::Guest;
use crate::process::Process;

/// A larger file is data, and not source text.
const LARGEST_FILE: usize = 64 << 20;

/// The paths of the files that the current program of a process has read.
pub(crate) type ReadFiles = BTreeMap<InodeId, String>;

/// Where a process may have taken its code from.
pub(super) struct Sources {
    paths: Vec<String>,
    arguments: Vec<String>,
}

/// The contents of [`Sources`].
pub(super) struct SourceTexts(Vec<Vec<u8>>);

impl Sources {
    pub(super) fn of(process: &Process) -> Self {
        let memory = process.memory.borrow();
        let paths = memory.read_files.values().chain([&process.executable]).cloned().collect();
        Self { paths, arguments: process.arguments.clone() }
    }

    /// Leaves out the files that can no longer be read.
    pub(super) fn load(&self, fs: &mut FileSystem) -> SourceTexts {
        let files = self.paths.iter().filter_map(|path| {
            let file = fs.resolve(InodeId::ROOT, path, true).ok()?;
            let is_small = fs.metadata(file).length <= LARGEST_FILE as u64;
            is_small.then(|| fs.read(file, 0, LARGEST_FILE).ok())?
        });
        SourceTexts(files.chain(self.arguments.iter().map(|it| it.clone().into_bytes())).collect())
    }
}

impl SourceTexts {
    /// Whether a line may be no more than a constant of the program or of its interpreter.
    pub(super) fn contain_constant(&self, line: &str) -> bool {
        self.0.iter().any(|it| memmem::find(it, line.trim().as_bytes()).is_some())
    }

    /// Whether `text` is a piece of a script, and more than one of its messages. A message ends at a quote, which comes before
    /// the newline.
    pub(super) fn contain_code(&self, text: &str) -> bool {
        let mut scripts = self.0.iter().filter(|it| !it.starts_with(b"\x7fELF"));
        text.contains(['\n', '"', '\''])
            && scripts.any(|it| memmem::find(it, text.as_bytes()).is_some())
    }
}

impl Guest {
    /// Records that the current process has read from `handle`, if that is a file.
    pub(super) fn note_source(&mut self, handle: FileHandle) {
        if let Some(file) = self.machine.ino(handle).filter(|_| self.options.is_line_buffered) {
            let files = &mut self.process.memory.borrow_mut().read_files;
            files
                .entry(file)
                .or_insert_with(|| self.machine.fs().path_of(file).unwrap_or_default());
        }
    }
}
