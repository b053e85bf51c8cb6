//! Tells the source text of a script, which its interpreter keeps in memory, from output.

use std::collections::{BTreeMap, BTreeSet};

use sim_os::{FileHandle, FileSystem, InodeId};

use crate::guest::Guest;
use crate::process::Process;

/// A larger file is data, and not source text.
const LARGEST_FILE: usize = 16 << 20;

/// The directory of the files that belong to an interpreter, and not to the program under test.
const LIBRARIES: &str = "/usr/";

/// The paths of the files that the current program of a process has read.
pub(crate) type ReadFiles = BTreeMap<InodeId, String>;

/// The texts that a process may have taken its code from.
pub(super) struct Sources {
    paths: Vec<String>,
    arguments: Vec<String>,
}

/// The lines of [`Sources`] that look like the output that is being searched for.
#[derive(Default)]
pub(super) struct Mentions {
    lines: BTreeSet<String>,
    is_in_library: bool,
    is_in_program: bool,
}

impl Sources {
    pub(super) fn of(process: &Process) -> Self {
        let paths = process.memory.borrow().read_files.values().cloned().collect();
        Self { paths, arguments: process.arguments.clone() }
    }

    /// Leaves out binary files, and those that can no longer be read.
    pub(super) fn search(&self, fs: &mut FileSystem, is_wanted: &dyn Fn(&str) -> bool) -> Mentions {
        let mut mentions = Mentions::default();
        self.arguments.iter().for_each(|text| mentions.add(text, false, is_wanted));
        for path in &self.paths {
            let file = fs.resolve(InodeId::ROOT, path, true).ok();
            let file = file.filter(|it| fs.metadata(*it).length <= LARGEST_FILE as u64);
            let bytes = file.and_then(|it| fs.read(it, 0, LARGEST_FILE).ok()).unwrap_or_default();
            mentions.add(
                str::from_utf8(&bytes).unwrap_or_default(),
                path.starts_with(LIBRARIES),
                is_wanted,
            );
        }
        mentions
    }
}

impl Mentions {
    fn add(&mut self, source: &str, is_library: bool, is_wanted: &dyn Fn(&str) -> bool) {
        for line in source.split_inclusive('\n') {
            // A pattern that must match at the start of a line only finds a message between its quotes.
            if is_wanted(line) || line.split(['"', '\'']).any(is_wanted) {
                self.lines.insert(line.into());
                self.is_in_library |= is_library;
                self.is_in_program |= !is_library;
            }
        }
    }

    /// Whether a text in memory comes from the sources.
    ///
    /// In a script, a quote follows a message before the newline does, so the end of one of its lines is not its output. Text
    /// without a newline can be any fragment of a source. It is only dismissed if the program itself has no such message.
    pub(super) fn explain(&self, text: &str) -> bool {
        match text.ends_with('\n') {
            true => self.lines.iter().any(|line| line.ends_with(text)),
            false => self.is_in_library && !self.is_in_program,
        }
    }
}

impl Guest {
    /// Records that the current process is reading from `handle`.
    pub(crate) fn note_read(&mut self, handle: FileHandle) {
        if let Some(file) = self.machine.ino(handle).filter(|_| self.options.is_line_buffered) {
            let files = &mut self.process.memory.borrow_mut().read_files;
            files
                .entry(file)
                .or_insert_with(|| self.machine.fs().path_of(file).unwrap_or_default());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_source_text_is_explained() {
        let (mut mentions, is_wanted) = (Mentions::default(), |it: &str| it.contains("wrong"));
        mentions.add("my @wrong;\n", true, &is_wanted);
        assert!(mentions.explain("@wrong;\n") && mentions.explain("'wrong"));
        assert!(!mentions.explain("wrong\n"));
        mentions.add("print 'wrong' if $lost;\n", false, &is_wanted);
        assert!(mentions.explain("'wrong' if $lost;\n") && !mentions.explain("wrong"));
    }
}
