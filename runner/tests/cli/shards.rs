//! Shards of a sweep, and the result that `sim merge` makes of them.

use std::fs;
#[cfg(target_os = "linux")]
use std::{path::Path, process::Command};

use sim_core::rng::Key;

use super::place::{Place, files};
#[cfg(target_os = "linux")]
use super::place::{SIM, Said};

const RING: &str = "scenarios/ring.yaml";
const AGREE: &str = "scenarios/small/agree.yaml";

/// Runs these shards of a sweep into a folder.
fn run(place: &Place, sweep: &[&str], shards: &[u64], of: u64, out: &str) {
    for number in shards {
        let shard = format!("{number}/{of}");
        let said = place.ring(&[sweep, &["--shard", &shard, "--out", out]].concat()).ends_with(0);
        assert!(said.last_line().starts_with(&format!("shard {shard}: ")), "{}", said.out);
    }
}

#[test]
fn merged_shards_are_the_result_of_one_machine() {
    let place = Place::new();
    let measured = "measure: [went_round]\nexpect:";
    let text = place.read(RING).replace("expect:", measured);
    place.write("scenarios/measured.yaml", &text);
    let flaw = ["--set", "config.flaw=keeps_a_copy", "--max-failures", "2"];
    let sweeps = [
        &["run", RING, "--seeds", "5..65", "--coverage"][..],
        &[&["run", "scenarios/measured.yaml", "--seeds", "90"], &flaw[..]].concat(),
        &["run", AGREE, "--seeds", "3"],
    ];
    for (case, sweep) in (0..).zip(sweeps) {
        let at = |name: &str| format!("{name}-{case}");
        let alone = place.ring(&[sweep, &["--out", &at("alone")]].concat());
        // Any number of shards, in any order, and some of them once more on another machine.
        let mut draw = Key::new(case).draw();
        let of = 1 + draw.below(4);
        let mut shards: Vec<u64> = (1..=of).collect();
        shards.sort_by_key(|shard| Key::new(case).about(*shard).word());
        run(&place, sweep, &shards, of, &at("night"));
        run(&place, sweep, &shards[..draw.below(of) as usize], of, &at("again"));
        fs::create_dir_all(place.at(&at("again"))).expect("a folder");
        let merge = ["merge", &at("again"), &at("night"), "--out", &at("merged")];
        let merged = place.ring(&merge);
        assert_eq!(merged.code, alone.code, "{merged:#?}");
        assert_eq!(merged.last_line(), alone.last_line());
        let (merged, alone) = (files(&place.at(&at("merged"))), files(&place.at(&at("alone"))));
        assert!(merged == alone, "{of} shards of {sweep:?}: the same names, and the same bytes");
    }
}

#[test]
fn missing_shards_are_named_with_the_commands_that_run_them() {
    let place = Place::new();
    let sweep = ["run", RING, "--seeds", "9", "--set", "nodes=[A, B]"];
    run(&place, &sweep, &[1, 5], 5, "a night");
    let said = place.ring(&["merge", "a night"]).ends_with(3);
    assert_eq!(said.last_line(), "INCONCLUSIVE: shards 2-4 of 5 are missing");
    assert!(!place.at("results").exists(), "there is no result yet");
    #[cfg(unix)]
    {
        let commands = said.out.lines().filter(|line| line.contains(" run "));
        for command in commands {
            let _ = place.shell(command).ends_with(0);
        }
        let _ = place.ring(&["merge", "a night"]).ends_with(0);
        assert_eq!(place.json("results/ring/summary.json")["seeds"]["ran"], "9");
    }
}

#[test]
fn shards_that_do_not_belong_together_are_refused() {
    let place = Place::new();
    let sweep = ["run", RING, "--seeds", "9"];
    run(&place, &sweep, &[1], 2, "night");
    let refused = |why: &str| {
        let said = place.ring(&["merge", "night", "other"]).ends_with(2);
        assert!(said.err.contains(why), "{}", said.err);
        assert!(!place.at("results").exists(), "nothing is written");
        fs::remove_dir_all(place.at("other")).expect("it was there");
    };
    for (other, of, why) in [
        (&["run", AGREE, "--seeds", "9"][..], 2, "scenarios differ: scenarios/ring.yaml and sc"),
        (&["run", RING, "--seeds", "9", "--for", "2s"], 2, "no --set and --set run.for=2s"),
        (&["run", RING, "--seeds", "8"], 2, "seeds differ: 0..9 and 0..8"),
        (&["run", RING, "--seeds", "9"], 3, "total numbers of shards differ: 2 and 3"),
        (&["run", RING, "--seeds", "9", "--coverage"], 2, "--coverage"),
    ] {
        run(&place, other, &[2], of, "other");
        refused(why);
    }
    run(&place, &sweep, &[1], 2, "other");
    let path = place.at("other/ring/shards/1-of-2.shard");
    // A file of schema 1 has no checksum, so it can have another result.
    let mut changed = of_schema_1(&fs::read(&path).expect("a shard"));
    *changed.last_mut().expect("a byte") ^= 1;
    fs::write(&path, changed).expect("another result");
    refused("shard 1/2 ran twice, and seed 3 differs between night/ring/shards/1-of-2.shard and");
    place.write("other", "protocol: raft");
    let said = place.ring(&["merge", "other"]).ends_with(2);
    assert!(said.err.contains("other is not a complete shard file"), "{}", said.err);
    let said = place.ring(&["merge", "scenarios"]).ends_with(2);
    assert!(said.err.contains("these folders contain no shards"), "{}", said.err);
}

