//! Shrinks a failing input to a minimal one, so that it is easier to understand.
//!
//! Both functions require a *monotone* predicate: if an input fails, it must still fail when more items are added. They
//! use exponential search, so their cost depends mainly on the size of the result rather than the size of the input.

/// Returns the length of the shortest prefix for which `fails` is true. `all` is the length of the whole input, which
/// is assumed to fail and is not tested.
///
/// ```
/// use sim_core::internal::check::minimal::shortest;
///
/// let letters = "a long text with a mistake";
/// assert_eq!(shortest(letters.len(), |length| letters[..length].contains('x')), 10);
/// ```
pub fn shortest(all: usize, mut fails: impl FnMut(usize) -> bool) -> usize {
    if all == 0 || fails(0) {
        return 0;
    }
    let (mut fine, mut next) = (0, 1);
    while next < all && !fails(next) {
        (fine, next) = (next, 2 * next);
    }
    let mut wrong = next.min(all);
    while fine + 1 < wrong {
        let middle = usize::midpoint(fine, wrong);
        if fails(middle) {
            wrong = middle;
        } else {
            fine = middle;
        }
    }
    wrong
}

/// Returns a minimal subsequence of `items` for which `fails` is true, meaning that it no longer fails if any single
/// item is removed. The full input must fail. When there is a choice between items, the earliest is kept.
///
/// The result is built from back to front. The last item of the shortest failing prefix is needed for the failure, so
/// it is kept, and the search is repeated on the items before it. Reducing `n` items to `k` takes about `2 k log n`
/// tests, whereas trying to remove each item in turn would take `n`.
///
/// ```
/// use sim_core::internal::check::minimal::part;
///
/// let numbers: Vec<u32> = (1..1_000).collect();
/// let found = part(&numbers, |part| part.contains(&7) && part.contains(&500));
/// assert_eq!(found, [7, 500]);
/// ```
pub fn part<T: Copy>(items: &[T], mut fails: impl FnMut(&[T]) -> bool) -> Vec<T> {
    let mut kept: Vec<T> = Vec::new();
    let mut rest = items.len();
    loop {
        let with = |length: usize| [&items[..length], &kept].concat();
        rest = shortest(rest, |length| fails(&with(length)));
        let Some(last) = rest.checked_sub(1) else { return kept };
        kept.insert(0, items[last]);
        rest = last;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_shortest_failing_prefix_is_found() {
        for all in 0..40 {
            for end in 0..=all {
                assert_eq!(shortest(all, |length| length >= end), end);
            }
        }
    }

    #[test]
    fn the_failing_subsequence_is_minimal() {
        let items: Vec<u32> = (0..1_000).collect();
        let mut asked = 0;
        let found = part(&items, |items| {
            asked += 1;
            let has = |item| items.contains(&item);
            has(7) && (has(500) || has(501)) && has(999)
        });
        assert_eq!(found, [7, 500, 999]);
        assert!(asked < 80, "{asked} questions");
        assert!(part(&items, |_| true).is_empty());
    }
}
