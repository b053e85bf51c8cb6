//! Tests sharded sweeps and `sim merge`.

use std::fs;
#[cfg(target_os = "linux")]
use std::{path::Path, process::Command};

use sim_core::internal::rng::RngKey;

#[cfg(target_os = "linux")]
use super::sandbox::{CommandOutput, SIM};
use super::sandbox::{Sandbox, files};

const RING: &str = "scenarios/ring.yaml";
const AGREE: &str = "scenarios/small/agree.yaml";

/// Runs the command `sweep` once for each of the given shard numbers, writing the results to the folder `out`.
fn run(sandbox: &Sandbox, sweep: &[&str], shards: &[u64], of: u64, out: &str) {
    for number in shards {
        let shard = format!("{number}/{of}");
        let output =
            sandbox.ring(&[sweep, &["--shard", &shard, "--out", out]].concat()).assert_code(0);
        assert!(output.last_line().starts_with(&format!("shard {shard}: ")), "{}", output.out);
    }
}

#[test]
fn merged_shards_are_the_result_of_one_machine() {
    let sandbox = Sandbox::new();
    let measured = "measure: [went_round]\nexpect:";
    let text = sandbox.read(RING).replace("expect:", measured);
    sandbox.write("scenarios/measured.yaml", &text);
    let flaw = ["--set", "config.flaw=keeps_a_copy", "--max-failures", "2"];
    let sweeps = [
        &["run", RING, "--seeds", "5..65", "--coverage"][..],
        &[&["run", "scenarios/measured.yaml", "--seeds", "90"], &flaw[..]].concat(),
        &["run", AGREE, "--seeds", "3"],
    ];
    for (case, sweep) in (0..).zip(sweeps) {
        let at = |name: &str| format!("{name}-{case}");
        let alone = sandbox.ring(&[sweep, &["--out", &at("alone")]].concat());
        // Split the sweep into a random number of shards, and run them in random order. Run some shards twice, as if a
        // second machine had also run them.
        let mut draw = RngKey::new(case).draw();
        let of = 1 + draw.below(4);
        let mut shards: Vec<u64> = (1..=of).collect();
        shards.sort_by_key(|shard| RngKey::new(case).about(*shard).word());
        run(&sandbox, sweep, &shards, of, &at("night"));
        run(&sandbox, sweep, &shards[..draw.below(of) as usize], of, &at("again"));
        fs::create_dir_all(sandbox.at(&at("again"))).expect("the folder is accessible");
        let merge = ["merge", &at("again"), &at("night"), "--out", &at("merged")];
        let merged = sandbox.ring(&merge);
        assert_eq!(merged.code, alone.code, "{merged:#?}");
        assert_eq!(merged.last_line(), alone.last_line());
        let (merged, alone) = (files(&sandbox.at(&at("merged"))), files(&sandbox.at(&at("alone"))));
        assert!(merged == alone, "{of} shards of {sweep:?}: the same names, and the same bytes");
    }
}

#[test]
fn missing_shards_are_named_with_the_commands_that_run_them() {
    let sandbox = Sandbox::new();
    let sweep = ["run", RING, "--seeds", "9", "--set", "nodes=[A, B]"];
    run(&sandbox, &sweep, &[1, 5], 5, "a night");
    let output = sandbox.ring(&["merge", "a night"]).assert_code(3);
    assert_eq!(output.last_line(), "INCONCLUSIVE: shards 2-4 of 5 are missing");
    assert!(!sandbox.at("results").exists(), "there is no result yet");
    let of_file = sandbox.ring(&["merge", "a night/ring/shards/1-of-5.shard", "-q"]).assert_code(3);
    assert!(of_file.out.contains("--out results "), "{}", of_file.out);
    #[cfg(unix)]
    {
        let commands = output.out.lines().filter(|line| line.contains(" run "));
        for command in commands {
            let _ = sandbox.shell(command).assert_code(0);
        }
        let _ = sandbox.ring(&["merge", "a night"]).assert_code(0);
        assert_eq!(sandbox.json("results/ring/summary.json")["seeds"]["ran"], "9");
    }
}

