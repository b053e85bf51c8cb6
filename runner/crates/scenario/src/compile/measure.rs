//! Compiles `measure`, `expect.measured` and `run.until`.

use sim_core::engine::Facts;

use super::checker::{Checker, section};
use super::expect::some_requests;
use crate::Problem;
use crate::de::{At, OneOrMore};
use crate::quantity::{Expected, Sort};
use crate::remedy::{cut, meant};
use crate::schema::{Document, Maybe};
use crate::vocabulary::{COMMON, Vocabulary};

/// The coverage points and quantities to measure, without duplicates.
pub(super) fn measure(
    check: &mut Checker<'_>,
    document: &Document,
    words: &Vocabulary,
) -> Vec<&'static str> {
    check.names(&document.measure, |check, name| quantity(check, document, words, name))
}

/// The expected values under `expect.measured`.
pub(super) fn expected(
    check: &mut Checker<'_>,
    document: &Document,
    words: &Vocabulary,
    facts: &Facts,
) -> Vec<Expected> {
    let entries = section(&document.expect).and_then(|expect| section(&expect.measured));
    let mut expected = Vec::new();
    for (name, values) in entries.map_or(&[][..], |entries| &entries.0) {
        let quantity = quantity(check, document, words, name);
        let Some((name, text)) = quantity.zip(values.value.as_ref()) else { continue };
        match Expected::read(name, Sort::of(name, facts), &text.0) {
            Ok(values) => expected.push(values),
            Err(why) => check.problems.push(Problem::from_text(&why).placed(values.span.clone())),
        }
    }
    expected
}

/// The coverage points that end a run early.
pub(super) fn until(
    check: &mut Checker<'_>,
    document: &Document,
    words: &Vocabulary,
) -> Vec<&'static str> {
    let until: &Maybe<OneOrMore<At<String>>> =
        section(&document.run).map_or(&None, |run| &run.until);
    check.names(until, |check, name| find(check, words, name, "coverage point", &words.points))
}

/// Resolves a coverage point or quantity, and checks that the scenario sends requests if the quantity needs them.
fn quantity(
    check: &mut Checker<'_>,
    document: &Document,
    words: &Vocabulary,
    name: &At<String>,
) -> Option<&'static str> {
    let known: Vec<&'static str> = words.quantities.iter().chain(&words.points).copied().collect();
    let found = find(check, words, name, "coverage point or quantity", &known)?;
    let asked = document.clients.is_some() || document.script.is_some();
    if !asked && COMMON.iter().any(|[common, _]| *common == found) {
        check.error(
            &name.span,
            "cannot measure this quantity without client requests",
            some_requests(),
        );
    }
    Some(found)
}

fn find(
    check: &mut Checker<'_>,
    words: &Vocabulary,
    name: &At<String>,
    sort: &str,
    known: &[&'static str],
) -> Option<&'static str> {
    let text = name.value.as_deref()?;
    if let Some(found) = known.iter().find(|known| **known == text) {
        return Some(found);
    }
    if words.always.contains(&text) || words.eventually.contains(&text) {
        let help = cut().because("to check a property, list it under `expect`");
        return check.reject(&name.span, format!("`{text}` is a property, not a {sort}"), help);
    }
    let help = meant(text, known.iter().copied(), "The choices are");
    check.reject(&name.span, format!("unknown {sort} `{text}`"), help)
}
