//! Implements `sim new --server`, which generates the scenario files and client code for testing a real server.

use std::collections::BTreeSet;
use std::io::Write as _;
use std::path::Path;

use anyhow::{Context as _, ensure};
use sim_scenario::ScenarioSource;
use sim_text::outputs;
use sim_text::paths::shown;
use sim_view::invocation::quoted;
use sim_view::terminal::{BufferedStdout, ColorMode};

use super::ensure_empty;
use crate::assets::Assets;

pub(super) fn new(
    assets: &Assets,
    server: &str,
    folder: &Path,
    color: ColorMode,
) -> anyhow::Result<u8> {
    let starters = assets
        .server_starters
        .context("this build cannot run real servers: build `sim` with the feature `programs`")?(
    );
    let servers: BTreeSet<&str> =
        starters.keys().filter_map(|path| Some(path.split_once('/')?.0)).collect();
    ensure!(
        servers.contains(server),
        "there is no starter for `{server}`: choose one of {}, and adapt it",
        Vec::from_iter(servers).join(", ")
    );
    ensure_empty(folder)?;
    let has_client = starters.contains_key(&format!("{server}/client.py"));
    for (path, text) in &starters {
        let (owner, name) = path.split_once('/').unwrap_or((server, path));
        // The files outside the starters' folders only serve clients.
        if owner == server && (has_client || name != path) {
            outputs::create(&folder.join(name), text)?;
        }
    }
    let mut out = BufferedStdout::new(color);
    writeln!(out, "Created the starter `{server}`. Try it:\n")?;
    writeln!(out, "  cd {}", quoted(&shown(folder)))?;
    if starters.get(&format!("{server}/swarm.yaml")).is_some_and(|text| has_workload(text)) {
        writeln!(out, "  sim run swarm.yaml --set faults=each    # one fault at a time")?;
    }
    writeln!(out, "  sim run swarm.yaml --seeds 5            # many random faults")?;
    writeln!(out, "\nThe first lines of swarm.yaml say how to make the test fail.")?;
    out.flush()?;
    Ok(0)
}

/// Whether a scenario has the clients or test commands that `faults: each` needs.
fn has_workload(text: &str) -> bool {
    let scenario = ScenarioSource::new("swarm.yaml", text);
    scenario.has(&["clients", "mix"]) || scenario.has(&["config", "tests"])
}
