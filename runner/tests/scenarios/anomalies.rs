//! Tests that a run's report names the anomaly that a flaw causes, by which a sweep groups its failures.

use sim_runner::Catalogue;
use sim_scenario::ScenarioSource;

#[test]
fn known_flaws_have_their_anomalies() {
    for (flaw, anomaly) in [
        ("raft/flaws/no_read_index", Some("stale read")),
        ("erasure_code/flaws/reads_partial_writes", Some("stale read")),
        ("erasure_code/flaws/mixes_versions", Some("garbage read")),
        ("multi_paxos/flaws/retry_applied_again", Some("wrong reply")),
        ("lock_manager/flaws/retry_not_deduplicated", Some("duplicate write")),
        ("lock_manager/flaws/no_fencing", Some("lost update")),
        ("percolator/flaws/reads_ignore_locks", Some("read skew")),
        ("table_commits/flaws/retry_uses_stale_reads", Some("write skew")),
        ("table_commits/flaws/retry_not_deduplicated", Some("future read")),
        ("raft/flaws/vote_not_durable", None),
    ] {
        let path = format!("{}/../scenarios/{flaw}.yaml", env!("CARGO_MANIFEST_DIR"));
        let scenario =
            ScenarioSource::read(path).and_then(|source| Catalogue::standard().prepare(&source));
        let report = scenario.unwrap_or_else(|errors| panic!("{errors}")).worker().run(0);
        let (_, evidence) = report.violated().unwrap_or_else(|| panic!("{flaw} passes"));
        assert_eq!(report.anomaly(), anomaly, "{flaw}: {evidence}");
    }
}
