//! Weights the words and values ("terms") in a violation message by inverse document frequency (Spärck Jones 1972). A
//! term that appears in few steps of the run gets a higher weight than a term that appears in many.

use std::collections::{BTreeMap, BTreeSet};

use sim_record::trace::run_trace::{Operation, RunTrace};

/// Common words that are ignored when steps are matched against the violation message.
const STOP_WORDS: [&str; 44] = [
    "a",
    "after",
    "an",
    "and",
    "are",
    "as",
    "at",
    "but",
    "by",
    "conflict",
    "for",
    "from",
    "had",
    "has",
    "have",
    "in",
    "is",
    "it",
    "its",
    "key",
    "last",
    "longest",
    "ms",
    "no",
    "not",
    "of",
    "on",
    "operations",
    "or",
    "order",
    "other",
    "return",
    "returned",
    "that",
    "the",
    "this",
    "times",
    "to",
    "told",
    "transactions",
    "valid",
    "was",
    "which",
    "with",
];

/// Splits a text into word stems, numbers, versions such as `1/A` and request IDs such as `c1#7`, omitting stop words.
fn words(text: &str) -> impl Iterator<Item = String> + '_ {
    let is_word = |letter: char| letter.is_alphanumeric() || "#/.@".contains(letter);
    let words = text.split(move |letter| !is_word(letter)).map(|word| word.trim_matches('.'));
    words.filter(|word| !word.is_empty() && !STOP_WORDS.contains(word)).flat_map(stems)
}

/// The length of a word's stem. Only this many leading letters are used when comparing words.
const STEM: usize = 4;

/// Splits a word into stems, so that `voted` in a violation message matches `RequestVote`, and `drops` matches
/// `Dropped`.
fn stems(word: &str) -> Vec<String> {
    if !word.bytes().all(|letter| letter.is_ascii_alphabetic()) {
        return vec![word.to_lowercase()];
    }
    let parts = word.as_bytes().chunk_by(|_, next| next.is_ascii_lowercase());
    parts
        .map(|part| String::from_utf8_lossy(&part[..part.len().min(STEM)]).to_lowercase())
        .collect()
}

/// Returns whether `word` is a number below 1,000. Such numbers are so common that they are only useful as search terms
/// together with the preceding word, as in `slot 9`.
fn is_small_number(word: &str) -> bool {
    word.parse::<u16>().is_ok_and(|number| number < 1_000)
}

/// Extracts the search terms from a text: its words, and each small number paired with the preceding word, as in
/// `slot 9`.
fn terms(text: &str) -> BTreeSet<String> {
    let words: Vec<String> = words(text).collect();
    let pairs =
        words.windows(2).filter(|pair| is_small_number(&pair[1]) && !is_small_number(&pair[0]));
    let pairs: Vec<String> = pairs.map(|pair| pair.join(" ")).collect();
    words.into_iter().chain(pairs).collect()
}

/// Identifies a search term (a word or value) by its position in a [`TermIndex`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct TermId(usize);

/// All search terms that appear in a run, with the frequency and relevance of each.
#[derive(Default)]
pub(super) struct TermIndex {
    numbers: BTreeMap<String, TermId>,
    entries: Vec<TermStats>,
    /// The total number of steps that have been indexed.
    steps: u32,
}

/// The frequency and relevance of one search term.
#[derive(Clone)]
struct TermStats {
    text: String,
    /// The number of steps that mention the term.
    steps: u32,
    /// The term's relevance, which is zero unless the term is related to the violation.
    weight: f64,
}

impl TermIndex {
    /// Splits a text into terms and interns them.
    pub(super) fn read(&mut self, text: &str) -> Vec<TermId> {
        let number = |text: String| {
            *self.numbers.entry(text).or_insert_with_key(|text| {
                self.entries.push(TermStats { text: text.clone(), steps: 0, weight: 0.0 });
                TermId(self.entries.len() - 1)
            })
        };
        terms(text).into_iter().map(number).collect()
    }

    /// Updates the term frequencies for one step, which mentions the given terms.
    pub(super) fn count(&mut self, mentioned: BTreeSet<TermId>) {
        self.steps += 1;
        mentioned.into_iter().for_each(|term| self.entries[term.0].steps += 1);
    }

