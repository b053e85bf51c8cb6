//! Formats scenario errors for the terminal, with a source excerpt and carets under the error.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;

use super::{ScenarioDiagnostic, ScenarioErrors};
use sim_text::paths::visible;
use sim_text::words::{listed, many};

/// The maximum number of lines that are listed for a repeated error.
const MAX_REPEATED_LINES: usize = 8;

/// What precedes each line of a shell command at the end of a suggestion. It must be pasted, so it is never wrapped or clipped.
const COMMAND_LINE: &str = "\n$ ";

impl fmt::Display for ScenarioErrors {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (position, (problem, repeats)) in self.distinct().into_iter().enumerate() {
            if position > 0 {
                f.write_str("\n\n")?;
            }
            self.show(f, problem)?;
            self.show_repeats(f, &repeats)?;
        }
        if !self.overrides.is_empty() {
            let list = self.overrides.iter().map(|one| format!("--set {one}")).collect::<Vec<_>>();
            let note = format!(
                "note: line numbers refer to the scenario after applying {}",
                list.join(" ")
            );
            write!(f, "\n\n{}", wrap(words(&note, LongWordPolicy::Preserved), 0, 6))?;
        }
        Ok(())
    }
}

impl ScenarioErrors {
    /// Returns the first error with each text, and the positions of the later ones.
    fn distinct(&self) -> Vec<(&ScenarioDiagnostic, Vec<&Range<usize>>)> {
        let mut distinct: Vec<(_, Vec<_>)> = Vec::new();
        let mut indexes = BTreeMap::new();
        for problem in &self.problems {
            let index = *indexes.entry(problem.text()).or_insert(distinct.len());
            match distinct.get_mut(index) {
                Some((_, repeats)) => repeats.extend(&problem.span),
                None => distinct.push((problem, Vec::new())),
            }
        }
        distinct
    }

    fn show_repeats(&self, f: &mut fmt::Formatter<'_>, repeats: &[&Range<usize>]) -> fmt::Result {
        let shown = repeats.iter().take(MAX_REPEATED_LINES);
        let mut lines =
            Vec::from_iter(shown.map(|span| SourceLine::of(&self.text, span).number.to_string()));
        lines.dedup();
        lines.extend((repeats.len() > MAX_REPEATED_LINES).then(|| "later ones".into()));
        let noun = match lines.len() {
            0 => return Ok(()),
            1 => "line",
            _ => "lines",
        };
        let times = many(repeats.len() as u64, "more time");
        let note = format!("note: this occurs {times}, on {noun} {}", listed(&lines));
        write!(f, "\n  {}", wrap(words(&note, LongWordPolicy::Preserved), 2, 8))
    }

    fn show(&self, f: &mut fmt::Formatter<'_>, problem: &ScenarioDiagnostic) -> fmt::Result {
        let Some(span) = &problem.span else {
            let head = format!("{}: {}", visible(&self.path), problem.what);
            f.write_str(&wrap(words(&head, LongWordPolicy::Preserved), 0, 4))?;
            return show_help(f, problem, LongWordPolicy::Preserved);
        };
        let place = SourceLine::of(&self.text, span);
        let path = visible(&self.path);
        let mut head = vec![format!("{path}:{}:{}:", place.number, place.column)];
        // Further lines quote a server's log or stack, unless the line break is part of a value in backticks.
        let parts = problem.what.split_once('\n');
        let parts = parts.filter(|(first, _)| first.matches('`').count() % 2 == 0);
        let (first, rest) = parts.unwrap_or((&problem.what, ""));
        head.extend(words(first, LongWordPolicy::Clipped));
        f.write_str(&wrap(head, 0, 4))?;
        for line in rest.lines() {
            let indent = if line.starts_with(' ') { 6 } else { 4 };
            write!(f, "\n{:indent$}{}", "", wrap(words(line, LongWordPolicy::Clipped), indent, 8))?;
        }
        let number = place.number.to_string();
        let gutter = number.len().max(4);
        let (line, caret) = excerpt(&place, WIDTH - gutter - 3);
        write!(f, "\n{number:>gutter$} | {line}")?;
        write!(f, "\n{:gutter$} | {caret}", "")?;
        show_help(f, problem, LongWordPolicy::Clipped)
    }
}

fn show_help(
    f: &mut fmt::Formatter<'_>,
    problem: &ScenarioDiagnostic,
    long: LongWordPolicy,
) -> fmt::Result {
    let Some(help) = &problem.suggestion else { return Ok(()) };
    let help = help.to_string();
    let mut parts = help.split(COMMAND_LINE);
    let sentence = format!("help: {}", parts.next().unwrap_or_default());
    write!(f, "\n  {}", wrap(words(&sentence, long), 2, 8))?;
    parts.try_for_each(|line| write!(f, "\n        {}", line.replace(char::is_control, "\u{fffd}")))
}

