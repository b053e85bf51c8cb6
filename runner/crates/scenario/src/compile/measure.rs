//! Compiles `measure`, `expect.measured` and `run.until`.

use sim_core::internal::engine::ProtocolMetadata;

use super::diagnostics::{Diagnostics, section};
use super::expect::suggest_workload;
use crate::error::ScenarioDiagnostic;
use crate::error::suggestion::{cut, did_you_mean};
use crate::model::node_kind::NodeKind;
use crate::model::quantity::{ExpectedRange, QuantityKind};
use crate::model::vocabulary::{COMMON, FACTS, ProtocolVocabulary};
use crate::read::de::{OneOrMore, Spanned};
use crate::read::schema::{OptionalField, ScenarioDocument};

/// Returns the coverage points and quantities that the scenario measures, with duplicates removed.
pub(super) fn measure(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
    (vocabulary, kind): (&ProtocolVocabulary, NodeKind),
) -> Vec<&'static str> {
    diagnostics.names(&document.measure, |diagnostics, name| {
        quantity(diagnostics, document, (vocabulary, kind), name)
    })
}

/// Compiles `expect.measured`, which gives the expected range of each quantity.
pub(super) fn expected(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
    (vocabulary, kind): (&ProtocolVocabulary, NodeKind),
    metadata: &ProtocolMetadata,
) -> Vec<ExpectedRange> {
    let entries = section(&document.expect).and_then(|expect| section(&expect.measured));
    let mut expected = Vec::new();
    for (name, values) in entries.map_or(&[][..], |entries| &entries.0) {
        let quantity = quantity(diagnostics, document, (vocabulary, kind), name);
        let Some((name, text)) = quantity.zip(values.value.as_ref()) else { continue };
        match ExpectedRange::read(name, QuantityKind::of(name, metadata), &text.0) {
            Ok(values) => expected.push(values),
            Err(why) => diagnostics
                .problems
                .push(ScenarioDiagnostic::from_text(&why).placed(values.span.clone())),
        }
    }
    expected
}

/// Compiles `run.until`, which lists the coverage points that end a run early.
pub(super) fn until(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
    vocabulary: &ProtocolVocabulary,
) -> Vec<&'static str> {
    let until: &OptionalField<OneOrMore<Spanned<String>>> =
        section(&document.run).map_or(&None, |run| &run.until);
    diagnostics.names(until, |diagnostics, name| {
        find(diagnostics, vocabulary, name, "coverage point", &vocabulary.points)
    })
}

/// Looks up a coverage point or measured quantity by name. If the quantity is computed from client requests, this also
/// checks that the scenario sends requests.
fn quantity(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
    (vocabulary, kind): (&ProtocolVocabulary, NodeKind),
    name: &Spanned<String>,
) -> Option<&'static str> {
    let known: Vec<&'static str> =
        vocabulary.quantities.iter().chain(&vocabulary.points).copied().collect();
    let found = find(diagnostics, vocabulary, name, "coverage point or quantity", &known)?;
    let has_requests = document.clients.is_some() || document.script.is_some();
    // The runs of a smoke test count as requests in the facts.
    let facts = FACTS.iter().filter(|_| !kind.programs().has_scheduled_tests);
    let needs_requests = COMMON.iter().chain(facts).any(|[common, _]| *common == found);
    if !has_requests && needs_requests && vocabulary.quantities.contains(&found) {
        diagnostics.error(
            &name.span,
            "cannot measure this quantity without client requests",
            suggest_workload(),
        );
    }
    Some(found)
}

fn find(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    name: &Spanned<String>,
    sort: &str,
    known: &[&'static str],
) -> Option<&'static str> {
    let text = name.value.as_deref()?;
    if let Some(found) = known.iter().find(|known| **known == text) {
        return Some(found);
    }
    if vocabulary.always.contains(&text) || vocabulary.eventually.contains(&text) {
        let help = cut().because("to check a property, list it under `expect`");
        return diagnostics.reject(
            &name.span,
            format!("`{text}` is a property, not a {sort}"),
            help,
        );
    }
    let help = did_you_mean(text, known.iter().copied(), "The choices are");
    diagnostics.reject(&name.span, format!("unknown {sort} `{text}`"), help)
}
