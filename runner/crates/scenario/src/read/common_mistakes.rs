//! Better error messages for common mistakes: syntax borrowed from other tools (`1,000/s`, `[1ms, 10ms]`, `${RATE}`),
//! and misplaced or misnamed keys.

mod keys;
mod quantities;

use sim_yaml::{Node, Value};

pub(crate) use self::quantities::of_commas;
use self::quantities::{dashed, ends, seeds};
use crate::error::ScenarioDiagnostic;
use crate::error::suggestion::{ScenarioEdit, SuggestedFix, write};
use crate::read::splice::{follow, path_to};

/// Rewords errors that are caused by common mistakes. Also drops the "missing key" error if the key is present under a
/// wrong name.
pub(crate) fn reword_errors(
    text: &str,
    tree: &Node,
    problems: Vec<ScenarioDiagnostic>,
) -> Vec<ScenarioDiagnostic> {
    let reword =
        |problem: ScenarioDiagnostic| common_mistake(text, tree, &problem).unwrap_or(problem);
    let mut problems: Vec<ScenarioDiagnostic> = problems.into_iter().map(reword).collect();
    let place = |problem: &ScenarioDiagnostic| Some(path_to(text, tree, problem.span.as_ref()?));
    let mut renamed: Vec<(Vec<String>, String)> = Vec::new();
    for problem in &problems {
        if let (Some((mut path, true)), Some([ScenarioEdit::Write(name)])) =
            (place(problem), problem.changes().first().map(Vec::as_slice))
        {
            path.pop();
            renamed.push((path, name.clone()));
        }
    }
    let is_there = |problem: &ScenarioDiagnostic| {
        let Some([ScenarioEdit::Set(key, _)]) = problem.changes().first().map(Vec::as_slice) else {
            return false;
        };
        let named = renamed.iter().filter(|(_, name)| name == key);
        place(problem).is_some_and(|(path, _)| named.into_iter().any(|(map, _)| *map == path))
    };
    problems.retain(|problem| !is_there(problem));
    problems
}

fn common_mistake(
    text: &str,
    tree: &Node,
    problem: &ScenarioDiagnostic,
) -> Option<ScenarioDiagnostic> {
    let span = problem.span.clone()?;
    let (path, is_key) = path_to(text, tree, &span);
    let (key, above) = path.split_last()?;
    let section = follow(tree, above)?;
    if let Some(range) = ends(section)
        && ["min", "max", "from", "to"].contains(&key.as_str())
    {
        return Some(ScenarioDiagnostic::at(section.span.clone(), IS_A_RANGE).help(write(range)));
    }
    let (what, suggestion) = if is_key {
        keys::misplaced(text, (section, key), above, &span)?
    } else {
        let node = follow(tree, &path).filter(|node| node.span == span)?;
        let path: Vec<&str> = path.iter().map(String::as_str).collect();
        value(node, &path, problem)?
    };
    Some(ScenarioDiagnostic::at(span, what).help(suggestion))
}

const IS_A_RANGE: &str = "a range must be written as two values separated by `..`";

fn value(
    node: &Node,
    path: &[&str],
    problem: &ScenarioDiagnostic,
) -> Option<(String, SuggestedFix)> {
    let found = match &node.value {
        Value::Scalar { text, .. } => scalar(text, path)?,
        Value::List(items) if path == ["run", "seeds"] => {
            ("`seeds` must be a count or a range, not a list", seeds(items)?)
        }
        Value::List(items) => {
            let names: Vec<&str> = items.iter().map(Node::text).collect::<Option<_>>()?;
            match (&names[..], example_of(path)) {
                (names, Some(example)) => (HAS_VALUES, with_values(names, example)),
                // This problem is about the item, so a list is allowed.
                ([one], None) if problem.text().starts_with(&format!("`{one}`")) => return None,
                ([one], None) => ("a list is not allowed here", write(*one)),
                ([from, to], None) if may_be_a_range(problem) => {
                    (IS_A_RANGE, write(format!("{from}..{to}")))
                }
                _ => return None,
            }
        }
        Value::Map(_) if matches!(path, ["faults" | "script" | "schedule"]) => {
            let entry = sim_yaml::in_brackets(node);
            let help = write(format!("[{entry}]")).in_words("start each entry with `- `");
            ("expected a list of entries", help)
        }
        Value::Map(_) if may_be_a_range(problem) => (IS_A_RANGE, write(ends(node)?)),
        Value::Map(_) | Value::Null => return None,
    };
    Some((found.0.into(), found.1))
}

fn scalar(text: &str, path: &[&str]) -> Option<(&'static str, SuggestedFix)> {
    if text.contains("${") {
        let value = format!("--set {}=…", path.join("."));
        let help = format!("write the literal value, or pass it on the command line: `{value}`");
        return Some(("variables are not expanded in scenarios", help.into()));
    }
    if path == ["expect"] {
        let list = write(format!("{{ always: [{text}] }}"));
        return Some(("`expect` must be a map that contains lists of properties", list));
    }
    if let Some(example) = example_of(path) {
        return Some((HAS_VALUES, with_values(&[text], example)));
    }
    let is_date = text.split('-').filter(|part| !part.is_empty()).count() > 2;
    if let Some(range) = dashed(text).filter(|_| !is_date) {
        return Some((IS_A_RANGE, write(range)));
    }
    Some(("a number cannot contain a comma", of_commas(text)?))
}

/// Returns whether the setting that caused `problem` accepts a range written with `..`.
fn may_be_a_range(problem: &ScenarioDiagnostic) -> bool {
    let notations = problem.changes().iter().flatten().filter_map(|edit| match edit {
        ScenarioEdit::Choose(notations) => Some(notations),
        _ => None,
    });
    notations.flatten().any(|notation| notation.contains(".."))
}

const HAS_VALUES: &str = "expected a map from names to values";

fn with_values(names: &[&str], example: &str) -> SuggestedFix {
    let entries: Vec<String> = names.iter().map(|name| format!("{name}: {example}")).collect();
    write(format!("{{ {} }}", entries.join(", ")))
}

/// If `path` refers to a map from names to values, returns an example of a valid value for an entry.
fn example_of(path: &[&str]) -> Option<&'static str> {
    const MAPS: [([&str; 2], &str); 4] = [
        (["expect", "eventually"], "2s"),
        (["expect", "often"], "5%"),
        (["clients", "mix"], "1"),
        (["network", "scheduler"], "10ms"),
    ];
    MAPS.iter().find(|(map, _)| path == map).map(|(_, example)| *example)
}
