//! Finds the words and fields of values that `Debug` has printed on one line.

use sim_core::internal::debug_tree::DebugTree;

/// Values are not examined below this depth, which keeps the time linear in their length.
pub(super) const MAX_DEPTH: usize = 8;

/// Whether the children of a [split line](DebugTree::split_line) are the fields of a struct. A map has no space after
/// its brace.
pub(super) fn is_struct(value: &DebugTree<'_>) -> bool {
    value.head.ends_with('{') && value.children[0].source.starts_with(' ')
}

/// Returns the identifier at the start of a text.
pub(super) fn first_word(text: &str) -> &str {
    text.split(|letter: char| !letter.is_alphanumeric() && letter != '_').next().unwrap_or_default()
}

/// Splits a text into names, numbers, versions such as `1/A`, and request IDs such as `c1#7`.
pub(super) fn words(text: &str) -> impl Iterator<Item = &str> {
    let is_separator =
        |letter: char| !letter.is_alphanumeric() && !matches!(letter, '_' | '#' | '/' | '@');
    text.split(is_separator).filter(|word| !word.is_empty())
}

/// Returns the words by which data can be recognised elsewhere. Two small numbers are too often equal by chance.
pub(super) fn values(text: &str) -> impl Iterator<Item = &str> {
    words(text).filter(|word| {
        let digits = word.bytes().filter(u8::is_ascii_digit).count();
        digits > 3 || (1..word.len()).contains(&digits)
    })
}

/// Removes the indices and keys from a path: `log[3].term` becomes `log.term`.
pub(super) fn field_name(path: &str) -> String {
    let is_name = |part: &&str| {
        part.len() > 1 && part.bytes().all(|letter| letter.is_ascii_lowercase() || letter == b'_')
    };
    path.split(['.', '[', ']']).filter(is_name).collect::<Vec<_>>().join(".")
}

/// Splits a value into the innermost fields of its structs, each with its full path.
pub(super) fn leaves<'a>(path: &str, value: &'a str) -> Vec<(String, &'a str)> {
    let (mut leaves, mut open) = (Vec::new(), vec![(path.to_owned(), value, 0)]);
    while let Some((path, value, depth)) = open.pop() {
        let fields = DebugTree::split_line(value).filter(|it| {
            depth < MAX_DEPTH
                && is_struct(it)
                && it.has_named_children()
                && it.after_brackets().is_empty()
        });
        for field in fields.iter().flat_map(|it| &it.children) {
            open.push((format!("{path}.{}", field.name), field.head, depth + 1));
        }
        leaves.push((path, fields.map_or(value, |it| it.before_brackets())));
    }
    leaves
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_field_of_a_short_struct_has_its_own_path() {
        let found = leaves("role", r#"Primary { acked: 3, waiting: ["}", 2] }"#);
        let found: Vec<_> = found.iter().map(|(path, value)| (&**path, value.trim())).collect();
        assert_eq!(
            found,
            [("role", "Primary"), ("role.waiting", r#"["}", 2]"#), ("role.acked", "3")]
        );
    }

    #[test]
    fn small_numbers_do_not_identify_data() {
        let found: Vec<_> = values("Put(c1#2, term 3, x = 1000002 at 1/A)").collect();
        assert_eq!(found, ["c1#2", "1000002", "1/A"]);
    }
}