/// A source line with a highlighted range.
struct SourceLine<'a> {
    /// The 1-based line number.
    number: usize,
    /// The 1-based column, in characters.
    column: usize,
    line: &'a str,
    /// The highlighted byte range within the line.
    marked: Range<usize>,
}

impl<'a> SourceLine<'a> {
    fn of(text: &'a str, span: &Range<usize>) -> Self {
        let mut start = span.start.min(text.len());
        while !text.is_char_boundary(start) {
            start -= 1;
        }
        let before = &text[..start];
        let line_start = before.rfind('\n').map_or(0, |newline| newline + 1);
        let line = text[line_start..].split('\n').next().unwrap_or_default();
        let line = line.strip_suffix('\r').unwrap_or(line);
        let from = (start - line_start).min(line.len());
        let mut to = span.end.saturating_sub(line_start).clamp(from, line.len());
        while !line.is_char_boundary(to) {
            to += 1;
        }
        Self {
            number: before.matches('\n').count() + 1,
            column: line[..from].chars().count() + 1,
            line,
            marked: from..to,
        }
    }
}

/// Renders the source line and the carets below it, in at most `room` columns.
fn excerpt(place: &SourceLine<'_>, room: usize) -> (String, String) {
    let cells = cells(place.line);
    let column_of = |byte: usize| -> usize {
        cells.iter().take_while(|cell| cell.byte < byte).map(|cell| cell.width).sum()
    };
    let (from, to) = (column_of(place.marked.start), column_of(place.marked.end));
    // If a value is missing at the end of a line, the caret goes just past the end.
    let total = cells.iter().map(|cell| cell.width).sum::<usize>().max(from + 1);
    let (mut left, mut right) = (0, total);
    if total > room {
        // Use a third of the width for the text before the carets.
        left = if from < room * 2 / 3 { 0 } else { from - room / 3 };
        right = total.min(left + room);
    }
    let mut line = String::new();
    let mut column = 0;
    for cell in &cells {
        let kept = column >= left + usize::from(left > 0)
            && column + cell.width <= right - usize::from(right < total);
        if kept {
            line.push_str(&cell.shown);
        } else if column == left && left > 0 || column + 1 == right && right < total {
            line.push('…');
        } else if column >= left && column < right {
            line.extend(std::iter::repeat_n(' ', cell.width));
        }
        column += cell.width;
    }
    let carets = to.min(right).saturating_sub(from).max(1);
    let line = line.trim_end().to_owned();
    (line, format!("{}{}", " ".repeat(from.saturating_sub(left)), "^".repeat(carets)))
}

/// One character of a source line, with its byte offset and its appearance in a terminal.
struct DisplayChar {
    byte: usize,
    shown: String,
    width: usize,
}

fn cells(line: &str) -> Vec<DisplayChar> {
    let mut column = 0;
    let mut cells = Vec::new();
    for (byte, c) in line.char_indices() {
        let (shown, width) = match c {
            '\t' => {
                let width = TAB - column % TAB;
                (" ".repeat(width), width)
            }
            // Replace control characters, because printing them could move the cursor or change colours.
            c if c.is_control() => ("\u{fffd}".into(), 1),
            c => (c.into(), width(c)),
        };
        column += width;
        cells.push(DisplayChar { byte, shown, width });
    }
    cells
}

/// Returns how many terminal columns a character occupies. Only common Unicode ranges are covered, so the caret may be
/// slightly misaligned for less common writing systems.
const fn width(c: char) -> usize {
    match c as u32 {
        0x300..=0x36f | 0x200b..=0x200f | 0xfe00..=0xfe0f => 0,
        0x1100..=0x115f
        | 0x2e80..=0xa4cf
        | 0xac00..=0xd7a3
        | 0xf900..=0xfaff
        | 0xfe30..=0xfe6f
        | 0xff00..=0xff60
        | 0xffe0..=0xffe6
        | 0x1f300..=0x1faff
        | 0x20000..=0x3fffd => 2,
        _ => 1,
    }
}

/// Joins words into wrapped lines. The first line starts at column `first`, and the rest at column `indent`.
fn wrap(words: Vec<String>, first: usize, indent: usize) -> String {
    let mut wrapped = String::new();
    let mut column = first;
    for (position, word) in words.into_iter().enumerate() {
        let length: usize = word.chars().map(width).sum();
        if position > 0 && column + 1 + length > WIDTH {
            wrapped.push('\n');
            wrapped.push_str(&" ".repeat(indent));
            column = indent;
        } else if position > 0 {
            wrapped.push(' ');
            column += 1;
        }
        wrapped.push_str(&word);
        column += length;
    }
    wrapped
}

/// Determines whether a very long word is truncated in an error message. This only applies to words outside backticks.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LongWordPolicy {
    /// Show the whole word, since it may be a path that the user wants to copy.
    Preserved,
    /// Truncate the word, since names in a scenario can be arbitrarily long.
    Clipped,
}

