//! Compiles the `down` section, which limits how many nodes crashes and actions may take down.

use sim_core::internal::plan::{AffectedNodeLimit, CrashLimit};

use super::diagnostics::{Diagnostics, given, section};
use super::swarm::named;
use crate::model::vocabulary::ProtocolVocabulary;
use crate::read::schema::ScenarioDocument;

pub(super) fn crash_limit(
    diagnostics: &mut Diagnostics<'_>,
    vocabulary: &ProtocolVocabulary,
    document: &ScenarioDocument,
) -> Option<CrashLimit> {
    let spec = section(&document.down)?;
    let known: Vec<_> = vocabulary.roles.iter().map(|role| (*role, *role)).collect();
    let unknown = |text: &str| format!("`{text}` is not a role of `{}`", vocabulary.protocol);
    let roles = section(&spec.roles).into_iter().flat_map(|roles| &roles.0);
    let roles = roles.filter_map(|role| named(diagnostics, role, &known, "The roles are", unknown));
    let roles = roles.collect();
    let unknown = |text: &str| format!("`{text}` is not a valid value here");
    let at_most = match &spec.at_most {
        Some(name) => {
            named(diagnostics, name, &AffectedNodeLimit::ALL, "The choices are", unknown)?
        }
        None => AffectedNodeLimit::Minority,
    };
    let mut limit = CrashLimit::new(at_most, roles);
    limit.includes_actions = given(&spec.actions).unwrap_or(true);
    Some(limit)
}
