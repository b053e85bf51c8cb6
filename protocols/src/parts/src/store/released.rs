//! Supports the released subjects, whose state machine has to remain [`Kv`](crate::kv::Kv).

use crate::appends;
use crate::usage::Usage;

/// Inside an `impl Subject`, copies the items that do not depend on the state machine from another subject.
#[doc(hidden)]
#[macro_export]
macro_rules! same_declarations_as {
    ($other:ty) => {
        const NAME: &'static str = <$other>::NAME;
        const RENAMES: subject::Renames = <$other>::RENAMES;
        const PROMISE: &'static str = <$other>::PROMISE;
        const MESSAGES: &'static [&'static str] = <$other>::MESSAGES;
        const TIMERS: &'static [&'static str] = <$other>::TIMERS;
        const ROLES: &'static [&'static str] = <$other>::ROLES;
        const USAGE: subject::Usage = $crate::store::without_lists(<$other>::USAGE);
        const POINTS: &'static [CoveragePoint] = <$other>::POINTS;
        const SITES: &'static [CoveragePoint] = <$other>::SITES;
        const OPT_IN_PROPERTIES: &'static [&'static str] = <$other>::OPT_IN_PROPERTIES;
        const UNJUDGED: &'static [CoveragePoint] = <$other>::UNJUDGED;
        const CLIENT_DISCARDS_WRONG_REPLIES: bool = <$other>::CLIENT_DISCARDS_WRONG_REPLIES;
        const FAULT_MODEL: FaultModel = <$other>::FAULT_MODEL.with_substitutes(&[]);
        const FLAWS: &'static [subject::Flaw] = <$other>::FLAWS;
        const MUTANTS: &'static [&'static str] = <$other>::MUTANTS;

        fn quorum(cluster: &Cluster<subject::ConfigOf<Self>>) -> usize {
            <$other>::quorum(cluster)
        }

        fn liars(cluster: &Cluster<subject::ConfigOf<Self>>) -> usize {
            <$other>::liars(cluster)
        }

        fn review(review: &mut ConfigDiagnostics<'_, subject::ConfigOf<Self>>) {
            <$other>::review(review);
        }

        fn fault_model_for(cluster: &Cluster<subject::ConfigOf<Self>>) -> FaultModel {
            <$other>::fault_model_for(cluster).with_substitutes(&[])
        }
    };
}

/// Removes the requests for lists, which come last.
#[must_use]
pub const fn without_lists(usage: Usage) -> Usage {
    let kept = usage.requests.len() - appends::OPERATIONS.names.len();
    usage.requests(usage.requests.split_at(kept).0)
}
