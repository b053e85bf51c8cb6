//! Decides whether a scenario lets the runs that check liveness have administrative requests.

use sim_core::internal::check::builtin;
use sim_core::subject::{FaultClass, PermanentCrashTolerance};
use sim_yaml::Node;

use super::model::ConfiguredModel;
use super::properties::written_limits;
use crate::model::preset::AdminSource;
use crate::model::tree::at;
use crate::read::schema::ScenarioDocument;

impl AdminSource {
    /// `deaths` is what the protocol tolerates in any scenario.
    pub(super) fn of(
        written: &Node,
        document: &ScenarioDocument,
        model: &ConfiguredModel,
        deaths: PermanentCrashTolerance,
    ) -> Self {
        let has = |path: &[&str]| at(written, path).is_some();
        // A change may come to depend on a node that the scenario takes away. If the protocol needs all nodes anyway,
        // a scenario that names one of its liveness properties asks what happens then.
        let accepts_loss = deaths == PermanentCrashTolerance::None
            && written_limits(document).any(|(name, _)| name != builtin::REPLY);
        let may_lack_node = (model.loses_node || has(&["expect", "core"])) && !accepts_loss;
        // Such a protocol may only finish a change when further requests arrive.
        let may_lack_requests =
            has(&["clients", "until"]) && !model.faults.tolerates(FaultClass::SilentClients);
        if has(&["clients", "admin"]) || may_lack_node || may_lack_requests {
            return Self::None;
        }
        if has(&["clients", "mix"]) { Self::WrittenMix } else { Self::Drawn }
    }
}
