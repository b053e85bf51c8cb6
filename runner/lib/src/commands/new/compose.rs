//! Implements `sim new --compose`, which writes a scenario for the services of a compose file.

use std::io::Write as _;
use std::path::{Component, Path, PathBuf};

use anyhow::{Context as _, ensure};
use sim_text::outputs;
use sim_text::paths::shown;
use sim_view::invocation::quoted;
use sim_view::terminal::{BufferedStdout, ColorMode};

const SCENARIO: &str = "swarm.yaml";

pub(super) fn new(file: &Path, folder: &Path, color: ColorMode) -> anyhow::Result<u8> {
    ensure!(file.is_file(), "{} is not a file: give the path of your compose file", shown(file));
    let scenario = folder.join(SCENARIO);
    ensure!(!scenario.exists(), "{} exists already: choose another folder", shown(&scenario));
    std::fs::create_dir_all(folder).with_context(|| format!("cannot create {}", shown(folder)))?;
    let path = relative(&file.canonicalize()?, &folder.canonicalize()?);
    let path = serde_json::to_string(&shown(&path))?;
    let text = format!(
        "protocol: linux
config:
  compose: {path}
  images: images
  # Unless your images have test commands in /opt/antithesis/test/v1, list some here:
  # tests:
  #   parallel_driver_write: ./write.sh
  #   finally_check: {{ on: db, run: /check.sh }}
swarm: all
"
    );
    outputs::create(&scenario, &text)?;
    let mut out = BufferedStdout::new(color);
    writeln!(
        out,
        "Created {}. Add your test commands to it, and then try it:\n",
        shown(&scenario)
    )?;
    writeln!(out, "  cd {}", quoted(&shown(folder)))?;
    writeln!(out, "  sim run {SCENARIO} --set faults=each    # one fault at a time")?;
    writeln!(out, "  sim run {SCENARIO} --seeds 5            # many random faults")?;
    writeln!(out, "\nIf an image is missing, it prints the command that saves it.")?;
    out.flush()?;
    Ok(0)
}

/// Returns the way from `folder` to `file`, so that the scenario also works in another checkout. Both are canonical.
fn relative(file: &Path, folder: &Path) -> PathBuf {
    let shared = file.components().zip(folder.components()).take_while(|(a, b)| a == b).count();
    let up = folder.components().skip(shared).map(|_| Component::ParentDir);
    up.chain(file.components().skip(shared)).collect()
}
