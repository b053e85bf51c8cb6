//! Tells the source text of a script, which its interpreter keeps in memory, from output.

use std::collections::BTreeSet;

use memchr::memmem;
use sim_os::{FileSystem, InodeId};

use crate::thread::Tid;

/// A larger file is data, and not source text.
const LARGEST_FILE: u64 = 64 << 20;

/// Identifies one start of a program by the process that loaded it, and the time. Forked children share it.
pub(super) type ProgramId = (Tid, u64);

/// Where the contents of an address space have come from.
#[derive(Clone, Default)]
pub(crate) struct Origin {
    pub(super) id: ProgramId,
    executable: Option<InodeId>,
    /// The files that the program has read.
    pub(super) files: BTreeSet<InodeId>,
}

/// The contents of the files of an [`Origin`], and the arguments of its program.
pub(super) struct SourceTexts(Vec<Vec<u8>>);

impl Origin {
    pub(crate) fn new(pid: Tid, now: u64, executable: InodeId) -> Self {
        Self { id: (pid, now), executable: Some(executable), files: BTreeSet::new() }
    }

    /// Leaves out the files that can no longer be read.
    pub(super) fn load(&self, fs: &FileSystem, arguments: &[String]) -> SourceTexts {
        let files = self.files.iter().filter_map(|file| fs.peek(*file, LARGEST_FILE));
        let files = files.chain(self.executable.and_then(|file| fs.peek(file, u64::MAX)));
        SourceTexts(files.chain(arguments.iter().map(|it| it.clone().into_bytes())).collect())
    }
}

impl SourceTexts {
    /// Whether a line may be no more than a constant of the program or of its interpreter.
    pub(super) fn contain_constant(&self, line: &[u8]) -> bool {
        self.0.iter().any(|it| memmem::find(it, line.trim_ascii()).is_some())
    }

    /// Whether `text` is a piece of a script, and more than one of its messages. A message ends at a quote, which comes before
    /// the newline.
    pub(super) fn contain_code(&self, text: &[u8]) -> bool {
        let mut scripts = self.0.iter().filter(|it| !it.starts_with(b"\x7fELF"));
        text.iter().any(|it| b"\n\"'".contains(it))
            && scripts.any(|it| memmem::find(it, text).is_some())
    }
}
