//! Finds the rows of a table whose fault met nothing, so that their figures are not read as evidence.

use serde::Serialize;
use sim_run::report::service::SweepService;
use sim_scenario::each::RowSubject;

/// Why the fault of a row had no effect.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(into = "&'static str")]
pub enum NoEffect {
    /// Its service exchanged no data in the row without a fault.
    UnusedService,
    /// Its full disk refused no write.
    NoRefusedWrite,
}

impl NoEffect {
    /// What a table shows instead of the figures.
    pub(super) const LABEL: &str = "no effect";

    /// Examines the facts of a row, and those of the `first` row.
    pub fn of(
        subject: RowSubject,
        first: Option<&SweepService>,
        own: Option<&SweepService>,
    ) -> Option<Self> {
        let (first, own) = (first?.usage.as_ref()?, own?);
        let is_unused = subject.node.is_some_and(|node| first.unused_services.contains(&node.0));
        // A service can also matter through a volume, or through the others that its row stops.
        if is_unused && own.notable_outage().is_none() {
            return Some(Self::UnusedService);
        }
        (subject.is_full_disk && !own.usage.as_ref()?.has_disk_error)
            .then_some(Self::NoRefusedWrite)
    }

    /// Gives the reason for the rows of these nodes.
    pub(super) fn describe(self, nodes: &str) -> String {
        match self {
            Self::UnusedService => {
                format!("the tests never used {nodes}, which exchanged no data in the first row")
            }
            Self::NoRefusedWrite => format!("the full disk of {nodes} refused no write"),
        }
    }
}

/// The name in JSON and CSV.
impl From<NoEffect> for &'static str {
    fn from(reason: NoEffect) -> Self {
        match reason {
            NoEffect::UnusedService => "unused_service",
            NoEffect::NoRefusedWrite => "no_refused_write",
        }
    }
}