    /// Returns the inverse document frequency of a term, given the number of steps that mention it.
    pub(super) fn rarity(&self, steps: u32) -> f64 {
        (f64::from(self.steps + 1) / f64::from(steps.max(1))).ln().max(0.0)
    }

    /// Assigns weights to the terms in a violation message, and to the terms in the client operations that the message
    /// refers to.
    pub(super) fn weigh_violation(&mut self, run: &RunTrace, verdict: &str) {
        // The message for a liveness violation starts with its deadline, as in
        // `not satisfied within 5s of the last fault: `. Skip this prefix.
        let unmet = verdict.strip_prefix("not ").and_then(|rest| rest.split_once(": "));
        let verdict = unmet.map_or(verdict, |(_, unmet)| unmet);
        // Use only the message's first line and its `because` section. The lines in between merely list operations.
        let reasons = verdict.lines().skip_while(|line| *line != "because");
        for line in verdict.lines().take(1).chain(reasons) {
            terms(line).iter().for_each(|term| self.add(term, 1.0));
        }
        let blamed: Vec<&Operation> =
            run.operations.iter().filter(|operation| operation.is_blamed).collect();
        let mut operations: BTreeMap<String, usize> = BTreeMap::new();
        for operation in &blamed {
            self.add(&operation.id.to_string(), 1.0);
            let told = operation.told.as_deref().unwrap_or_default();
            for term in &terms(&operation.asked) | &terms(told) {
                *operations.entry(term).or_default() += 1;
            }
        }
        // If a term appears in all of the conflicting operations, give it a low weight, because it does not help to
        // distinguish between them.
        for (term, times) in operations {
            let is_common = times == blamed.len() && times > 1;
            self.add(&term, if is_common { 0.1 } else { 0.6 });
        }
    }

    /// Assigns a weight to each term in `terms` that is a version or a timestamp, such as `1/A` or `@7`, unless the
    /// term already has a weight.
    pub(super) fn follow_versions(&mut self, terms: &[TermId]) {
        for term in terms {
            let text = self.entries[term.0].text.clone();
            if text.contains(['/', '@']) && !text.contains(' ') {
                self.add(&text, 0.5);
            }
        }
    }

    fn add(&mut self, text: &str, share: f64) {
        let Some(&TermId(number)) = self.numbers.get(text) else { return };
        let share = if is_small_number(text) { share * 0.4 } else { share };
        let weight = self.rarity(self.entries[number].steps) * share;
        let entry = &mut self.entries[number];
        if entry.weight <= 0.0 {
            entry.weight = weight;
        }
    }

    /// Whether a term is a unique identifier, such as the version `1/A` or the request ID `c1#7`.
    pub(super) fn is_identifier(&self, term: TermId) -> bool {
        let text = &self.entries[term.0].text;
        text.contains(['/', '@', '#']) && !text.contains(' ')
    }

    /// Whether a term looks like a data value: it contains a digit, and is not just a small number.
    pub(super) fn is_value(&self, term: TermId) -> bool {
        let text = &self.entries[term.0].text;
        text.contains(|letter: char| letter.is_ascii_digit()) && !is_small_number(text)
    }

    /// Returns up to `most` values related to the violation, rarest first.
    pub(super) fn rarest_values(&self, most: usize) -> Vec<TermId> {
        let all = (0..self.entries.len()).map(TermId);
        let mut values: Vec<TermId> =
            all.filter(|term| self.weight(*term) > 0.0 && self.is_value(*term)).collect();
        values.sort_by(|one, other| self.weight(*other).total_cmp(&self.weight(*one)));
        values.truncate(most);
        values
    }

    pub(super) fn weight(&self, term: TermId) -> f64 {
        self.entries[term.0].weight
    }

    /// Returns the total weight of the terms in a text.
    pub(super) fn weight_of_text(&self, text: &str) -> f64 {
        terms(text).iter().filter_map(|it| self.numbers.get(it)).map(|it| self.weight(*it)).sum()
    }
}
