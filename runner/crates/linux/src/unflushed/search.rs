//! Decides which of the failures in the memory of a process may be output that it has not flushed.
//!
//! Memory is full of messages that are never printed, and of text that was read or written long ago. The less chance a process
//! has had to flush, the less evidence is needed that a text is output.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::io;

use sim_os::FileSystem;

use super::buffers::Buffer;
use super::memory::ProcessMemory;
use super::runtime::Runtime;
use super::texts::Span;
use super::{BufferWatch, buffers, jvm, python, stdio, v8};
use crate::guest::JobId;
use crate::process::Process;

/// Which texts count as output.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Depth {
    /// The lines below the fill level of a buffer.
    Pending,
    /// Also the texts in any other place.
    Everything,
    /// The same, but a copy of a constant, such as a help text, only counts if it is pending.
    WithoutConstants,
}

/// Where a line was found. The earlier variants are stronger evidence that it is unflushed output.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Place {
    /// Below the fill level of the buffer of a stream.
    Stream,
    /// Below the fill level of any other buffer.
    Pending,
    /// Elsewhere in something that looks like a buffer. Here and below, only a complete line counts.
    Buffer,
    /// Anywhere else.
    Other,
}

/// A line in memory that reports a failure.
pub(super) struct Candidate {
    pub(super) address: u64,
    pub(super) line: Vec<u8>,
    pub(super) place: Place,
}

/// A search of the memory of one process.
pub(super) struct Search<'a> {
    pub(super) watch: &'a BufferWatch,
    pub(super) job: JobId,
    pub(super) memory: &'a ProcessMemory,
    pub(super) depth: Depth,
}

impl Search<'_> {
    /// Returns the first failure that has no other explanation. One explanation is that `parent` has it in the same place.
    pub(super) fn find(
        &self,
        fs: &FileSystem,
        parent: Option<&Process>,
    ) -> io::Result<Option<String>> {
        let Self { watch, memory, depth, .. } = *self;
        let mut candidates = self.candidates()?;
        candidates.retain(|it| !watch.explains(it, memory, depth));
        if let Some(parent) = parent.filter(|_| !candidates.is_empty()) {
            let inherited = Search { memory: &ProcessMemory::of(parent)?, ..*self }.candidates()?;
            let inherited = BTreeSet::from_iter(inherited.iter().map(|it| (it.address, &it.line)));
            candidates.retain(|it| !inherited.contains(&(it.address, &it.line)));
        }
        let sources = LazyCell::new(|| memory.origin.load(fs, &memory.arguments));
        for Candidate { address, line, place } in candidates {
            let is_source = match place {
                Place::Stream => false,
                Place::Pending => {
                    line.iter().any(|it| b"\"'".contains(it)) && sources.contain_code(&line)
                }
                // Unlike an interpreter, a compiled program rarely copies a constant unless it is printing it.
                Place::Buffer
                    if memory.runtime == Runtime::Unknown && depth == Depth::Everything =>
                {
                    sources.contain_code(&line) || memory.is_argument(&line)
                }
                Place::Buffer | Place::Other => sources.contain_constant(&line),
            };
            if !is_source && !memory.is_constant(address, &line) {
                return Ok(Some(String::from_utf8_lossy(&line).into()));
            }
        }
        Ok(None)
    }

    fn candidates(&self) -> io::Result<Vec<Candidate>> {
        let Self { watch, job, memory, depth } = *self;
        let contents = memory.contents()?;
        let regions =
            Vec::from_iter(contents.iter().map(|(start, bytes)| Span { start: *start, bytes }));
        let texts = Vec::from_iter(regions.iter().flat_map(|it| it.texts_with(&watch.keywords)));
        let buffers = self.buffers(&regions, &texts);
        let mut candidates = Vec::new();
        let mut add = |line: Span<'_>, place: Place| {
            if watch.is_failure(job, &String::from_utf8_lossy(line.bytes)) {
                candidates.push(Candidate { address: line.start, line: line.bytes.into(), place });
            }
        };
        for buffer in &buffers {
            let pending = Span { start: buffer.address, bytes: &buffer.text[..buffer.pending] };
            let place = if buffer.is_stream { Place::Stream } else { Place::Pending };
            pending.texts_with(&watch.keywords).flat_map(Span::lines).for_each(|it| add(it, place));
        }
        if depth != Depth::Pending {
            let whole = buffers.iter().map(|it| Span { start: it.address, bytes: &it.text });
            whole
                .flat_map(Span::lines)
                .filter(|it| it.bytes.ends_with(b"\n"))
                .for_each(|it| add(it, Place::Buffer));
            let others = texts.into_iter().filter(|_| !memory.runtime.has_known_buffers());
            others.flat_map(Span::possible_lines).for_each(|it| add(it, Place::Other));
        }
        Ok(candidates)
    }

    fn buffers<'a>(&self, regions: &[Span<'a>], texts: &[Span<'a>]) -> Vec<Buffer<'a>> {
        let read = &|address, length| self.memory.read(address, length);
        let mut buffers = buffers::find(regions, texts);
        match self.memory.runtime {
            Runtime::Jvm => {
                // HotSpot keeps a log of exceptions in buffers of its own, but without a final newline.
                buffers.retain(|it| it.text[..it.pending].ends_with(b"\n"));
                buffers.extend(jvm::buffers(regions, &self.watch.keywords));
            }
            Runtime::Node => buffers.extend(v8::buffers(regions, read)),
            // Any executable may have Python linked into it.
            Runtime::Interpreter | Runtime::Unknown => {
                buffers.extend(buffers::find_mixed(regions, texts));
                buffers.extend(python::buffers(regions, read));
            }
        }
        // The heap of an interpreter is full of strings and numbers, some of which look like a buffer by chance.
        buffers.retain(|it| it.is_stream || self.memory.runtime != Runtime::Interpreter);
        buffers.extend(stdio::buffers(regions));
        buffers
    }
}
