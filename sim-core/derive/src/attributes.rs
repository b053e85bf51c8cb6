//! Reads the attributes and comments of a declaration.

use syn::{Attribute, Expr, ExprLit, Lit, Meta, MetaNameValue};

/// Returns the attributes with the given name.
pub(super) fn of_name<'a>(
    attributes: &'a [Attribute],
    name: &str,
) -> impl Iterator<Item = &'a Attribute> {
    attributes.iter().filter(move |attribute| attribute.path().is_ident(name))
}

/// Returns the first paragraph of the doc comment, with its first letter in lower case and no final full stop.
pub(super) fn first_paragraph(attributes: &[Attribute]) -> Option<String> {
    let lines = of_name(attributes, "doc").map_while(|attribute| match &attribute.meta {
        Meta::NameValue(MetaNameValue {
            value: Expr::Lit(ExprLit { lit: Lit::Str(line), .. }),
            ..
        }) => Some(line.value().trim().to_owned()).filter(|line| !line.is_empty()),
        _ => None,
    });
    let paragraph = lines.collect::<Vec<_>>().join(" ");
    let sentence = paragraph.strip_suffix('.').unwrap_or(&paragraph);
    let mut letters = sentence.chars();
    let first = letters.next()?;
    Some(first.to_lowercase().chain(letters).collect())
}

/// Converts `CountsOldVotes` to `counts_old_votes`, in the same way as serde's `rename_all`.
pub(super) fn snake_case(name: &str) -> String {
    let mut snake = String::new();
    for letter in name.chars() {
        if letter.is_uppercase() && !snake.is_empty() {
            snake.push('_');
        }
        snake.extend(letter.to_lowercase());
    }
    snake
}
