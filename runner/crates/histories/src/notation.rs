//! Parses an EDN form (<https://github.com/edn-format/edn>) or a JSON value into a flat list of nodes.
//!
//! A file can contain millions of values ("forms" in EDN), so the parser reuses the same allocation for all of them. If
//! the input ends in the middle of a value, the parser reports it as incomplete, and the caller retries with more
//! input.

use super::ParseError;

/// How deeply collections may be nested. Values are interned and printed recursively.
const MAX_DEPTH: usize = 100;

/// The type of value that a node in the syntax tree represents.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum NodeKind {
    /// `nil` or `null`.
    Nil,
    Number,
    /// A quoted string.
    Text,
    /// A keyword, symbol, character or boolean.
    Name,
    /// A sequence in square brackets or parentheses.
    List,
    Set,
    Map,
}

/// A node in the syntax tree. The nodes are stored in a flat list, in preorder.
#[derive(Clone, Copy, Debug)]
struct SyntaxNode {
    kind: NodeKind,
    /// The node's byte range in the input.
    from: usize,
    to: usize,
    /// The index of the first node after this subtree.
    subtree_end: usize,
}

/// The outcome of parsing one form.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ParseStatus {
    /// A complete form ends at this byte offset.
    Complete(usize),
    /// The input ends inside a form that starts at this byte offset.
    Incomplete(usize),
    /// The rest of the input is whitespace and comments.
    Blank,
    /// There is an unmatched closing bracket at this byte offset.
    UnmatchedBracket(usize),
    /// The collection that starts at this byte offset is nested too deeply.
    TooDeep(usize),
}

/// Returns the error for [`ParseStatus::TooDeep`].
pub(super) fn too_deep(at: usize) -> ParseError {
    let help =
        format!("the limit is {MAX_DEPTH} levels: record a string or a hash of the value instead");
    ParseError::at(at..at + 1, "this value is nested too deeply", help)
}

/// The syntax of a file.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Notation {
    Edn,
    Json,
}

/// A parsed EDN or JSON value.
#[derive(Default)]
pub(super) struct SyntaxTree {
    nodes: Vec<SyntaxNode>,
    open: Vec<ParserFrame>,
}

/// An entry on the parser's stack: a construct that has been opened but not closed.
#[derive(Clone, Copy)]
enum ParserFrame {
    Brackets {
        node: usize,
        closing: u8,
    },
    /// The EDN marker `#_`, which tells the parser to discard the next value.
    Discarded {
        node: usize,
    },
}

impl SyntaxTree {
    /// Parses the value at byte offset `at`. If `may_follow` is set, more input may follow, so a token at the very end
    /// of `text` is treated as incomplete.
    pub(super) fn read(
        &mut self,
        text: &[u8],
        mut at: usize,
        notation: Notation,
        may_follow: bool,
    ) -> Result<ParseStatus, ParseError> {
        self.nodes.clear();
        self.open.clear();
        let mut begins = at;
        loop {
            at = skip_blanks(text, at, notation);
            if self.open.is_empty() {
                begins = at;
            }
            let Some(&first) = text.get(at) else {
                let is_blank = self.open.is_empty();
                return Ok(if is_blank {
                    ParseStatus::Blank
                } else {
                    ParseStatus::Incomplete(begins)
                });
            };
            let from = at;
            let kind = match first {
                b'[' | b'(' | b'{' => {
                    let (kind, closing) = match first {
                        b'[' => (NodeKind::List, b']'),
                        b'(' => (NodeKind::List, b')'),
                        _ => (NodeKind::Map, b'}'),
                    };
                    if !self.open(kind, at, closing) {
                        return Ok(ParseStatus::TooDeep(at));
                    }
                    at += 1;
                    continue;
                }
                b':' => {
                    at = end_of_word(text, at + 1);
                    NodeKind::Name
                }
                b']' | b')' | b'}' => match self.open.pop() {
                    None => return Ok(ParseStatus::UnmatchedBracket(at)),
                    Some(ParserFrame::Brackets { node, closing }) if closing == first => {
                        at += 1;
                        self.nodes[node].to = at;
                        self.nodes[node].subtree_end = self.nodes.len();
                        if self.is_whole() {
                            return Ok(ParseStatus::Complete(at));
                        }
                        continue;
                    }
                    Some(ParserFrame::Brackets { closing, .. }) => {
                        let what = format!(
                            "`{}` does not match the last opening bracket",
                            char::from(first)
                        );
                        let help = format!("expected `{}` first", char::from(closing));
                        return Err(ParseError::at(at..at + 1, what, help));
                    }
                    Some(ParserFrame::Discarded { .. }) => {
                        return Err(ParseError::at(
                            at..at + 1,
                            "`#_` is not followed by a value to discard",
                            "delete it",
                        ));
                    }
                },
                b'"' => match end_of_text(text, at + 1) {
                    Some(end) => {
                        at = end;
                        NodeKind::Text
                    }
                    None => return Ok(ParseStatus::Incomplete(begins)),
                },
                b'#' if notation == Notation::Edn => match text.get(at + 1) {
                    None => return Ok(ParseStatus::Incomplete(begins)),
                    Some(b'{') => {
                        if !self.open(NodeKind::Set, at, b'}') {
                            return Ok(ParseStatus::TooDeep(at));
                        }
                        at += 2;
                        continue;
                    }
                    Some(b'_') => {
                        self.open.push(ParserFrame::Discarded { node: self.nodes.len() });
                        at += 2;
                        continue;
                    }
                    // Skip type tags, as in `#jepsen.history.Op{…}` or `#inst "…"`.
                    Some(_) => {
                        at = end_of_word(text, at + 1);
                        if at == text.len() {
                            return Ok(ParseStatus::Incomplete(begins));
                        }
                        continue;
                    }
                },
                b'\\' if notation == Notation::Edn => {
                    at = end_of_word(text, (at + 2).min(text.len()));
                    NodeKind::Name
                }
                _ => {
                    at = end_of_word(text, at);
                    match kind_of_word(&text[from..at]) {
                        Some(kind) => kind,
                        None => {
                            let to = at.max(from + 1);
                            let what =
                                format!("`{}` is not a valid value", excerpt(&text[from..to]));
                            let help =
                                "a value is a number, a \"string\", a name, a list, a set or a map";
                            return Err(ParseError::at(from..to, what, help));
                        }
                    }
                }
            };
            if at == text.len() && may_follow && kind != NodeKind::Text {
                return Ok(ParseStatus::Incomplete(begins));
            }
            let subtree_end = self.nodes.len() + 1;
            self.nodes.push(SyntaxNode { kind, from, to: at, subtree_end });
            if self.is_whole() {
                return Ok(ParseStatus::Complete(at));
            }
        }
    }

