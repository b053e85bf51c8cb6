//! Standard output and standard error, which the simulation receives line by line.

use crate::Limit;
use crate::journal::{Effect, Journal};

/// Longer lines are split, so that a program that never ends its line cannot fill the memory.
const LONGEST_LINE: usize = 1 << 24;

/// One of the two output streams.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Stream {
    Output,
    Log,
}

/// The incomplete last line of each stream.
#[derive(Default)]
pub(crate) struct Console([Vec<u8>; 2]);

impl Console {
    pub(crate) fn write(
        &mut self,
        stream: Stream,
        bytes: &[u8],
        journal: &mut Journal,
    ) -> Result<(), Limit> {
        let (lines, size, effect): (_, _, fn(String) -> Effect) = match stream {
            Stream::Output => (Limit::Messages, Limit::MessageBytes, Effect::Output),
            Stream::Log => (Limit::LogLines, Limit::LogBytes, Effect::Log),
        };
        journal.usage.add(size, bytes.len() as u64)?;
        let line = &mut self.0[stream as usize];
        for part in bytes.split_inclusive(|byte| *byte == b'\n') {
            line.extend(part);
            if part.ends_with(b"\n") || line.len() > LONGEST_LINE {
                journal.usage.add(lines, 1)?;
                journal.effects.push(effect(text(line)));
                line.clear();
            }
        }
        Ok(())
    }

    pub(crate) fn incomplete_line(&self, stream: Stream) -> String {
        text(&self.0[stream as usize])
    }
}

fn text(line: &[u8]) -> String {
    String::from_utf8_lossy(line).trim_end().to_owned()
}
