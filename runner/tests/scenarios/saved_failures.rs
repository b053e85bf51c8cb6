//! Replays the failures that `swarm: all` saves for each flaw of the catalogue.
//!
//! `SIM` names the binary, and `PROTOCOLS` selects the protocols.

use std::path::Path;
use std::process::{Command, Output};
use std::{env, fs};

use sim_runner::Catalogue;

use crate::ledger::selected_protocols;
use crate::{files_below, root};

fn sim(folder: &Path, arguments: &[&str]) -> Output {
    let sim = env::var_os("SIM").unwrap_or_else(|| env!("CARGO_BIN_EXE_sim").into());
    Command::new(root().join(sim)).args(arguments).current_dir(folder).output().expect("sim starts")
}

#[test]
#[ignore = "sweeps every flaw: `.ci/run nightly zoo`"]
#[expect(clippy::print_stdout, reason = "the log shows how much was checked")]
fn the_saved_failures_of_every_flaw_replay() {
    let (catalogue, protocols) = (Catalogue::standard(), selected_protocols());
    let selected =
        catalogue.entries().filter(|entry| protocols.iter().any(|it| it == entry.metadata.name));
    let flaws = selected
        .flat_map(|entry| entry.metadata.flaws.iter().map(move |flaw| (entry.metadata.name, flaw)));
    let (mut found, mut replayed, mut problems) = (0, 0, Vec::new());
    for (protocol, flaw) in flaws {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let folder = folder.path();
        let text = format!("protocol: {protocol}\nswarm: all\nconfig: {{ flaw: {} }}\n", flaw.name);
        fs::write(folder.join("s.yaml"), text).expect("the scenario can be written");
        let sweep = sim(folder, &["run", "s.yaml", "--quiet", "--seeds=200", "--max-failures=5"]);
        if sweep.status.code() != Some(1) {
            continue;
        }
        found += 1;
        let mut files = files_below(folder, "json");
        files.retain(|file| file.parent().is_some_and(|it| it.ends_with("failures")));
        for file in files {
            let saved: serde_json::Value =
                fs::read_to_string(&file).expect("the file was saved").parse().expect("it is JSON");
            let path = file.to_str().expect("the path is UTF-8");
            let code = sim(folder, &["replay", path, "--until=1ms"]).status.code();
            // A failure whose standalone scenario was wrong stores the swarm instead.
            if code != Some(if saved["expected"] == true { 0 } else { 1 })
                || saved["plan"] == saved["text"]
            {
                problems.push(format!(
                    "{protocol}, {}, seed {}: {code:?}",
                    flaw.name, saved["violation"]["seed"]
                ));
            }
            replayed += 1;
        }
    }
    println!("replayed {replayed} failures of {found} flaws");
    assert!(problems.is_empty(), "{}", problems.join("\n"));
    assert!(replayed > 0);
}
