//! Wraps each printed [`NodeId`] in special delimiters, so that it can be told apart from other text that happens to
//! look like a node ID.
//!
//! When the runner displays a protocol's values, it replaces node IDs with the names from the scenario. It only has the
//! values' `Debug` output to work with, and blindly replacing `n1` in that text could corrupt user data. The delimiters
//! identify the real node IDs unambiguously.

use std::cell::Cell;
use std::fmt;

use super::NodeId;

/// The delimiters around a printed node ID. Unicode reserves these noncharacters for a program's internal use.
const OPEN: char = '\u{fdd0}';
const CLOSE: char = '\u{fdd1}';

thread_local! {
    static IS_MARKING: Cell<bool> = const { Cell::new(false) };
}

/// Formatted text in which node IDs are marked, so that they can be replaced with names.
///
/// ```
/// use sim_core::internal::id::TextWithNodeIds;
/// use sim_core::NodeId;
///
/// let text = TextWithNodeIds::new(format_args!("{} typed n1", NodeId(1)));
/// assert_eq!(text.with_names(|_| "Bob".into()), "Bob typed n1");
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TextWithNodeIds(String);

impl TextWithNodeIds {
    /// Formats the arguments, marking each node ID that they contain.
    #[must_use]
    pub fn new(arguments: fmt::Arguments<'_>) -> Self {
        /// Restores the thread-local flag when dropped, even if a `Debug` implementation panics.
        struct RestoreGuard(bool);

        impl Drop for RestoreGuard {
            fn drop(&mut self) {
                IS_MARKING.set(self.0);
            }
        }

        let _restore = RestoreGuard(IS_MARKING.replace(true));
        let mut text = Text(String::with_capacity(USUAL_LENGTH));
        fmt::write(&mut text, arguments).expect("a `Debug` or `Display` implementation has failed");
        Self(text.0)
    }

    /// Returns the text with each node ID replaced by its name.
    #[must_use]
    pub fn with_names(self, name: impl Fn(NodeId) -> String) -> String {
        if !self.0.contains(OPEN) {
            return self.0;
        }
        let mut parts = self.0.split(OPEN);
        let mut text = String::with_capacity(self.0.len());
        text.push_str(parts.next().unwrap_or_default());
        for part in parts {
            let marked = part.strip_prefix('n').and_then(|part| part.split_once(CLOSE));
            match marked.and_then(|(number, rest)| Some((number.parse().ok()?, rest))) {
                Some((number, rest)) => text.extend([&*name(NodeId(number)), rest]),
                // The ID is incomplete, which can happen if a `Debug` implementation truncates its output. Keep the
                // text as it is.
                None => text.push_str(part),
            }
        }
        text
    }
}

/// Room for most requests and replies, which would otherwise be reallocated twice.
const USUAL_LENGTH: usize = 24;

/// Collects formatted text. `{:#?}` writes mostly indentation and separators, which this copies without a call.
struct Text(String);

impl fmt::Write for Text {
    fn write_str(&mut self, piece: &str) -> fmt::Result {
        match piece {
            "    " => self.0.push_str("    "),
            ",\n" => self.0.push_str(",\n"),
            _ => self.0.push_str(piece),
        }
        Ok(())
    }
}

/// Prints a node ID, surrounded by delimiters if a [`TextWithNodeIds`] is being formatted.
pub(super) fn write(node: NodeId, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    if IS_MARKING.get() { write!(f, "{OPEN}n{}{CLOSE}", node.0) } else { write!(f, "n{}", node.0) }
}

#[cfg(test)]
mod tests {
    use std::panic::catch_unwind;

    use super::*;

    #[test]
    fn only_identities_are_replaced() {
        let value = (NodeId(0), "n0", [NodeId(12)]);
        let text = TextWithNodeIds::new(format_args!("{value:?}{}7", NodeId(1)));
        assert_eq!(text.with_names(|node| format!("<{}>", node.0)), r#"(<0>, "n0", [<12>])<1>7"#);
    }

    #[test]
    fn marking_ends_even_after_a_panic() {
        /// A value whose `Debug` implementation panics.
        struct PanickingDebug;
        impl fmt::Debug for PanickingDebug {
            fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
                panic!("while formatting")
            }
        }
        assert!(catch_unwind(|| TextWithNodeIds::new(format_args!("{PanickingDebug:?}"))).is_err());
        assert_eq!(NodeId(3).to_string(), "n3");
    }
}
