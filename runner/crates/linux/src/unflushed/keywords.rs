//! Derives from regular expressions the words that every match contains, so that a large heap can be searched quickly.

use aho_corasick::{AhoCorasick, MatchKind};
use regex_syntax::hir::literal::{Extractor, Literal, Seq};
use regex_syntax::hir::{Hir, HirKind};

use super::texts::is_text;

/// A line is also matched without its colour codes, which can split any word.
const COLOUR_CODE: &[u8] = b"\x1b[";

/// A set of words. If a pattern has no such words, any text counts as one.
pub(super) struct Keywords(Option<AhoCorasick>);

impl Keywords {
    pub(super) fn of(patterns: &[&str]) -> Self {
        let build = || {
            let mut words = vec![COLOUR_CODE.to_vec()];
            for pattern in patterns {
                words.extend(required_words(&regex_syntax::parse(pattern).ok()?)?);
            }
            AhoCorasick::builder().match_kind(MatchKind::LeftmostFirst).build(words).ok()
        };
        Self(build())
    }

    /// Returns the position of the first keyword.
    pub(super) fn find(&self, bytes: &[u8]) -> Option<usize> {
        match &self.0 {
            Some(words) => words.find(bytes).map(|it| it.start()),
            None => bytes.iter().position(|it| is_text(*it)),
        }
    }
}

/// Returns words of which each match contains at least one. Longer words are preferred, because they are rarer.
fn required_words(pattern: &Hir) -> Option<Vec<Vec<u8>>> {
    let parts = match pattern.kind() {
        HirKind::Capture(group) => return required_words(&group.sub),
        HirKind::Alternation(choices) => {
            let words: Option<Vec<_>> = choices.iter().map(required_words).collect();
            return Some(words?.concat());
        }
        HirKind::Concat(parts) => parts,
        _ => std::slice::from_ref(pattern),
    };
    let prefixes = |first: usize| Extractor::new().extract(&Hir::concat(parts[first..].into()));
    let best = (0..parts.len()).map(prefixes).max_by_key(Seq::min_literal_len)?;
    let words = best.literals().filter(|_| best.min_literal_len() > Some(0))?;
    Some(words.iter().cloned().map(Literal::into_bytes).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_match_has_a_keyword_and_other_text_has_none() {
        for (pattern, line) in [
            ("lost rows", "2 lost rows"),
            (r"^WRONG: \d+", "WRONG: 1"),
            (r"\d+ errors?\b", "1 error"),
            (r"(panic|\w+Error)", "KeyError"),
            ("(?i).*wrong.*", "WrOnG"),
            ("xb{0,2}", "x"),
            ("is wrong", "is \x1b[1mwrong"),
        ] {
            let keywords = Keywords::of(&[pattern]);
            assert!(keywords.find(line.as_bytes()).is_some(), "{pattern}");
            assert_eq!(keywords.find(b"all is well"), None, "{pattern}");
        }
    }

    #[test]
    fn any_text_counts_if_a_pattern_has_no_word() {
        for pattern in [r"^\d+$", "a|.", "(wrong)?"] {
            assert_eq!(Keywords::of(&["wrong", pattern]).find(b"\x0012"), Some(1), "{pattern}");
        }
    }
}