    /// Begins a collection, and returns whether it is within the limit on nesting.
    fn open(&mut self, kind: NodeKind, at: usize, closing: u8) -> bool {
        self.open.push(ParserFrame::Brackets { node: self.nodes.len(), closing });
        self.nodes.push(SyntaxNode { kind, from: at, to: at, subtree_end: 0 });
        self.open.len() <= MAX_DEPTH
    }

    /// Returns whether the value that was just parsed completes the top-level form. If the value follows EDN's discard
    /// marker `#_`, it is removed from the tree.
    fn is_whole(&mut self) -> bool {
        if let Some(&ParserFrame::Discarded { node }) = self.open.last() {
            self.open.pop();
            self.nodes.truncate(node);
            return false;
        }
        self.open.is_empty()
    }

    pub(super) fn kind(&self, node: usize) -> NodeKind {
        self.nodes[node].kind
    }

    /// Returns a node's byte range in the input.
    pub(super) fn span(&self, node: usize) -> std::ops::Range<usize> {
        self.nodes[node].from..self.nodes[node].to
    }

    /// Iterates over the children of a list, set or map. For a map, keys and values alternate.
    pub(super) fn items(&self, node: usize) -> ChildNodes<'_> {
        ChildNodes { form: self, next: node + 1, end: self.nodes[node].subtree_end }
    }
}

/// An iterator over the children of a syntax tree node.
pub(super) struct ChildNodes<'a> {
    form: &'a SyntaxTree,
    next: usize,
    end: usize,
}

impl Iterator for ChildNodes<'_> {
    type Item = usize;

    fn next(&mut self) -> Option<usize> {
        if self.next >= self.end {
            return None;
        }
        let node = self.next;
        self.next = self.form.nodes[node].subtree_end;
        Some(node)
    }
}

/// Returns the offset of the next byte that is not whitespace or a comment. Commas count as whitespace, as do colons in
/// JSON.
#[inline]
pub(super) fn skip_blanks(text: &[u8], mut at: usize, notation: Notation) -> usize {
    let is_blank = match notation {
        Notation::Edn => &EDN_BLANKS,
        Notation::Json => &JSON_BLANKS,
    };
    while let Some(&byte) = text.get(at).filter(|byte| is_blank[usize::from(**byte)]) {
        at += match byte {
            b';' => text[at..].iter().take_while(|byte| **byte != b'\n').count(),
            _ => 1,
        };
    }
    at
}

fn end_of_text(text: &[u8], mut at: usize) -> Option<usize> {
    while at < text.len() {
        match text[at] {
            b'"' => return Some(at + 1),
            b'\\' => at += 2,
            _ => at += 1,
        }
    }
    None
}

fn end_of_word(text: &[u8], at: usize) -> usize {
    let length = text[at..].iter().position(|byte| ENDS_WORD[usize::from(*byte)]);
    length.map_or(text.len(), |length| at + length)
}

/// The bytes that end a token.
static ENDS_WORD: [bool; 256] = byte_set(b" \t\r\n,[](){}\";");

/// The bytes that begin whitespace or a comment.
static EDN_BLANKS: [bool; 256] = byte_set(b" \t\r\n,;");
static JSON_BLANKS: [bool; 256] = byte_set(b" \t\r\n,:");

const fn byte_set(members: &[u8]) -> [bool; 256] {
    let (mut table, mut next) = ([false; 256], 0);
    while next < members.len() {
        table[members[next] as usize] = true;
        next += 1;
    }
    table
}

