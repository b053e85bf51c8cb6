//! Compiles `clients.admin`, which names the operations that stop early and need not be answered.

use sim_core::Time;
use sim_core::internal::plan::AdminRequests;

use super::clients::operation;
use super::diagnostics::{Diagnostics, section};
use crate::error::suggestion::set;
use crate::read::schema::ScenarioDocument;

pub(super) fn admin_requests(
    diagnostics: &mut Diagnostics<'_>,
    operations: &'static [&'static str],
    document: &ScenarioDocument,
) -> Option<AdminRequests> {
    let at = section(&document.clients)?.admin.as_ref()?;
    let spec = at.value.as_ref()?;
    let until = diagnostics.instant(&spec.until).unwrap_or(Time::MAX);
    if spec.operations.is_none() {
        let what = "`admin` is missing the required key `operations`";
        return diagnostics.reject(&at.span, what, set("operations", *operations.last()?));
    }
    let names = &section(&spec.operations)?.0;
    let listed = names.iter().filter_map(|name| operation(diagnostics, operations, name));
    Some(AdminRequests::new(listed.collect(), until))
}
