//! A long message in few columns. The version or term that decides often stands last, so the end is not simply cut off.

#![expect(clippy::float_arithmetic, reason = "the weights choose the words of a report")]

use crate::text::words::clipped;

/// The text without its least important parts, if it is wider than this. `weights` has the weight of each part between
/// spaces. The neighbours of a weighty part matter too: they are its label and its value.
pub(super) fn abridged(text: &str, weights: &[f64], width: usize) -> String {
    let parts: Vec<&str> = text.split(' ').collect();
    let last = parts.len() - 1;
    // The direction, the peer and the name come first; the fate of a message stands last, in parentheses.
    let name = parts.iter().position(|part| part.contains('(') && !part.starts_with('('));
    let name = name.filter(|name| *name <= NAME_WITHIN).unwrap_or_else(|| last.min(2));
    let fate = parts.iter().rposition(|part| part.starts_with('('));
    let fate = fate.filter(|at| last - at < 2 && !parts[*at].contains(['/', '#']));
    let weight = |place: usize| weights.get(place).copied().unwrap_or_default();
    let importance = |place: usize| {
        let near = |other: usize, weight: f64| {
            weight / f64::from(u32::try_from(1 + place.abs_diff(other)).unwrap_or(u32::MAX)).powi(2)
        };
        let weighty = (0..=last).map(|other| near(other, weight(other)));
        weighty.fold(near(name, 2.0) + near(last, 1.0), f64::max)
    };
    let mut optional: Vec<(f64, usize)> =
        (name + 1..fate.unwrap_or(last + 1)).map(|place| (importance(place), place)).collect();
    optional.sort_by(|one, other| other.0.total_cmp(&one.0));
    let mut is_kept = vec![true; parts.len()];
    let mut shown = text.to_owned();
    while shown.chars().count() > width {
        let Some((_, place)) = optional.pop() else { break };
        is_kept[place] = false;
        let mut kept: Vec<&str> = parts
            .iter()
            .zip(&is_kept)
            .map(|(part, is_kept)| if *is_kept { *part } else { "…" })
            .collect();
        kept.dedup_by(|one, other| *one == "…" && *other == "…");
        shown = kept.join(" ");
    }
    clipped(&shown, width)
}

/// The name of a message or record is among so many parts after the first.
const NAME_WITHIN: usize = 6;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_part_that_the_verdict_names_stays_with_its_label() {
        let text = "-> C Stamp(wall 9919ms, Lamport 132, vector [2, 121, 81], hybrid 10238ms+5, by D) (lost)";
        let weights: Vec<f64> =
            text.split(' ').map(|part| if part.starts_with("10238") { 5.0 } else { 0.0 }).collect();
        assert_eq!(abridged(text, &weights, 100), text);
        assert_eq!(abridged(text, &weights, 48), "-> C Stamp(wall … hybrid 10238ms+5, by … (lost)");
        assert_eq!(abridged(text, &weights, 10), "-> C Stam…");
        assert_eq!(abridged("", &[], 10), "");
    }
}
