//! Applies the fixes suggested by error messages to a scenario's text, so that tests can check that each fix works.

use std::ops::Range;

use sim_yaml::{Node, Value};

use crate::error::suggestion::{APPENDED, EditSet, ScenarioEdit};
use crate::error::{ScenarioDiagnostic, ScenarioErrors};
use crate::read::splice::{self, TextReplacement, follow, path_to};
use crate::read::yaml;

/// Returns the text of each error, consisting of its message and its suggested fix.
#[must_use]
pub fn messages(errors: &ScenarioErrors) -> Vec<String> {
    errors.parts().1.iter().map(ScenarioDiagnostic::text).collect()
}

/// Applies the suggested fixes for each error. Returns each error's message, together with a list of corrected scenario
/// texts for each alternative fix. A list normally has one element, but a fix that offers a choice of names produces
/// one text per name.
#[must_use]
pub fn corrected(errors: &ScenarioErrors) -> Vec<(String, Vec<Vec<String>>)> {
    let (text, problems) = errors.parts();
    let after = |problem: &ScenarioDiagnostic| {
        let changes = problem.changes().iter();
        (problem.text(), changes.map(|change| applied(text, problem, change)).collect())
    };
    problems.iter().map(after).collect()
}

fn applied(text: &str, problem: &ScenarioDiagnostic, change: &EditSet) -> Vec<String> {
    if let [ScenarioEdit::Choose(names)] = &change[..] {
        let written = names.iter().map(|name| vec![ScenarioEdit::Write(name.clone())]);
        return written.flat_map(|change| applied(text, problem, &change)).collect();
    }
    // If the YAML cannot be parsed, use an empty tree. Fixes for syntax errors only need the text.
    let tree =
        yaml::parse(text).unwrap_or(Node { value: Value::Null, span: 0..0, borrowed: false });
    let here = ErrorLocation { text, tree: &tree, span: problem.span.clone().unwrap_or(0..0) };
    let splices: Option<Vec<TextReplacement>> =
        change.iter().map(|edit| here.splice(edit)).collect();
    let Some(mut splices) = splices else { return Vec::new() };
    splices.sort_by_key(|splice| std::cmp::Reverse(splice.at.start));
    vec![splices.iter().fold(text.to_owned(), |text, splice| splice.applied_to(&text))]
}

/// The position of an error in a scenario. The edits in a suggested fix are interpreted relative to this position.
struct ErrorLocation<'a> {
    text: &'a str,
    tree: &'a Node,
    span: Range<usize>,
}

impl ErrorLocation<'_> {
    fn splice(&self, edit: &ScenarioEdit) -> Option<TextReplacement> {
        let (path, is_key) = path_to(self.text, self.tree, &self.span);
        let node = follow(self.tree, &path)?;
        match edit {
            ScenarioEdit::Splice(at, with) => {
                Some(TextReplacement { at: at.clone(), with: with.clone() })
            }
            ScenarioEdit::SetAt(path, value) => match path.split_last() {
                Some((last, list)) if last == APPENDED => self.append(list, value),
                _ => self.set(path, value),
            },
            ScenarioEdit::Write(with) => match node.value {
                Value::Null | Value::List(_) | Value::Map(_)
                    if !is_key && node.span == self.span =>
                {
                    self.set(&path, with)
                }
                // A block scalar cannot be edited in place, so replace the whole value.
                Value::Scalar { ref text, .. } if text.contains('\n') => self.set(&path, with),
                _ => Some(TextReplacement { at: self.span.clone(), with: with.clone() }),
            },
            ScenarioEdit::Choose(_) => None,
            ScenarioEdit::Set(key, value) => {
                let mut map = &path[..path.len() - usize::from(is_key)];
                while !matches!(follow(self.tree, map)?.value, Value::Map(_) | Value::Null) {
                    map = map.split_last()?.1;
                }
                self.set(&[map, std::slice::from_ref(key)].concat(), value)
            }
            ScenarioEdit::Remove(key) => {
                let maps = (0..=path.len()).rev().map(|depth| &path[..depth]);
                let mut with_it = maps
                    .filter(|map| follow(self.tree, map).is_some_and(|map| map.get(key).is_some()));
                self.remove(&[with_it.next()?, std::slice::from_ref(key)].concat())
            }
            ScenarioEdit::RemoveAt(path) => self.remove(path),
            ScenarioEdit::Cut if !is_key && node.text().is_some() && node.span != self.span => {
                Some(self.cut_word())
            }
            ScenarioEdit::Cut => self.remove(&path),
            ScenarioEdit::CutEntry => {
                let is_entry = |depth: &usize| {
                    let above = follow(self.tree, &path[..depth - 1]);
                    above.is_some_and(|above| matches!(above.value, Value::List(_)))
                };
                let depth = (1..=path.len()).rev().find(is_entry)?;
                self.remove(&path[..depth])
            }
        }
    }

    fn set(&self, path: &[String], value: &str) -> Option<TextReplacement> {
        let path: Vec<&str> = path.iter().map(String::as_str).collect();
        splice::set(self.text, self.tree, &path, value).ok()
    }

    /// Appends a name to a list in the scenario. This also works if the list is missing, or is written as a single name
    /// without brackets.
    fn append(&self, list: &[String], name: &str) -> Option<TextReplacement> {
        let names = follow(self.tree, list).map(|names| match &names.value {
            Value::List(items) => items.iter().map(sim_yaml::in_brackets).collect(),
            _ => vec![sim_yaml::in_brackets(names)],
        });
        let names = names.into_iter().flatten().chain([name.to_owned()]);
        self.set(list, &format!("[{}]", names.collect::<Vec<_>>().join(", ")))
    }

    fn remove(&self, path: &[String]) -> Option<TextReplacement> {
        splice::remove(self.text, self.tree, path)
    }

    /// Removes a name and its comma from a comma-separated string such as `A,B`.
    fn cut_word(&self) -> TextReplacement {
        let Range { start, end } = self.span;
        let before = self.text[..start].trim_end();
        let at = match before.strip_suffix(',') {
            Some(before) => before.len()..end,
            None => {
                let rest = &self.text[end..];
                let kept = rest.trim_start().strip_prefix(',').map_or(rest, str::trim_start);
                start..self.text.len() - kept.len()
            }
        };
        TextReplacement { at, with: String::new() }
    }
}