#[test]
fn shards_that_do_not_belong_together_are_refused() {
    let sandbox = Sandbox::new();
    let sweep = ["run", RING, "--seeds", "9"];
    run(&sandbox, &sweep, &[1], 2, "night");
    let refused = |why: &str| {
        let output = sandbox.ring(&["merge", "night", "other"]).assert_code(2);
        assert!(output.err.contains(why), "{}", output.err);
        assert!(!sandbox.at("results").exists(), "nothing is written");
        fs::remove_dir_all(sandbox.at("other")).expect("the path can be removed");
    };
    for (other, of, why) in [
        (&["run", AGREE, "--seeds", "9"][..], 2, "scenarios differ: scenarios/ring.yaml and sc"),
        (&["run", RING, "--seeds", "9", "--for", "2s"], 2, "no --set and --set run.for=2s"),
        (&["run", RING, "--seeds", "8"], 2, "seeds differ: 0..9 and 0..8"),
        (&["run", RING, "--seeds", "9"], 3, "total numbers of shards differ: 2 and 3"),
        (&["run", RING, "--seeds", "9", "--coverage"], 2, "--coverage"),
    ] {
        run(&sandbox, other, &[2], of, "other");
        refused(why);
    }
    run(&sandbox, &sweep, &[1], 2, "other");
    let path = sandbox.at("other/ring/shards/1-of-2.shard");
    // Convert the shard file to format version 1. That version has no checksum, so we can alter a result without
    // invalidating the file.
    let mut changed = of_schema_1(&fs::read(&path).expect("the shard is readable"));
    *changed.last_mut().expect("a byte") ^= 1;
    fs::write(&path, changed).expect("the shard is writable");
    refused("shard 1/2 ran twice, and seed 3 differs between night/ring/shards/1-of-2.shard and");
    sandbox.write("other", "protocol: raft");
    let output = sandbox.ring(&["merge", "other"]).assert_code(2);
    assert!(output.err.contains("other is not a complete shard file"), "{}", output.err);
    let output = sandbox.ring(&["merge", "scenarios"]).assert_code(2);
    assert!(output.err.contains("these folders contain no shards"), "{}", output.err);
}

