//! Errors and warnings, and suggestions for misspelt names.

/// An error or a warning about a compose project.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Diagnostic {
    /// The problem, which starts with `file:line:column: `.
    pub what: String,
    /// What the user can do about it.
    pub fix: String,
}

/// A key that is accepted, but not simulated.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct IgnoredKey {
    /// The key in backticks, with a qualifier if only some of its values are affected.
    pub name: String,
    /// The file of its first occurrence.
    pub file: std::path::PathBuf,
    /// The line of that occurrence.
    pub line: usize,
}

/// Suggests the name in `known` that is closest to `word`, or returns `fallback` if none is close.
pub(crate) fn suggest<'a>(
    word: &str,
    known: impl IntoIterator<Item = &'a str>,
    fallback: &str,
) -> String {
    let (limit, lowercase) = ((word.len() / 3).clamp(2, 4), word.to_lowercase());
    known
        .into_iter()
        .filter(|name| name.len() <= MAX_NAME_BYTES && name.len().abs_diff(word.len()) <= limit)
        .map(|name| (strsim::levenshtein(&lowercase, &name.to_lowercase()), name))
        .filter(|(distance, _)| *distance <= limit && *distance < word.len())
        .min()
        .map_or_else(|| fallback.into(), |(_, name)| format!("did you mean `{name}`?"))
}

/// Comparing two names takes quadratic time.
const MAX_NAME_BYTES: usize = 100;