fn kind_of_word(word: &[u8]) -> Option<NodeKind> {
    let digits = word.strip_prefix(b"-").or_else(|| word.strip_prefix(b"+")).unwrap_or(word);
    match word {
        [b'0'..=b'9', ..] => Some(NodeKind::Number),
        b"nil" | b"null" => Some(NodeKind::Nil),
        _ if digits.first().is_some_and(u8::is_ascii_digit) => Some(NodeKind::Number),
        [] | [b'@' | b'`' | b'~' | b'^' | b'\'' | 0..=31 | 127, ..] => None,
        _ => Some(NodeKind::Name),
    }
}

/// Converts a piece of the input to a string that is short enough to quote in an error message.
pub(super) fn excerpt(part: &[u8]) -> String {
    let text = String::from_utf8_lossy(&part[..part.len().min(200)]);
    let mut excerpt: String = text.chars().take(40).collect();
    if text.chars().nth(40).is_some() {
        excerpt.push('…');
    }
    excerpt
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Parses `text` and formats the resulting tree as a string, labelling each collection with its kind.
    fn written(text: &str, notation: Notation) -> Result<(String, ParseStatus), ParseError> {
        fn write(form: &SyntaxTree, node: usize, text: &str, out: &mut String) {
            match form.kind(node) {
                NodeKind::List | NodeKind::Set | NodeKind::Map => {
                    out.push_str(&format!("{:?}(", form.kind(node)));
                    for item in form.items(node) {
                        write(form, item, text, out);
                        out.push(' ');
                    }
                    out.push(')');
                }
                _ => out.push_str(&text[form.span(node)]),
            }
        }
        let mut form = SyntaxTree::default();
        let end = form.read(text.as_bytes(), 0, notation, false)?;
        let mut out = String::new();
        if let ParseStatus::Complete(_) = end {
            write(&form, 0, text, &mut out);
        }
        Ok((out, end))
    }

    #[test]
    fn forms_are_read_to_their_end() {
        let edn = |text| written(text, Notation::Edn).expect("the text is valid EDN");
        let map = "  {:a [1 2N], :b #{:x \"}\\\"\"} ;c\n :c (nil)} x";
        assert_eq!(edn(map).0, "Map(:a List(1 2N ) :b Set(:x \"}\\\"\" ) :c List(nil ) )");
        assert_eq!(edn(map).1, ParseStatus::Complete(map.len() - 2));
        assert_eq!(edn("#a.b.Op{:a #_[1 2] #_ #_ 3 4 5}").0, "Map(:a 5 )");
        assert_eq!(edn("\\{ 1").0, "\\{");
        assert_eq!(edn(" ; only a comment").1, ParseStatus::Blank);
        let json = written(r#"{"a": [1, null], "b":{"c":"x:y"}}"#, Notation::Json);
        assert_eq!(json.expect("JSON").0, r#"Map("a" List(1 null ) "b" Map("c" "x:y" ) )"#);
    }

    #[test]
    fn every_prefix_of_a_form_is_incomplete() {
        let text = "{:a [1 \"b\\\" \" #{2}] :c #d (4)}";
        for length in 1..text.len() {
            let mut form = SyntaxTree::default();
            let end = form.read(&text.as_bytes()[..length], 0, Notation::Edn, true);
            assert_eq!(
                end.expect("nothing is wrong yet"),
                ParseStatus::Incomplete(0),
                "{}",
                &text[..length]
            );
        }
    }

    #[test]
    fn mismatched_brackets_are_errors() {
        for text in ["{:a [1}", "[1 #_]", "[@a]", "(\u{1})"] {
            assert!(written(text, Notation::Edn).is_err(), "{text}");
        }
        assert_eq!(
            written("] 1", Notation::Edn).expect("the caller handles an unmatched bracket").1,
            ParseStatus::UnmatchedBracket(0)
        );
    }

    #[test]
    fn every_kind_of_collection_counts_towards_the_depth() {
        for (open, close) in [("[", "]"), ("(", ")"), ("#{", "}"), ("{:a ", "}")] {
            let nested = |levels| open.repeat(levels) + "1" + &close.repeat(levels);
            let status = |text: &str| written(text, Notation::Edn).expect("valid EDN").1;
            assert_eq!(status(&nested(100)), ParseStatus::Complete(nested(100).len()));
            assert_eq!(status(&nested(101)), ParseStatus::TooDeep(100 * open.len()));
        }
    }

    #[test]
    fn arbitrary_input_does_not_panic() {
        let letters = b"{}[]()#_\"\\:;,a1-@ \n\xff";
        let mut state = 1_u64;
        for _ in 0..20_000 {
            let text: Vec<u8> = (0..12)
                .map(|_| {
                    state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
                    letters[usize::try_from(state >> 33).expect("64 bits") % letters.len()]
                })
                .collect();
            for notation in [Notation::Edn, Notation::Json] {
                let _ = SyntaxTree::default().read(&text, 0, notation, false);
            }
        }
    }
}
