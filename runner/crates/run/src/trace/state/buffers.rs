//! Abbreviates the byte buffers in a printed state.
//!
//! `{:#?}` gives each byte a line, so a few packets would dominate the time to compare two states, and bury the changes
//! that matter. A buffer becomes a single value with a hash, so that any change to it still shows under its path.

/// Shorter lists are kept, because they may be tables with an entry for each node or key.
const MAX_ITEMS: usize = 256;
const SHOWN_ITEMS: usize = 4;

/// Replaces each long list of numbers below 256 with one line, such as `[0, 7, 0, 0, … 1200 items, hash 9e3779b1]`.
pub(crate) fn with_short_buffers(printed: &str) -> String {
    let mut short = String::with_capacity(printed.len());
    for part in printed.split_inclusive(']') {
        let abbreviated = part.rsplit_once('[').and_then(|(before, items)| {
            Some((before, abbreviation(items.strip_prefix('\n')?.strip_suffix(']')?)?))
        });
        match abbreviated {
            Some((before, buffer)) => short.extend([before, &buffer]),
            None => short.push_str(part),
        }
    }
    short
}

fn abbreviation(items: &str) -> Option<String> {
    const FNV_OFFSET: u32 = 0x811c_9dc5;
    const FNV_PRIME: u32 = 0x0100_0193;
    let shortest_line = items.bytes().take_while(|byte| *byte == b' ').count() + "0,\n".len();
    if items.len() <= MAX_ITEMS * shortest_line {
        return None;
    }
    let (mut count, mut number, mut hash) = (0, 0, FNV_OFFSET);
    // Tests are usually not optimised, and an iterator would then cost a call for each byte.
    let mut rest = items.as_bytes();
    while let [byte, others @ ..] = rest {
        match *byte {
            b' ' | b'\n' => {}
            digit @ b'0'..=b'9' if number < 256 => number = 10 * number + u32::from(digit - b'0'),
            b',' if number < 256 => {
                hash = (hash ^ number).wrapping_mul(FNV_PRIME);
                (count, number) = (count + 1, 0);
            }
            _ => return None,
        }
        rest = others;
    }
    (count > MAX_ITEMS).then(|| {
        let first: Vec<&str> = items.split_whitespace().take(SHOWN_ITEMS).collect();
        format!("[{} … {count} items, hash {hash:08x}]", first.join(" "))
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::super::changes;
    use super::*;

    #[test]
    fn a_change_anywhere_in_a_buffer_is_one_change_under_its_path() {
        let state = |last: u8| {
            let buffer = [vec![7; 1_199], vec![last]].concat();
            with_short_buffers(&format!("{:#?}", BTreeMap::from([(5, [buffer])])))
        };
        assert!(state(0).contains("[7, 7, 7, 7, … 1200 items, hash "), "{}", state(0));
        let paths: Vec<_> = changes(&state(0), &state(1)).into_iter().map(|it| it.path).collect();
        assert_eq!(paths, ["5[0]"]);
    }

    #[test]
    fn other_lists_are_kept() {
        let printed = format!("{:#?}", ([1; MAX_ITEMS], [256; 300], [u64::MAX; 300], ["]["; 300]));
        assert_eq!(with_short_buffers(&printed), printed);
    }
}
