//! Buffers a program's standard output and standard error, and passes them to the simulation one line at a time.

use std::collections::BTreeMap;

use crate::journal::{Effect, EffectLog};
use crate::machine::KernelObject;
use crate::{Device, FileHandle, Machine, ResourceLimit};

/// The maximum line length in bytes. Longer lines are split, so that a program that never writes a newline cannot
/// exhaust memory.
const LONGEST_LINE: usize = 1 << 24;

/// An output stream.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum OutputStream {
    Output,
    Log,
    ServerLog,
    /// A server's standard error, if its lines are assembled separately from those of its standard output.
    ServerErrors,
    Channel(u8),
}

/// Buffers the text written to each output stream since its last newline.
#[derive(Default)]
pub(crate) struct ConsoleLineBuffers(BTreeMap<OutputStream, Vec<u8>>);

impl ConsoleLineBuffers {
    pub(crate) fn write(
        &mut self,
        stream: OutputStream,
        bytes: &[u8],
        journal: &mut EffectLog,
    ) -> Result<(), ResourceLimit> {
        let (lines, size) = match stream {
            OutputStream::Output => (ResourceLimit::Messages, ResourceLimit::MessageBytes),
            _ => (ResourceLimit::LogLines, ResourceLimit::LogBytes),
        };
        journal.usage.add(size, bytes.len() as u64)?;
        for part in bytes.split_inclusive(|byte| *byte == b'\n') {
            let line = self.0.entry(stream).or_default();
            line.extend(part);
            if part.ends_with(b"\n") || line.len() > LONGEST_LINE {
                journal.usage.add(lines, 1)?;
                self.flush(stream, journal);
            }
        }
        Ok(())
    }

    /// Emits the stream's buffered line, unless it is empty.
    pub(crate) fn flush(&mut self, stream: OutputStream, journal: &mut EffectLog) {
        let line = self.0.entry(stream).or_default();
        if !line.is_empty() {
            journal.effects.push(match stream {
                OutputStream::Output => Effect::Output(text(line)),
                OutputStream::Log => Effect::Log(text(line)),
                OutputStream::ServerLog | OutputStream::ServerErrors => {
                    Effect::ServerLog(text(line))
                }
                OutputStream::Channel(number) => Effect::Channel(number, text(line)),
            });
            line.clear();
        }
    }

    pub(crate) fn incomplete_line(&self, stream: OutputStream) -> String {
        self.0.get(&stream).map(|line| text(line)).unwrap_or_default()
    }
}

impl Machine {
    /// Keeps what a server writes to standard error out of the line that it has begun on standard output, and the reverse.
    pub const fn separate_server_streams(&mut self) {
        self.has_separate_server_streams = true;
    }

    /// Returns the first `limit` bytes of what a server has logged since its last newline. With `includes_others`, also
    /// returns those of the output and the log of other programs. Empty lines are left out.
    #[must_use]
    pub fn incomplete_lines(&self, includes_others: bool, limit: usize) -> Vec<String> {
        let is_included = |stream: &OutputStream| match stream {
            OutputStream::ServerLog | OutputStream::ServerErrors => true,
            OutputStream::Output | OutputStream::Log => includes_others,
            OutputStream::Channel(_) => false,
        };
        let lines =
            self.console.0.iter().filter(|(stream, line)| is_included(stream) && !line.is_empty());
        lines.map(|(_, line)| text(&line[..line.len().min(limit)])).collect()
    }

    /// Removes and returns what a server has logged since its last newline.
    pub fn take_incomplete_server_lines(&mut self) -> Vec<String> {
        let streams = [OutputStream::ServerLog, OutputStream::ServerErrors];
        let lines = streams.iter().filter_map(|stream| self.console.0.remove(stream));
        lines.filter(|line| !line.is_empty()).map(|line| text(&line)).collect()
    }

    /// Whether what is written to `handle` is passed to the simulation as output or as a log.
    #[must_use]
    pub fn is_console(&self, handle: FileHandle) -> bool {
        matches!(self.description(handle).object, KernelObject::Console(_))
    }
}

/// Channels whose messages a front end assembles, because only it knows which thread writes.
impl Machine {
    /// Returns the number of the [channel](Device::Channel) that `handle` can write to, if there is one.
    #[must_use]
    pub fn writable_channel(&self, handle: FileHandle) -> Option<u8> {
        match self.description(handle).object {
            KernelObject::Device(Device::Channel(number)) if self.flags(handle).write => {
                Some(number)
            }
            _ => None,
        }
    }

    /// Emits a message as one [`Effect::Channel`], even if it has several lines. The caller charges for its bytes.
    pub fn send_to_channel(&mut self, number: u8, message: &[u8]) -> Result<(), ResourceLimit> {
        self.charge(ResourceLimit::LogLines, 1)?;
        self.fs().journal.effects.push(Effect::Channel(number, text(message)));
        Ok(())
    }
}

fn text(line: &[u8]) -> String {
    String::from_utf8_lossy(line).trim_end().to_owned()
}