/// Splits `text` into words. A short example in braces or backticks counts as one word, so that it is not wrapped.
fn words(text: &str, long: LongWordPolicy) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    let (mut depth, mut quoted, mut glued) = (0_usize, false, false);
    for part in text.split_whitespace() {
        let printable = part.chars().map(|c| if c.is_control() { '\u{fffd}' } else { c });
        let mut part: String = printable.collect();
        let ticks = part.matches('`').count();
        let clips = quoted || ticks > 0 || long == LongWordPolicy::Clipped;
        if clips && part.chars().count() > LONGEST_WORD {
            part = part.chars().take(LONGEST_WORD).chain(['…']).collect();
            // Keep the backticks balanced after truncation.
            if (part.matches('`').count() + ticks) % 2 == 1 {
                part.push('`');
            }
        }
        match words.last_mut() {
            Some(last) if glued && last.chars().count() + part.chars().count() < LONGEST_WORD => {
                last.push(' ');
                last.push_str(&part);
            }
            _ => words.push(part.clone()),
        }
        depth = (depth + part.matches('{').count()).saturating_sub(part.matches('}').count());
        quoted ^= part.matches('`').count() % 2 == 1;
        glued = depth > 0 || quoted;
    }
    words
}

/// The length above which a word may be truncated. Our own messages contain no words this long, so such a word must
/// come from the user's input.
const LONGEST_WORD: usize = 60;
const WIDTH: usize = 80;
const TAB: usize = 4;

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(text: &str, span: Range<usize>) -> String {
        ScenarioErrors::new("x.yaml", text, vec![ScenarioDiagnostic::at(span, "wrong")]).to_string()
    }

    #[test]
    fn the_caret_aligns_with_the_span() {
        let text = "a: 1\n\tbé: 日本 x\r\n";
        let at = text.find('x').expect("an x");
        assert_eq!(
            shown(text, at..at + 1),
            "x.yaml:2:9: wrong\n   2 |     bé: 日本 x\n     |              ^"
        );
        let at = text.find('日').expect("the text contains this character");
        assert!(shown(text, at..at + 6).ends_with("        ^^^^"), "two columns a character");
    }

    #[test]
    fn long_lines_are_clipped_around_the_caret() {
        let text = format!("{}HERE{}", "x".repeat(500), "y".repeat(500));
        for span in [0..1, 40..44, 500..504, 1003..1004, 0..1004, 1004..1004] {
            let shown = shown(&text, span.clone());
            assert!(shown.lines().all(|line| line.chars().count() <= 80), "{shown}");
            assert!(shown.contains('^'), "{shown}");
        }
        let shown = shown(&text, 500..504);
        let [_, line, caret] = shown.lines().collect::<Vec<_>>()[..] else {
            panic!("three lines: {shown}")
        };
        let column = caret.find("^^^^").expect("four carets");
        assert_eq!(line.chars().skip(column).take(4).collect::<String>(), "HERE");
    }

    #[test]
    fn no_span_is_too_strange_to_show() {
        for text in ["", "\n", "é", "a\u{1b}[31m\n\r\n\tb"] {
            for start in 0..text.len() + 3 {
                for end in start..text.len() + 3 {
                    assert!(shown(text, start..end).contains('^'));
                }
            }
        }
    }

    #[test]
    fn long_quotations_are_truncated() {
        let long = "x".repeat(90);
        for quoted in [format!("`{long}`"), format!("`a {long} b`"), format!("`{long} {long}`")] {
            let problem =
                ScenarioDiagnostic::at(0..1, format!("{quoted} is no name")).help("one `word`");
            let errors = ScenarioErrors::new("x.yaml", "a", vec![problem]).to_string();
            assert!(errors.lines().all(|line| line.chars().count() <= 80), "{errors}");
            let words = errors.split_whitespace().collect::<Vec<_>>().join(" ");
            assert!(words.contains("is no name"), "{errors}");
        }
        let problem = ScenarioDiagnostic::at(0..1, "no region is far")
            .help(format!("say: {{ {long} -> a: 1ms }}"));
        let errors = ScenarioErrors::new("x.yaml", "a", vec![problem]).to_string();
        assert!(
            errors.lines().all(|line| line.chars().count() <= 80),
            "a name in an example: {errors}"
        );
        let path = format!("/{long}/x.yaml");
        let problem = ScenarioDiagnostic::new("this is a folder").help("name a file in it");
        assert!(ScenarioErrors::file(&path, problem).to_string().contains(&path), "paths stay");
    }

    #[test]
    fn long_sentences_are_broken_between_words() {
        let problem = ScenarioDiagnostic::at(0..1, "word ".repeat(40)).help("help ".repeat(40));
        let errors = ScenarioErrors::new("x.yaml", "a", vec![problem]).to_string();
        assert!(errors.lines().all(|line| line.len() <= 80), "{errors}");
    }
}
