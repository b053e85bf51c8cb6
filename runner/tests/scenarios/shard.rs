//! Reads `SHARD=K/N`, with which CI divides a long test among several jobs.

use std::env;

/// One of several equal parts of a test's cases.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Shard {
    /// Counted from 1.
    number: u64,
    count: u64,
}

impl Shard {
    /// Returns the shard that `SHARD` names. Without a value, it contains every case.
    pub(crate) fn selected() -> Self {
        let value = env::var_os("SHARD").unwrap_or_default();
        value.to_str().and_then(Self::parse).unwrap_or_else(|| {
            panic!("SHARD is {value:?}, but must be K/N with K from 1 to N, such as 2/8")
        })
    }

    /// Whether the case with this position or hash belongs to the shard.
    pub(crate) fn contains(self, case: u64) -> bool {
        case % self.count + 1 == self.number
    }

    fn parse(text: &str) -> Option<Self> {
        let (number, count) = if text.is_empty() { ("1", "1") } else { text.split_once('/')? };
        let shard = Self { number: number.parse().ok()?, count: count.parse().ok()? };
        (1..=shard.count).contains(&shard.number).then_some(shard)
    }
}

#[test]
fn each_case_belongs_to_one_shard() {
    let cases = |text| {
        let shard = Shard::parse(text).expect("the shard is valid");
        (0..7).filter(|&case| shard.contains(case)).collect::<Vec<_>>()
    };
    assert_eq!(cases("1/3"), [0, 3, 6]);
    assert_eq!(cases("2/3"), [1, 4]);
    assert_eq!(cases("3/3"), [2, 5]);
    assert_eq!(cases(""), [0, 1, 2, 3, 4, 5, 6]);
}

#[test]
fn a_shard_that_does_not_exist_is_refused() {
    for text in ["0/3", "4/3", "1/0", "2", "1/2/3", "a/b"] {
        assert_eq!(Shard::parse(text), None, "{text}");
    }
}
