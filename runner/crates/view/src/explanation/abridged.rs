//! Shortens a long message for display by dropping its least important fields. Fields are dropped whole, so that a
//! version or timestamp is never truncated or separated from its label.

#![expect(clippy::float_arithmetic, reason = "the weights choose the words of a report")]

use sim_text::words::{clipped, wrapped};

/// The highest word index at which the name of a message or record is recognised.
const NAME_WITHIN: usize = 6;
/// The number of words after which a field normally ends. A field can be longer, for example so that a set such as
/// `{A, B}` is not split.
const LONGEST_FIELD: usize = 4;
/// A set or list such as `{A, B, C}` is kept within a single field if it has at most this many words.
const LONGEST_SET: usize = 5;
/// The maximum number of words in a trailing delivery status, such as `(receiver down)`.
const MAX_STATUS_WORDS: usize = 5;
/// The maximum number of fields that can be marked as too relevant to omit.
const MAX_DECISIVE: usize = 2;

/// One field of a formatted message, consisting of a label and a value. Examples are `term 3,` and `y = 17 (28/A)`.
struct MessageField {
    text: String,
    importance: f64,
    /// Whether the field is so relevant to the violation that it must be shown.
    is_decisive: bool,
}

/// A message split into fields.
pub(super) struct MessageFields(Vec<MessageField>);

impl MessageFields {
    /// Splits `text` into fields. `weights` gives each word's relevance to the violation.
    pub(super) fn of(text: &str, weights: &[f64]) -> Self {
        let words: Vec<&str> = text.split(' ').collect();
        // Treat everything up to and including the message's first value as one field. That covers the direction arrow,
        // the peer, the message name and the value itself, which is usually a term or version.
        let name = words.iter().position(|word| is_name(word));
        let name = name.filter(|name| *name <= NAME_WITHIN).unwrap_or_default();
        let body = status_start(&words).unwrap_or(words.len());
        let (mut fields, mut from) = (Vec::<MessageField>::new(), 0);
        let mut named: Vec<(f64, usize)> = Vec::new();
        while from < words.len() {
            let start = from.max(name);
            let to = if from < body { start + length(&words[start..body]) } else { words.len() };
            let text = words[from..to].join(" ");
            let is_repeated = fields.iter().any(|other| bare(&other.text) == bare(&text));
            let weight: f64 = weights.iter().take(to).skip(from).sum();
            let has_number = text.contains(|letter: char| letter.is_ascii_digit());
            let importance = match () {
                () if from == 0 || from == body => f64::INFINITY,
                () if is_repeated => 0.0,
                // Give extra weight to a nested record, because it is usually the main content of the message.
                () if text.split(' ').any(is_name) => weight + 4.0,
                () if text.contains(['/', '@']) => weight + 2.0,
                () if has_number => weight + 1.0,
                () => weight,
            };
            if weight > 0.0 && !is_repeated && (has_number || text.contains('{')) {
                named.push((weight, fields.len()));
            }
            fields.push(MessageField { text, importance, is_decisive: false });
            from = to;
        }
        named.sort_by(|one, other| other.0.total_cmp(&one.0));
        named.iter().take(MAX_DECISIVE).for_each(|(_, index)| fields[*index].is_decisive = true);
        Self(fields)
    }

    /// Formats the message on one line of at most `width` columns, keeping the most important fields.
    pub(super) fn abridged(&self, width: usize) -> String {
        clipped(&self.text(&self.kept_within(width)), width)
    }

    /// Returns whether all fields that must be shown fit on one line of the given width.
    pub(super) fn fits_on_one_line(&self, width: usize) -> bool {
        let needed = |field: &MessageField| field.is_decisive || field.importance.is_infinite();
        let kept = self.kept_within(width);
        fits(&self.text(&kept), width)
            && self.0.iter().zip(kept).all(|(it, is_kept)| is_kept || !needed(it))
    }

    /// Formats the message on two lines of the given widths, keeping the most important fields. The line break goes
    /// between fields, unless the first field alone is too wide.
    pub(super) fn folded(&self, first: usize, second: usize) -> [String; 2] {
        let fold = |kept: &[bool]| {
            let lines = (1..=kept.len()).map(|fields| self.text(&kept[..fields]));
            let text = self.text(kept);
            let head = lines.take_while(|line| fits(line, first)).last();
            let head =
                head.or_else(|| wrapped(&text, first).into_iter().next()).unwrap_or_default();
            let rest = text.strip_prefix(&head).unwrap_or_default().trim_start().to_owned();
            [head, rest]
        };
        let [head, rest] = fold(&self.kept(|kept| fits(&fold(kept)[1], second)));
        [clipped(&head, first), clipped(&rest, second)]
    }

    fn kept_within(&self, width: usize) -> Vec<bool> {
        self.kept(|kept| fits(&self.text(kept), width))
    }

