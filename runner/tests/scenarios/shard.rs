//! Reads `SHARD=K/N`, with which CI divides a long test among several jobs.

use std::env;

use sim_search::shards::Shard;

/// Returns the shard that `SHARD` names. If the variable is unset or empty, the shard contains every test case.
pub(crate) fn selected() -> Shard {
    let value = env::var_os("SHARD").unwrap_or_default();
    parse(&value.to_string_lossy()).unwrap_or_else(|why| panic!("SHARD is {value:?}: {why}"))
}

/// Returns whether a test case belongs to the shard. `case` identifies it by its index or by a hash of its name.
pub(crate) fn contains(shard: Shard, case: u64) -> bool {
    case % shard.of + 1 == shard.number
}

fn parse(text: &str) -> Result<Shard, String> {
    if text.is_empty() { "1/1" } else { text }.parse()
}

#[test]
fn each_case_belongs_to_one_shard() {
    let cases = |text| {
        let shard = parse(text).expect("the shard is valid");
        (0..7).filter(|&case| contains(shard, case)).collect::<Vec<_>>()
    };
    assert_eq!(cases("1/3"), [0, 3, 6]);
    assert_eq!(cases("2/3"), [1, 4]);
    assert_eq!(cases("3/3"), [2, 5]);
    assert_eq!(cases(""), [0, 1, 2, 3, 4, 5, 6]);
}

#[test]
fn a_shard_that_does_not_exist_is_refused() {
    for text in ["0/3", "4/3", "1/0", "2", "1/2/3", "a/b"] {
        assert_eq!(parse(text).ok(), None, "{text}");
    }
}
