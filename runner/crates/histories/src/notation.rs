//! A form of EDN (<https://github.com/edn-format/edn>) or a value of JSON, as a flat list of nodes.
//!
//! The list is one allocation that every form of a file uses in turn: files have a million of them. A reader that is
//! cut off says so, and begins the form again when there is more text.

use super::Mistake;

/// The kind of a node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Kind {
    /// `nil` or `null`.
    Nil,
    Number,
    /// In quotes.
    Text,
    /// A keyword, a symbol, a letter, `true` or `false`.
    Name,
    /// In brackets or parentheses.
    List,
    Set,
    Map,
}

/// A part of a form.
#[derive(Clone, Copy, Debug)]
struct Node {
    kind: Kind,
    /// Which bytes of the text.
    from: usize,
    to: usize,
    /// The place behind it and all that is in it.
    behind: usize,
}

/// How a text ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum End {
    /// The form ends before this byte.
    Whole(usize),
    /// The text ends in the midst of a form that begins at this byte.
    CutOff(usize),
    /// Only blanks and comments are left; the text ends with them.
    Blank,
    /// A bracket closes what no form of this text has opened.
    Closed(usize),
}

/// Which notation a text is in.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Notation {
    Edn,
    Json,
}

/// A form.
#[derive(Default)]
pub(super) struct Form {
    nodes: Vec<Node>,
    open: Vec<Open>,
}

/// A part of a form that has begun and not ended.
#[derive(Clone, Copy)]
enum Open {
    Brackets {
        node: usize,
        closing: u8,
    },
    /// `#_`: the next form does not count.
    Discarded {
        node: usize,
    },
}

impl Form {
    /// Reads the form that begins at a byte of the text. If more text `may_follow`, a word at its end may go on.
    pub(super) fn read(
        &mut self,
        text: &[u8],
        mut at: usize,
        notation: Notation,
        may_follow: bool,
    ) -> Result<End, Mistake> {
        self.nodes.clear();
        self.open.clear();
        let mut begins = at;
        loop {
            at = skip_blanks(text, at, notation);
            if self.nodes.is_empty() && self.open.is_empty() {
                begins = at;
            }
            let Some(&first) = text.get(at) else {
                let is_blank = self.nodes.is_empty() && self.open.is_empty();
                return Ok(if is_blank { End::Blank } else { End::CutOff(begins) });
            };
            let from = at;
            let kind = match first {
                b'[' | b'(' => {
                    at = self.open(Kind::List, at, 1, if first == b'[' { b']' } else { b')' });
                    continue;
                }
                b'{' => {
                    at = self.open(Kind::Map, at, 1, b'}');
                    continue;
                }
                b']' | b')' | b'}' => match self.open.pop() {
                    None => return Ok(End::Closed(at)),
                    Some(Open::Brackets { node, closing }) if closing == first => {
                        at += 1;
                        self.nodes[node].to = at;
                        self.nodes[node].behind = self.nodes.len();
                        if self.is_whole() {
                            return Ok(End::Whole(at));
                        }
                        continue;
                    }
                    Some(Open::Brackets { closing, .. }) => {
                        let what = format!(
                            "`{}` does not match the last opening bracket",
                            char::from(first)
                        );
                        let help = format!("expected `{}` first", char::from(closing));
                        return Err(Mistake::at(at..at + 1, what, help));
                    }
                    Some(Open::Discarded { .. }) => {
                        return Err(Mistake::at(
                            at..at + 1,
                            "`#_` is not followed by a value to discard",
                            "delete it",
                        ));
                    }
                },
                b'"' => match end_of_text(text, at + 1) {
                    Some(end) => {
                        at = end;
                        Kind::Text
                    }
                    None => return Ok(End::CutOff(begins)),
                },
                b'#' if notation == Notation::Edn => match text.get(at + 1) {
                    None => return Ok(End::CutOff(begins)),
                    Some(b'{') => {
                        at = self.open(Kind::Set, at, 2, b'}');
                        continue;
                    }
                    Some(b'_') => {
                        self.open.push(Open::Discarded { node: self.nodes.len() });
                        at += 2;
                        continue;
                    }
                    // A tag says of which type the form behind it is: `#jepsen.history.Op{…}`, `#inst "…"`.
                    Some(_) => {
                        at = end_of_word(text, at + 1);
                        if at == text.len() {
                            return Ok(End::CutOff(begins));
                        }
                        continue;
                    }
                },
                b'\\' if notation == Notation::Edn => {
                    at = end_of_word(text, (at + 2).min(text.len()));
                    Kind::Name
                }
                _ => {
                    at = end_of_word(text, at);
                    match kind_of_word(&text[from..at]) {
                        Some(kind) => kind,
                        None => {
                            let to = at.max(from + 1);
                            let what = format!("`{}` is not a valid value", shown(&text[from..to]));
                            let help =
                                "a value is a number, a \"string\", a name, a list, a set or a map";
                            return Err(Mistake::at(from..to, what, help));
                        }
                    }
                }
            };
            if at == text.len() && may_follow && kind != Kind::Text {
                return Ok(End::CutOff(begins));
            }
            let behind = self.nodes.len() + 1;
            self.nodes.push(Node { kind, from, to: at, behind });
            if self.is_whole() {
                return Ok(End::Whole(at));
            }
        }
    }

    fn open(&mut self, kind: Kind, at: usize, length: usize, closing: u8) -> usize {
        self.open.push(Open::Brackets { node: self.nodes.len(), closing });
        self.nodes.push(Node { kind, from: at, to: at, behind: 0 });
        at + length
    }

