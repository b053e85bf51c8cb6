//! Identifies the runtime of a program, and the output that a runtime produces by itself.

use crate::tracee::Mapping;

/// The runtime that a process has loaded.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Runtime {
    /// CPython, Perl or Ruby.
    Interpreter,
    Jvm,
    Node,
    Unknown,
}

impl Runtime {
    pub(super) fn of(mappings: &[Mapping]) -> Self {
        let mut files = mappings.iter().filter_map(|it| it.file.as_ref()?.file_name()?.to_str());
        files.find_map(Self::in_file).unwrap_or(Self::Unknown)
    }

    fn in_file(name: &str) -> Option<Self> {
        let name = name.trim_start_matches("lib").split(".so").next()?;
        match name.trim_end_matches(|c: char| c.is_ascii_digit() || ".-".contains(c)) {
            "python" | "perl" | "ruby" => Some(Self::Interpreter),
            "jvm" => Some(Self::Jvm),
            "node" => Some(Self::Node),
            _ => None,
        }
    }

    /// Whether the buffers of the standard library are all recognised, so that other memory need not be suspected.
    pub(super) const fn has_known_buffers(self) -> bool {
        matches!(self, Self::Interpreter | Self::Jvm)
    }
}

/// Returns the lines of `output`, except for the tracebacks with which Python reports that it or its child got `SIGINT`, and
/// those that are chained to them.
pub(super) fn without_signal_reports(output: &str) -> Vec<&str> {
    const TITLES: [&str; 2] = ["Exception ignored", "Exception in thread"];
    const LINKS: [&str; 2] = ["During handling of the above", "The above exception"];
    let (mut kept, mut start, mut is_linked) = (Vec::new(), None, false);
    for line in output.lines().filter(|it| !it.is_empty()) {
        let is_title = TITLES.iter().any(|it| line.starts_with(it));
        if is_title || line.contains("Traceback (most recent call last)") && !is_linked {
            start = Some(kept.len());
        }
        is_linked = is_title || LINKS.iter().any(|it| line.starts_with(it));
        if line.starts_with("KeyboardInterrupt") || line.contains("died with <Signals.SIGINT") {
            kept.truncate(start.take().unwrap_or(kept.len()));
        } else {
            kept.push(line);
        }
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_report_of_the_signal_is_removed() {
        let header = "Traceback (most recent call last):";
        let output = format!(
            "{header}\nKeyError\n{header}\n  a\nOSError\n\nDuring handling of the above exception\n\n\
             {header}\n  b\nKeyboardInterrupt\nlast"
        );
        assert_eq!(without_signal_reports(&output), [header, "KeyError", "last"]);
    }
}
