//! Selects a reproducible random sample of mutants.

use std::collections::BTreeMap;

use crate::rewrite::Mutant;

/// Picks `count` mutants at random, taking one from each protocol in turn so that all protocols are represented.
///
/// Each mutant's rank in the random order depends only on `salt` and the mutant's name. As a result, increasing `count`
/// only adds mutants to the sample, and editing the source code does not reorder the mutants that the edit leaves
/// unchanged.
pub fn draw(mutants: &[Mutant], salt: &str, count: usize) -> Vec<Mutant> {
    let mut ranked: Vec<(u64, &Mutant)> =
        mutants.iter().map(|mutant| (hash(&format!("{salt} {}", mutant.name())), mutant)).collect();
    ranked.sort_by_key(|(rank, _)| *rank);
    let mut turns: BTreeMap<&str, usize> = BTreeMap::new();
    let mut in_turn = Vec::new();
    for (_, mutant) in ranked {
        let turn = turns.entry(&mutant.protocol).or_default();
        in_turn.push((*turn, mutant));
        *turn += 1;
    }
    in_turn.sort_by_key(|(turn, _)| *turn);
    in_turn.into_iter().take(count).map(|(_, mutant)| mutant.clone()).collect()
}

/// Hashes `text` with FNV-1a, and then applies the SplitMix64 finaliser so that the last bytes affect all bits of the
/// result. The standard library's hasher is not used, because its output may change between Rust versions.
fn hash(text: &str) -> u64 {
    let step = |hash: u64, byte| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3);
    let hash = text.bytes().fold(0xcbf2_9ce4_8422_2325, step);
    let hash = (hash ^ (hash >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let hash = (hash ^ (hash >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    hash ^ (hash >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn protocols_get_equal_shares_and_the_salt_decides_which_mutants() {
        let mutant = |number: usize| Mutant {
            protocol: if number < 10 { "small" } else { "large" }.to_owned(),
            number,
            file: "lib.rs".to_owned(),
            line: number,
            change: number.to_string(),
        };
        let all: Vec<Mutant> = (0..200).map(mutant).collect();
        let numbers = |salt, count| {
            draw(&all, salt, count).iter().map(|mutant| mutant.number).collect::<Vec<_>>()
        };
        assert_eq!(numbers("a", 12).iter().filter(|&&number| number < 10).count(), 6);
        assert_eq!(numbers("a", 12)[..5], numbers("a", 5));
        assert_ne!(numbers("a", 12), numbers("b", 12));
        assert_eq!(numbers("a", 1_000).len(), 200);
    }
}