    /// Whether the form is complete, after a part of it is; drops the part if it was discarded.
    fn is_whole(&mut self) -> bool {
        if let Some(&Open::Discarded { node }) = self.open.last() {
            self.open.pop();
            self.nodes.truncate(node);
            return false;
        }
        self.open.is_empty()
    }

    pub(super) fn kind(&self, node: usize) -> Kind {
        self.nodes[node].kind
    }

    /// Which bytes of the text a node is.
    pub(super) fn span(&self, node: usize) -> std::ops::Range<usize> {
        self.nodes[node].from..self.nodes[node].to
    }

    /// The nodes directly in a list, a set or a map; in a map each key is followed by its value.
    pub(super) fn items(&self, node: usize) -> Items<'_> {
        Items { form: self, next: node + 1, end: self.nodes[node].behind }
    }
}

pub(super) struct Items<'a> {
    form: &'a Form,
    next: usize,
    end: usize,
}

impl Iterator for Items<'_> {
    type Item = usize;

    fn next(&mut self) -> Option<usize> {
        if self.next >= self.end {
            return None;
        }
        let node = self.next;
        self.next = self.form.nodes[node].behind;
        Some(node)
    }
}

/// The first byte that is neither blank nor part of a comment. To both notations a comma is as good as a blank, and so is
/// the colon between a key of JSON and its value.
pub(super) fn skip_blanks(text: &[u8], mut at: usize, notation: Notation) -> usize {
    while at < text.len() {
        match text[at] {
            b' ' | b'\t' | b'\r' | b'\n' | b',' => at += 1,
            b':' if notation == Notation::Json => at += 1,
            b';' if notation == Notation::Edn => {
                while at < text.len() && text[at] != b'\n' {
                    at += 1;
                }
            }
            _ => break,
        }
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

/// Which bytes cannot be part of a word.
static ENDS_WORD: [bool; 256] = {
    let (mut table, ends) = ([false; 256], b" \t\r\n,[](){}\";");
    let mut next = 0;
    while next < ends.len() {
        table[ends[next] as usize] = true;
        next += 1;
    }
    table
};

fn kind_of_word(word: &[u8]) -> Option<Kind> {
    let digits = word.strip_prefix(b"-").or_else(|| word.strip_prefix(b"+")).unwrap_or(word);
    match word {
        [b'0'..=b'9', ..] => Some(Kind::Number),
        b"nil" | b"null" => Some(Kind::Nil),
        _ if digits.first().is_some_and(u8::is_ascii_digit) => Some(Kind::Number),
        [] | [b'@' | b'`' | b'~' | b'^' | b'\'' | 0..=31 | 127, ..] => None,
        _ => Some(Kind::Name),
    }
}

/// The beginning of a part of the text, as it can be printed.
pub(super) fn shown(part: &[u8]) -> String {
    let text = String::from_utf8_lossy(&part[..part.len().min(200)]);
    let mut shown: String = text.chars().take(40).collect();
    if text.chars().nth(40).is_some() {
        shown.push('…');
    }
    shown
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A form in brackets, each part with its kind.
    fn written(text: &str, notation: Notation) -> Result<(String, End), Mistake> {
        fn write(form: &Form, node: usize, text: &str, out: &mut String) {
            match form.kind(node) {
                Kind::List | Kind::Set | Kind::Map => {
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
        let mut form = Form::default();
        let end = form.read(text.as_bytes(), 0, notation, false)?;
        let mut out = String::new();
        if let End::Whole(_) = end {
            write(&form, 0, text, &mut out);
        }
        Ok((out, end))
    }

    #[test]
    fn forms_are_read_to_their_end() {
        let edn = |text| written(text, Notation::Edn).expect("it is EDN");
        let map = "  {:a [1 2N], :b #{:x \"}\\\"\"} ;c\n :c (nil)} x";
        assert_eq!(edn(map).0, "Map(:a List(1 2N ) :b Set(:x \"}\\\"\" ) :c List(nil ) )");
        assert_eq!(edn(map).1, End::Whole(map.len() - 2));
        assert_eq!(edn("#a.b.Op{:a #_[1 2] #_ #_ 3 4 5}").0, "Map(:a 5 )");
        assert_eq!(edn("\\{ 1").0, "\\{");
        assert_eq!(edn(" ; only a comment").1, End::Blank);
        let json = written(r#"{"a": [1, null], "b":{"c":"x:y"}}"#, Notation::Json);
        assert_eq!(json.expect("JSON").0, r#"Map("a" List(1 null ) "b" Map("c" "x:y" ) )"#);
    }

    #[test]
    fn every_beginning_of_a_form_is_cut_off() {
        let text = "{:a [1 \"b\\\" \" #{2}] :c #d (4)}";
        for length in 1..text.len() {
            let mut form = Form::default();
            let end = form.read(&text.as_bytes()[..length], 0, Notation::Edn, true);
            assert_eq!(end.expect("nothing is wrong yet"), End::CutOff(0), "{}", &text[..length]);
        }
    }

    #[test]
    fn brackets_that_do_not_match_are_mistakes() {
        for text in ["{:a [1}", "[1 #_]", "[@a]", "(\u{1})"] {
            assert!(written(text, Notation::Edn).is_err(), "{text}");
        }
        assert_eq!(written("] 1", Notation::Edn).expect("others know").1, End::Closed(0));
    }

    #[test]
    fn no_text_is_too_strange_to_read() {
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
                let _ = Form::default().read(&text, 0, notation, false);
            }
        }
    }
}
