//! Builds "did you mean" suggestions for misspelt words.

use crate::words::clipped;

/// Names longer than this are truncated in messages.
const MAX_NAME_WIDTH: usize = 60;

/// Returns the candidate most similar to a misspelt word, if any is close enough.
pub fn closest<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let word = word.to_lowercase();
    let allowed = (word.chars().count() / 3).max(1);
    let distance_to = |candidate: &str| {
        let candidate = candidate.to_lowercase();
        // Treat the word as close if it is a prefix or suffix of the candidate, or starts with the candidate.
        let part = word.len() >= 3 && (candidate.starts_with(&word) || candidate.ends_with(&word))
            || candidate.len() >= 2 && word.starts_with(&candidate);
        if part && word != candidate { 1 } else { distance(&word, &candidate) }
    };
    candidates
        .into_iter()
        .map(|candidate| (distance_to(candidate), candidate))
        .filter(|(distance, candidate)| {
            *distance <= allowed && *distance < candidate.chars().count()
        })
        .min_by_key(|(distance, _)| *distance)
        .map(|(_, candidate)| candidate)
}

/// Returns the edit distance between two strings, counting insertions, deletions, substitutions and swaps of adjacent
/// characters.
fn distance(from: &str, to: &str) -> usize {
    let [one, other] = [from, to].map(|word| word.chars().count());
    if one.abs_diff(other) > MAX_LENGTH_DIFFERENCE || one.max(other) > MAX_LENGTH {
        return usize::MAX;
    }
    strsim::osa_distance(from, to)
}

/// Joins names as in "A", "A and B" or "A, B and C". Long lists are truncated.
pub fn list<'a>(names: impl IntoIterator<Item = &'a str>, and: &str) -> String {
    // Truncate very long names to keep the message readable.
    let names: Vec<String> = names.into_iter().map(|name| clipped(name, MAX_NAME_WIDTH)).collect();
    match &names[..] {
        [] => "none".into(),
        [one] => one.clone(),
        [first @ .., last] if names.len() <= MAX_LISTED => {
            format!("{} {and} {last}", first.join(", "))
        }
        _ => format!("{}, … ({} in total)", names[..MAX_LISTED].join(", "), names.len()),
    }
}

/// Builds a hint such as "did you mean `B`? The nodes are A, B and C". The question is omitted if no candidate is
/// close.
pub fn did_you_mean<'a>(
    word: &str,
    candidates: impl IntoIterator<Item = &'a str> + Clone,
    what_they_are: &str,
) -> String {
    let known = list(candidates.clone(), "and");
    match closest(word, candidates) {
        Some(meant) => format!("did you mean `{meant}`? {what_they_are} {known}"),
        None => {
            let mut letters = what_they_are.chars();
            let first = letters.next().map(|first| first.to_lowercase().to_string());
            format!("{}{} {known}", first.unwrap_or_default(), letters.as_str())
        }
    }
}

/// Two words are never considered similar if their lengths differ by more than this many characters.
const MAX_LENGTH_DIFFERENCE: usize = 8;
/// Words longer than this are not compared.
const MAX_LENGTH: usize = 80;
/// The maximum number of names to list in a message.
const MAX_LISTED: usize = 30;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn typos_are_recognised() {
        let known = ["latency", "loss", "duplicate", "reorder", "linearizable"];
        let meant = |word| closest(word, known);
        assert_eq!(meant("lattency"), Some("latency"));
        assert_eq!(meant("lsos"), Some("loss"));
        assert_eq!(meant("Loss"), Some("loss"));
        assert_eq!(meant("dup"), Some("duplicate"));
        assert_eq!(meant("loss_rate"), Some("loss"));
        assert_eq!(meant("linearisable"), Some("linearizable"));
        assert_eq!(meant("partition"), None);
        assert_eq!(closest("KRaft", ["raft", "kraft"]), Some("kraft"), "only the case differs");
        assert_eq!(closest("D", ["A", "B"]), None, "one letter for another is another name");
    }

    #[test]
    fn lists_are_joined_and_truncated() {
        assert_eq!(list([], "and"), "none");
        assert_eq!(list(["A"], "and"), "A");
        assert_eq!(list(["A", "B", "C"], "or"), "A, B or C");
        let many: Vec<String> = (0..40).map(|number| number.to_string()).collect();
        assert!(list(many.iter().map(String::as_str), "and").ends_with("… (40 in total)"));
    }
}
