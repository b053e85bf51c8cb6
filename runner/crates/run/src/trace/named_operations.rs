//! Extracts the offending operations from a violation message.

use std::collections::BTreeSet;

use sim_core::RequestId;

/// Returns the operations that a violation message identifies as the cause. These are all operations named in its first
/// line, plus the operation at the start of each indented line below it. Operations mentioned anywhere else are
/// ignored, because they only appear as results or context.
pub(crate) fn operations_blamed(verdict: &str) -> BTreeSet<RequestId> {
    let (sentence, below) = verdict.split_once('\n').unwrap_or((verdict, ""));
    let below = below.lines().take_while(|line| line.starts_with(' '));
    let first = below.filter_map(|line| operation(line.split_whitespace().next()?));
    operations_in(sentence).into_iter().chain(first).collect()
}

/// Finds all operation IDs, such as `c3#17`, in `text`.
pub fn operations_in(text: &str) -> BTreeSet<RequestId> {
    let words = text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '#');
    words.filter_map(operation).collect()
}

fn operation(word: &str) -> Option<RequestId> {
    let (client, number) = word.strip_prefix('c')?.split_once('#')?;
    let client: u32 = client.parse().ok()?;
    let client = sim_core::ClientId(client.checked_sub(1)?);
    Some(RequestId { client, number: number.parse().ok()? })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_are_found_in_a_sentence() {
        let named =
            operations_in("c1#7 put x 1 came before (c12#3), and c0#1, c#2, abc1#1 are none.");
        let named: Vec<String> = named.iter().map(ToString::to_string).collect();
        assert_eq!(named, ["c1#7", "c12#3"]);
    }

    #[test]
    fn a_verdict_is_about_the_operations_that_its_lines_begin_with() {
        let verdict = "these 2 fit in no order\n  c1#9  append x  told x [c3#3]\n  c3#1  append x  told x []\n\
            because\n  c4#4 read x";
        let blamed: Vec<String> =
            operations_blamed(verdict).iter().map(ToString::to_string).collect();
        assert_eq!(blamed, ["c1#9", "c3#1"]);
    }
}
