//! Compiles `expect.may_lose`, which lists the exemptions from `state_is_restored`.

use sim_core::internal::check::builtin::STATE_IS_RESTORED;
use sim_core::internal::check::durability::Exemption;

use super::diagnostics::{Diagnostics, section};
use crate::model::expect::ExpectedProperties;
use crate::model::vocabulary::ProtocolVocabulary;
use crate::read::schema::ScenarioDocument;

/// Returns the exemptions, or `None` if the scenario does not check the property.
pub(super) fn exemptions(
    diagnostics: &mut Diagnostics<'_>,
    document: &ScenarioDocument,
    vocabulary: &ProtocolVocabulary,
    expect: &ExpectedProperties,
) -> Option<Vec<Exemption>> {
    let written = &section(&document.expect)?.may_lose;
    let mut exemptions = Vec::new();
    for entry in section(written).into_iter().flat_map(|list| &list.0) {
        let Some(text) = &entry.value else { continue };
        match Exemption::parse(text) {
            Some(exemption) if exemptions.contains(&exemption) => {}
            Some(exemption) => exemptions.push(exemption),
            None => diagnostics.error(
                &entry.span,
                format!("`{text}` is not a valid entry of `may_lose`"),
                "the forms are `field NAME`, `record KIND`, `record KIND when sending MESSAGE` and \
                 `record KIND after failed sync`",
            ),
        }
    }
    let is_checked = expect.checks(STATE_IS_RESTORED) && vocabulary.is_built_in(STATE_IS_RESTORED);
    if let Some(written) = written.as_ref().filter(|_| !is_checked) {
        let what = format!("`may_lose` has no effect without `{STATE_IS_RESTORED}`");
        let help = "list that property under `always`, or remove `may_lose`";
        diagnostics.warn(&written.span, what, help);
    }
    is_checked.then_some(exemptions)
}
