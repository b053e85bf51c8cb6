//! Keeps the values that come from the environment of `sim` out of everything that it shows or stores.
//!
//! Like that environment, the list belongs to the process. Only text for people and names of files are masked, so it has no
//! effect on a run.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{PoisonError, RwLock};

use crate::inputs;

/// A shorter text can be guessed, and masking it would garble numbers and words that only happen to contain it.
const SHORTEST: usize = 4;

static SECRETS: RwLock<Secrets> = RwLock::new(Secrets::NONE);

/// Declares the value of an environment variable, so that it is [masked] from now on.
pub fn declare(name: &str, value: &str) {
    SECRETS.write().unwrap_or_else(PoisonError::into_inner).add(name, value);
    // A hash would let anybody test guesses of a password.
    inputs::declare(&input(name), "set");
}

/// Returns what the [inputs] of a run call a declared variable.
#[must_use]
pub fn input(name: &str) -> PathBuf {
    format!("the environment variable {name}").into()
}

/// Replaces each declared value with `${NAME}`. Call this before shortening a text, which could cut a value in two.
#[must_use]
pub fn masked(text: &str) -> Cow<'_, str> {
    SECRETS.read().unwrap_or_else(PoisonError::into_inner).mask(text)
}

/// Restores the name of a file that was [masked], with the values of this process.
#[must_use]
pub fn unmasked(text: &str) -> String {
    let secrets = SECRETS.read().unwrap_or_else(PoisonError::into_inner);
    let pairs = secrets.values.iter().map(|(reference, value)| (&**reference, &**value));
    replaced(text, &Vec::from_iter(pairs)).into_owned()
}

struct Secrets {
    /// The value for each `${NAME}`.
    values: BTreeMap<String, String>,
    /// The `${NAME}` for each form in which a value can appear.
    forms: BTreeMap<String, String>,
}

impl Secrets {
    const NONE: Self = Self { values: BTreeMap::new(), forms: BTreeMap::new() };

    fn add(&mut self, name: &str, value: &str) {
        let reference = format!("${{{name}}}");
        // A log has the lines of a private key one by one, and a trace escapes the bytes of a write.
        for part in value.lines().chain([value]).map(str::trim).filter(|it| it.len() >= SHORTEST) {
            for form in [part.into(), part.as_bytes().escape_ascii().to_string()] {
                self.forms.entry(form).or_insert_with(|| reference.clone());
            }
        }
        self.values.insert(reference, value.trim().into());
    }

    fn mask<'a>(&self, text: &'a str) -> Cow<'a, str> {
        let pairs = self.forms.iter().map(|(form, reference)| (&**form, &**reference));
        replaced(text, &Vec::from_iter(pairs))
    }
}

/// Replaces the longest match at each position, in one pass, so that no replacement is searched again.
fn replaced<'a>(text: &'a str, pairs: &[(&str, &str)]) -> Cow<'a, str> {
    let present = Vec::from_iter(pairs.iter().filter(|(old, _)| text.contains(old)));
    if present.is_empty() {
        return text.into();
    }
    let (mut result, mut rest) = (String::new(), text);
    while let Some(first) = rest.chars().next() {
        let matches = present.iter().filter(|(old, _)| rest.starts_with(old));
        let (length, new) = match matches.max_by_key(|(old, _)| old.len()) {
            Some((old, new)) => (old.len(), *new),
            None => (first.len_utf8(), &rest[..first.len_utf8()]),
        };
        result += new;
        rest = &rest[length..];
    }
    result.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_form_of_a_value_is_masked_once() {
        let mut secrets = Secrets::NONE;
        let values = [("A", "LONG"), ("LONG", "LONGER"), ("KEY", "one'é\nline two\n"), ("N", "80")];
        values.into_iter().for_each(|(name, value)| secrets.add(name, value));
        assert_eq!(secrets.mask("ü -pLONGER:80 LONG"), "ü -p${LONG}:80 ${A}");
        assert_eq!(secrets.mask(r"line two, one\'\xc3\xa9\nline two"), "${KEY}, ${KEY}");
    }
}
