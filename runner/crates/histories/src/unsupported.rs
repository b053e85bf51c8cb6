//! Recognises files that are commonly mistaken for a history, and suggests what to do instead.

use super::notation::{Notation, ParseStatus, SyntaxTree, too_deep};
use super::{HistoryError, ParseError};

/// Returns an error if the start of a file shows that it is compressed, binary, UTF-16 or HTML.
#[must_use]
pub fn unreadable(beginning: &[u8]) -> Option<HistoryError> {
    let (what, help) = cause(beginning)?;
    Some(HistoryError::whole(what, help))
}

fn cause(beginning: &[u8]) -> Option<(&'static str, &'static str)> {
    const UNPACK: &str = "decompress it first: gunzip -c FILE | sim check -";
    const UTF_8: &str = "save it as UTF-8, or run: iconv -f UTF-16 -t UTF-8 FILE | sim check -";
    let begins = |magic: &[u8]| beginning.starts_with(magic);
    Some(match beginning {
        _ if begins(b"\x1f\x8b") => ("the file is compressed with gzip", UNPACK),
        _ if begins(b"\x28\xb5\x2f\xfd") => {
            ("the file is compressed with zstd", "decompress it first: zstd -dc FILE | sim check -")
        }
        _ if begins(b"\xfd7zXZ") => {
            ("the file is compressed with xz", "decompress it first: xz -dc FILE | sim check -")
        }
        _ if begins(b"BZh") => (
            "the file is compressed with bzip2",
            "decompress it first: bzip2 -dc FILE | sim check -",
        ),
        _ if begins(b"PK\x03\x04") => {
            ("the file is a zip archive", "extract it, and pass the history.edn inside")
        }
        _ if beginning.get(257..262) == Some(b"ustar") => {
            ("the file is a tar archive", "extract it, and pass the history.edn inside")
        }
        _ if begins(b"JEPSEN") => (
            "the file is test.jepsen, Jepsen's binary record of a whole test",
            "pass the history.edn or jepsen.log in the same folder",
        ),
        // Detect UTF-16 either by its byte order mark, or by the zero that appears in every other byte when it encodes
        // ASCII text.
        [0xff, 0xfe, ..]
        | [0xfe, 0xff, ..]
        | [0, 1..=255, 0, 1..=255, ..]
        | [1..=255, 0, 1..=255, 0, ..] => ("the file is encoded in UTF-16", UTF_8),
        _ if beginning.iter().take(4_096).any(|byte| *byte == 0) => {
            ("the file is not text", "pass a history, such as Jepsen's history.edn")
        }
        _ if beginning.trim_ascii_start().starts_with(b"<") => (
            "the file is an HTML page",
            "pass the history itself, such as the history.edn next to timeline.html",
        ),
        _ => return None,
    })
}

/// Builds the error for a text file in an unknown format.
pub(super) fn unrecognised(beginning: &[u8]) -> HistoryError {
    let line = beginning.split(|byte| *byte == b'\n').next().unwrap_or_default();
    if line.starts_with(b"```") {
        let help = "delete the lines that begin with ```";
        return HistoryError::whole("the history is inside a Markdown code fence", help);
    }
    let separates = |separator: u8| line.iter().filter(|byte| **byte == separator).count() > 1;
    if b",;\t".iter().any(|separator| separates(*separator)) {
        let help = "write one line of JSON for each invocation and each completion, such as {\"process\": 0, \"type\": \"invoke\", \
                    \"f\": \"read\", \"value\": null}, or one for each operation (see sim check --help)";
        return HistoryError::whole("the file is a table, which is not a supported format", help);
    }
    let help = "specify it with --format: jepsen (EDN or JSON), log, history, plume or awdit";
    HistoryError::whole("the file format is not recognised", help)
}

/// Whether this looks like Jepsen's `results.edn`, which holds a verdict rather than a history.
pub(super) fn is_result(beginning: &[u8]) -> bool {
    let has = |word: &[u8]| beginning.windows(word.len()).any(|part| part == word);
    has(b":valid?") && !has(b":invoke")
}

/// Returns an error if the JSON value on the line with this number is nested more deeply than a history may be.
#[must_use]
pub fn nested_too_deeply(number: u64, line: &str) -> Option<HistoryError> {
    let status = SyntaxTree::default().read(line.as_bytes(), 0, Notation::Json, false);
    let Ok(ParseStatus::TooDeep(at)) = status else { return None };
    let ParseError { span, what, help } = too_deep(at);
    Some(HistoryError::Text { number, text: line.into(), span, what, help })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::read;

    #[test]
    fn unsupported_files_get_a_suggested_fix() {
        let utf_16 =
            |text: &str| text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>();
        let map = "{:process 0, :type :ok, :f :read, :value 1}";
        for (file, cause, remedy) in [
            (b"\x1f\x8b\x08\x00\x00".to_vec(), "gzip", "gunzip"),
            (b"JEPSEN\x00\x00\x00\x01".to_vec(), "test.jepsen", "history.edn"),
            (utf_16(map), "UTF-16", "UTF-8"),
            (utf_16(&format!("\u{feff}{map}")), "UTF-16", "UTF-8"),
            (b"time,process,f,value\n1,0,read,7\n".to_vec(), "a table", "JSON"),
            (b"{:valid? true, :count 3}\n".to_vec(), "results", "history.edn"),
            (b"<html><head>".to_vec(), "HTML", "history.edn"),
            (format!("```edn\n{map}\n```\n").into_bytes(), "code fence", "```"),
            (b"\x7fELF\x00\x00\x00".to_vec(), "not text", "history"),
        ] {
            let Err(HistoryError::Whole { what, help }) = read(&*file, None) else {
                panic!("{cause}")
            };
            assert!(what.contains(cause) && help.contains(remedy), "{what}\n{help}");
        }
        assert!(unreadable(map.as_bytes()).is_none());
    }
}