/// The same shard as builds wrote it before there were checksums.
fn of_schema_1(shard: &[u8]) -> Vec<u8> {
    let (now, then) = (br#"{"schema":2,"#, br#"{"schema":1,"#);
    let rest = shard.strip_prefix(now).expect("it begins with its schema");
    [then, &rest[..rest.len() - size_of::<u64>()]].concat()
}

#[test]
fn a_shard_that_was_damaged_on_its_way_is_refused() {
    let place = Place::new();
    run(&place, &["run", RING, "--seeds", "9"], &[1, 2], 2, "night");
    let path = place.at("night/ring/shards/1-of-2.shard");
    let whole = fs::read(&path).expect("a shard");
    let refused = |damaged: &[u8]| {
        fs::write(&path, damaged).expect("a damaged shard");
        let said = place.ring(&["merge", "night"]).ends_with(2);
        let why = "1-of-2.shard is not a complete shard file: it has changed since it was written: copy it \
                   again, or run this shard again";
        assert!(said.err.contains(why), "{}", said.err);
    };
    refused(&whole[..whole.len() - 1]);
    refused(&whole[..whole.len() / 2]);
    refused(&[]);
    let mut draw = Key::new(0).draw();
    for _ in 0..40 {
        let mut flipped = whole.clone();
        flipped[draw.below(whole.len() as u64) as usize] ^= 1 << draw.below(8);
        refused(&flipped);
    }
    fs::write(&path, &whole).expect("the shard");
    let _ = place.ring(&["merge", "night", "--out", "new"]).ends_with(0);
    fs::write(&path, of_schema_1(&whole)).expect("the same without a checksum");
    let _ = place.ring(&["merge", "night", "--out", "old"]).ends_with(0);
    assert!(files(&place.at("new")) == files(&place.at("old")), "an old shard is read as it was");
}

#[test]
fn programs_of_one_version_are_told_apart() {
    let place = Place::new();
    let sweep = ["run", AGREE, "--seeds", "4", "--out", "night", "--shard"];
    let _ = place.ring(&[&sweep[..], &["1/2"]].concat()).ends_with(0);
    let _ = place.sim(&[&sweep[..], &["2/2"]].concat()).ends_with(0);
    let said = place.sim(&["merge", "night"]).ends_with(2);
    assert!(said.err.contains("two different binaries both report sim-runner"), "{}", said.err);
    let _ = place.sim(&["merge", "night", "--any-build"]).ends_with(0);
}

/// `cargo test --test cli -- --ignored slurm`, as root.
#[test]
#[ignore = "takes minutes, and needs Debian's slurmctld, slurmd, slurm-client and munge"]
#[cfg(target_os = "linux")]
fn a_slurm_cluster_that_loses_a_node_has_the_result_of_one_machine() {
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/cluster/slurm.sh");
    let said = Said::by(Command::new(script).arg(SIM)).ends_with(0);
    assert_eq!(said.last_line(), "The files are those of one machine.");
}

/// The figures of the only scenario in an HTML report.
fn details(place: &Place, file: &str) -> serde_json::Value {
    let html = place.read(file);
    let (_, data) = html.split_once(r#"id="data">"#).expect("it has data");
    let (data, _) = data.split_once("</script>").expect("the data ends");
    let mut data: serde_json::Value = serde_json::from_str(data).expect("it is JSON");
    data["scenarios"][0]["details"].take()
}

#[test]
fn merged_shards_have_the_html_report_of_one_machine() {
    let place = Place::new();
    let sweep = ["run", RING, "--seeds", "30", "--set", "config.flaw=keeps_a_copy"];
    let _ = place.ring(&[&sweep[..], &["--format", "html=alone.html"]].concat()).ends_with(1);
    run(&place, &sweep, &[1, 2, 3], 3, "night");
    let merge = ["merge", "night", "--format", "html=merged.html"];
    let _ = place.ring(&merge).ends_with(1);
    let mut alone = details(&place, "alone.html");
    assert!(alone["over_time"].is_object() && alone["violations"][0]["causes"][0].is_object());
    assert_eq!(details(&place, "merged.html"), alone);

    // A shard of an earlier release has no figures over time, and those of the others would mislead.
    let path = place.at("night/ring/shards/2-of-3.shard");
    let mut old = of_schema_1(&fs::read(&path).expect("a shard"));
    let key = old.windows(9).position(|bytes| bytes == b"over_time").expect("it has the key");
    old[key] = b'_';
    fs::write(&path, old).expect("an old shard");
    let _ = place.ring(&merge).ends_with(1);
    alone["over_time"].take();
    assert_eq!(details(&place, "merged.html"), alone);
}