    /// Decides which fields to show. The first field and the delivery status are always kept, and other fields are
    /// added as long as they fit.
    fn kept(&self, fit: impl Fn(&[bool]) -> bool) -> Vec<bool> {
        let all = vec![true; self.0.len()];
        if fit(&all) {
            return all;
        }
        let mut kept: Vec<bool> =
            self.0.iter().map(|field| field.importance.is_infinite()).collect();
        let mut optional: Vec<usize> = (0..kept.len()).filter(|index| !kept[*index]).collect();
        optional.sort_by(|one, other| {
            let (one, other) = (&self.0[*one], &self.0[*other]);
            other
                .is_decisive
                .cmp(&one.is_decisive)
                .then(other.importance.total_cmp(&one.importance))
        });
        for index in optional {
            // Only keep an unimportant field if it directly follows another kept field.
            if self.0[index].importance > 0.0 || kept[index - 1] {
                kept[index] = true;
                kept[index] = fit(&kept);
            }
        }
        kept
    }

    /// Joins the kept fields, marking each gap with an ellipsis.
    fn text(&self, kept: &[bool]) -> String {
        let fields = self.0.iter().zip(kept);
        let mut shown: Vec<&str> =
            fields.map(|(field, is_kept)| if *is_kept { &field.text } else { "…" }).collect();
        shown.dedup_by(|one, other| *one == "…" && *other == "…");
        shown.join(" ")
    }
}

fn fits(text: &str, width: usize) -> bool {
    text.chars().count() <= width
}

/// Returns whether a word starts with the name of a message or record, such as `Vote` in `Vote(term`.
fn is_name(word: &str) -> bool {
    word.contains('(') && !word.starts_with('(')
}

/// Strips trailing punctuation from a field.
fn bare(field: &str) -> &str {
    field.trim_end_matches([',', ';', ')', ']'])
}

/// If `words` ends with a delivery status such as `(receiver down)`, returns the index at which the status starts.
fn status_start(words: &[&str]) -> Option<usize> {
    let first = words.iter().rposition(|word| word.starts_with('('))?;
    let status = words[first..].join(" ");
    let is_status =
        status.strip_suffix(')').is_some_and(|inner| !inner[1..].contains(['/', '#', '(', ')']));
    (is_status && first > 0 && words.len() - first <= MAX_STATUS_WORDS).then_some(first)
}

/// Given a printed message or record that is split into `words`, returns how many words make up its first field, such
/// as `term 3`. A field ends at a comma or after a value, unless `=` or `(` follows that value.
fn length(words: &[&str]) -> usize {
    let mut length = 0;
    while let Some(word) = words.get(length) {
        let closes = |word: &&str| word.contains(['}', ']']);
        let set = words[length..].iter().take(LONGEST_SET).position(closes);
        length += 1 + set.filter(|_| word.contains(['{', '['])).unwrap_or_default();
        let last = words[length - 1];
        let is_value = closes(&last) || last.contains(|letter: char| letter.is_ascii_digit());
        let goes_on = words.get(length).is_some_and(|next| next.starts_with(['=', '(']));
        if last.ends_with([',', ';']) || (!goes_on && (is_value || length >= LONGEST_FIELD)) {
            break;
        }
    }
    length
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Splits `text` into fields, treating the `named` words as relevant.
    fn fields(text: &str, named: &[&str]) -> MessageFields {
        let weight = |word: &str| if named.contains(&word) { 5.0 } else { 0.0 };
        MessageFields::of(text, &text.split(' ').map(weight).collect::<Vec<_>>())
    }

    #[test]
    fn the_value_that_the_verdict_names_stays_with_its_label() {
        let text = "-> C Stamp(wall 9919ms, Lamport 132, vector [2, 121, 81], hybrid 10238ms+5, by D) (lost)";
        let stamp = fields(text, &["10238ms+5,"]);
        assert_eq!(stamp.abridged(100), text);
        assert_eq!(stamp.abridged(52), "-> C Stamp(wall 9919ms, … hybrid 10238ms+5, … (lost)");
        assert_eq!(stamp.abridged(10), "-> C Stam…");
        assert!(stamp.fits_on_one_line(52) && !stamp.fits_on_one_line(51));
    }

    #[test]
    fn versions_and_stamps_stay_before_other_words() {
        let text =
            "<- K1 Partition(version 12, leader B, a long remark, y = 17 (28/A)) (receiver down)";
        let shown = "<- K1 Partition(version 12, … y = 17 (28/A)) (receiver down)";
        assert_eq!(fields(text, &[]).abridged(62), shown);
    }

    #[test]
    fn a_second_line_has_the_sets_that_decide() {
        let text =
            "disk: Partition(version 12, leader B, in sync {A, B, C, H}, replicas {B, H}, log 7)";
        let partition = fields(text, &["sync", "replicas"]);
        assert!(!partition.fits_on_one_line(40));
        let lines =
            ["disk: Partition(version 12, leader B,", "in sync {A, B, C, H}, replicas {B, H}, …"];
        assert_eq!(partition.folded(40, 40), lines);
    }

    #[test]
    fn malformed_text_stays_within_the_width() {
        for text in
            ["", " ", "(", "()", "a ()", "a (", "f( (x)", "{ [ = (", "ä ö(ü (é)", "a  b,  c"]
        {
            for width in 0..12 {
                let fields = fields(text, &["a"]);
                let [first, second] = fields.folded(width, width);
                for line in [fields.abridged(width), first, second] {
                    assert!(line.chars().count() <= width.max(1), "{text}: {line}");
                }
            }
        }
    }
}
