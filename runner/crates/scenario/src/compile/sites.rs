//! Resolves the names of `buggify` sites. These are places where a protocol can be made to take a legal but unlikely
//! code path.

use super::diagnostics::Diagnostics;
use crate::error::suggestion::{SuggestedFix, did_you_mean, remove, write};
use crate::read::de::{OneOrMore, Spanned};
use crate::read::schema::{OptionalField, RandomFaultsSpec};

/// Compiles `swarm.faults.buggify`, which specifies the `buggify` sites that may be enabled at random. Its value is
/// either a list of site names or `all`.
pub(super) fn random_sites(
    diagnostics: &mut Diagnostics<'_>,
    sites: &[&'static str],
    faults: Option<&RandomFaultsSpec>,
) -> Vec<&'static str> {
    let Some(faults) = faults else { return Vec::new() };
    let names = faults.buggify.as_ref().and_then(|field| field.value.as_ref());
    let all = names.is_some_and(|names| {
        matches!(&names.0[..], [one] if one.value.as_deref() == Some(ALL)) && !sites.is_empty()
    });
    if all { sites.to_vec() } else { named(diagnostics, sites, &faults.buggify, remove("buggify")) }
}

/// Resolves a list of site names. `without` is the fix to suggest if the protocol has no sites.
pub(super) fn named(
    diagnostics: &mut Diagnostics<'_>,
    sites: &[&'static str],
    field: &OptionalField<OneOrMore<Spanned<String>>>,
    without: SuggestedFix,
) -> Vec<&'static str> {
    if let Some(Spanned { span, value: Some(names) }) = field
        && names.0.is_empty()
    {
        let help = sites.first().map_or_else(|| "remove it".into(), |site| write(*site));
        diagnostics.error(span, "expected the name of a buggify site", help);
    }
    diagnostics.names(field, |diagnostics, name| {
        let text = name.value.as_deref()?;
        let found = sites.iter().find(|site| **site == text).copied();
        if found.is_none() {
            let help = match sites {
                [] => without.clone().because("this protocol does not define any buggify sites"),
                _ => did_you_mean(text, sites.iter().copied(), "The sites are"),
            };
            diagnostics.error(&name.span, format!("unknown buggify site `{text}`"), help);
        }
        found
    })
}

const ALL: &str = "all";