/// Converts a shard file to version 1 of the format, which has no checksum.
fn of_schema_1(shard: &[u8]) -> Vec<u8> {
    let (now, then) = (br#"{"schema":7,"#, br#"{"schema":1,"#);
    let rest = shard.strip_prefix(now).expect("a shard begins with its schema");
    [then, &rest[..rest.len() - size_of::<u64>()]].concat()
}

#[test]
fn a_shard_that_was_damaged_on_its_way_is_refused() {
    let sandbox = Sandbox::new();
    run(&sandbox, &["run", RING, "--seeds", "9"], &[1, 2], 2, "night");
    let path = sandbox.at("night/ring/shards/1-of-2.shard");
    let whole = fs::read(&path).expect("the shard is readable");
    let refused = |damaged: &[u8]| {
        fs::write(&path, damaged).expect("the shard is writable");
        let output = sandbox.ring(&["merge", "night"]).assert_code(2);
        let why = "1-of-2.shard is not a complete shard file: it has changed since it was written: copy it \
                   again, or run this shard again";
        assert!(output.err.contains(why), "{}", output.err);
    };
    refused(&whole[..whole.len() - 1]);
    refused(&whole[..whole.len() / 2]);
    refused(&[]);
    let mut draw = RngKey::new(0).draw();
    for _ in 0..40 {
        let mut flipped = whole.clone();
        flipped[draw.below(whole.len() as u64) as usize] ^= 1 << draw.below(8);
        refused(&flipped);
    }
    fs::write(&path, &whole).expect("the shard is writable");
    let _ = sandbox.ring(&["merge", "night", "--out", "new"]).assert_code(0);
    fs::write(&path, of_schema_1(&whole)).expect("the shard is writable");
    let _ = sandbox.ring(&["merge", "night", "--out", "old"]).assert_code(0);
    let [mut new, mut old] =
        ["new", "old"].map(|out| sandbox.json(&format!("{out}/ring/summary.json")));
    assert_eq!(old["remarks"][0]["kind"], "older_shards");
    assert!(new["remarks"][0].is_null(), "{new}");
    for key in ["remarks", "reasons", "why"] {
        new[key].take();
        old[key].take();
    }
    assert_eq!(new, old, "an old shard is otherwise read as it was");
}

#[test]
fn an_old_shard_is_merged_although_its_scenario_is_now_refused() {
    let sandbox = Sandbox::new();
    let rule = "rules: { required_faults: 0 }";
    let text = "protocol: kraft\nnodes: 3\nrun: { for: 4s }\nexpect: { always: all }\n";
    sandbox.write("few.yaml", text);
    let _ = sandbox.sim(&["run", "few.yaml"]).assert_code(2);
    sandbox.write("few.yaml", &format!("{text}{rule}\n"));
    let run = ["run", "few.yaml", "--seeds", "2", "--shard", "1/1", "--out", "night"];
    let _ = sandbox.sim(&run).assert_code(0);

    // Earlier releases ran this scenario without the rule.
    let path = sandbox.at("night/few/shards/1-of-1.shard");
    let mut old = of_schema_1(&fs::read(&path).expect("the shard is readable"));
    let start = old.windows(rule.len()).position(|bytes| bytes == rule.as_bytes());
    old[start.expect("the shard has its scenario")] = b'#';
    fs::write(&path, old).expect("the shard is writable");
    let _ = sandbox.sim(&["merge", "night"]).assert_code(0);
}

#[test]
fn different_binaries_of_one_version_are_distinguished() {
    let sandbox = Sandbox::new();
    let sweep = ["run", AGREE, "--seeds", "4", "--out", "night", "--shard"];
    let _ = sandbox.ring(&[&sweep[..], &["1/2"]].concat()).assert_code(0);
    let _ = sandbox.sim(&[&sweep[..], &["2/2"]].concat()).assert_code(0);
    let output = sandbox.sim(&["merge", "night"]).assert_code(2);
    assert!(output.err.contains("two different binaries both report sim-runner"), "{}", output.err);
    let _ = sandbox.sim(&["merge", "night", "--any-build"]).assert_code(0);
}

/// Run this as root with `cargo test --test cli -- --ignored slurm`.
#[test]
#[ignore = "takes minutes, and needs Debian's slurmctld, slurmd, slurm-client and munge"]
#[cfg(target_os = "linux")]
fn a_slurm_cluster_that_loses_a_node_has_the_result_of_one_machine() {
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/cluster/slurm.sh");
    let output = CommandOutput::run(Command::new(script).arg(SIM)).assert_code(0);
    assert_eq!(output.last_line(), "The files are those of one machine.");
}

/// Extracts the JSON data that is embedded in an HTML report for a single scenario.
fn details(sandbox: &Sandbox, file: &str) -> serde_json::Value {
    let html = sandbox.read(file);
    let (_, data) = html.split_once(r#"id="data">"#).expect("the report embeds its data");
    let (data, _) = data.split_once("</script>").expect("the data ends");
    let mut data: serde_json::Value = serde_json::from_str(data).expect("valid JSON");
    data["scenarios"][0]["details"].take()
}

#[test]
fn merged_shards_have_the_html_report_of_one_machine() {
    let sandbox = Sandbox::new();
    let sweep = ["run", RING, "--seeds", "30", "--set", "config.flaw=keeps_a_copy"];
    let _ = sandbox.ring(&[&sweep[..], &["--format", "html=alone.html"]].concat()).assert_code(1);
    run(&sandbox, &sweep, &[1, 2, 3], 3, "night");
    let merge = ["merge", "night", "--format", "html=merged.html"];
    let _ = sandbox.ring(&merge).assert_code(1);
    let mut alone = details(&sandbox, "alone.html");
    assert!(alone["over_time"].is_object() && alone["violations"][0]["causes"][0].is_object());
    assert_eq!(details(&sandbox, "merged.html"), alone);

    // Shards written by earlier releases contain no time series. If any shard lacks them, the report must omit the time
    // series entirely, because partial data would be misleading.
    let path = sandbox.at("night/ring/shards/2-of-3.shard");
    let mut old = of_schema_1(&fs::read(&path).expect("the shard is readable"));
    let key =
        old.windows(9).position(|bytes| bytes == b"over_time").expect("the shard has time series");
    old[key] = b'_';
    fs::write(&path, old).expect("the shard is writable");
    let _ = sandbox.ring(&merge).assert_code(1);
    alone["over_time"].take();
    assert_eq!(details(&sandbox, "merged.html"), alone);
}
