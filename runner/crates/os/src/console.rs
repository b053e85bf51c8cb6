//! Buffers a program's standard output and standard error, and passes them to the simulation one line at a time.

use crate::ResourceLimit;
use crate::journal::{Effect, EffectLog};

/// The maximum line length in bytes. Longer lines are split, so that a program that never writes a newline cannot
/// exhaust memory.
const LONGEST_LINE: usize = 1 << 24;

/// An output stream.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum OutputStream {
    Output,
    Log,
    ServerLog,
}

/// Buffers the text written to each output stream since its last newline.
#[derive(Default)]
pub(crate) struct ConsoleLineBuffers([Vec<u8>; 3]);

impl ConsoleLineBuffers {
    pub(crate) fn write(
        &mut self,
        stream: OutputStream,
        bytes: &[u8],
        journal: &mut EffectLog,
    ) -> Result<(), ResourceLimit> {
        let (lines, size) = match stream {
            OutputStream::Output => (ResourceLimit::Messages, ResourceLimit::MessageBytes),
            OutputStream::Log | OutputStream::ServerLog => {
                (ResourceLimit::LogLines, ResourceLimit::LogBytes)
            }
        };
        journal.usage.add(size, bytes.len() as u64)?;
        for part in bytes.split_inclusive(|byte| *byte == b'\n') {
            let line = &mut self.0[stream as usize];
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
        let line = &mut self.0[stream as usize];
        if !line.is_empty() {
            journal.effects.push(match stream {
                OutputStream::Output => Effect::Output(text(line)),
                OutputStream::Log => Effect::Log(text(line)),
                OutputStream::ServerLog => Effect::ServerLog(text(line)),
            });
            line.clear();
        }
    }

    pub(crate) fn incomplete_line(&self, stream: OutputStream) -> String {
        text(&self.0[stream as usize])
    }
}

fn text(line: &[u8]) -> String {
    String::from_utf8_lossy(line).trim_end().to_owned()
}
