//! Implements `sim new --compose`, which writes a scenario for the services of a compose file.

use std::io::Write as _;
use std::path::{Component, Path, PathBuf};
use std::time::{Duration, SystemTime};

use anyhow::{Context as _, ensure};
use sim_text::outputs;
use sim_text::paths::shown;
use sim_view::invocation::quoted;
use sim_view::terminal::{BufferedStdout, ColorMode};

use crate::args::NewArgs;
use crate::assets::Assets;

const SWARM: &str = "swarm.yaml";
const TABLE: &str = "table.yaml";

const WITHOUT_TEST: &str = "  \
  # Unless your images have test commands in /opt/antithesis/test/v1, list some here:
  # tests:
  #   smoke: ./smoke.sh
  #   parallel_driver_write: ./write.sh
  #   finally_check: { on: db, run: /check.sh }
swarm: all
";

pub(super) fn new(assets: &Assets, args: &NewArgs, color: ColorMode) -> anyhow::Result<u8> {
    let NewArgs { compose: files, test, folder, .. } = args;
    test.as_deref().map(check_script).transpose()?;
    for file in files {
        ensure!(
            file.is_file(),
            "{} is not a file: give the path of your compose file",
            shown(file)
        );
    }
    let name = if test.is_some() { TABLE } else { SWARM };
    let scenario = folder.join(name);
    ensure!(!scenario.exists(), "{} exists already: choose another folder", shown(&scenario));
    std::fs::create_dir_all(folder).with_context(|| format!("cannot create {}", shown(folder)))?;
    let paths =
        files.iter().map(|file| Ok(relative(&file.canonicalize()?, &folder.canonicalize()?)));
    let paths = paths.collect::<anyhow::Result<Vec<_>>>()?;
    let tests = test.as_deref().map(|script| with_test(script, folder)).transpose()?;
    outputs::create(
        &scenario,
        &(project_text(&paths)? + tests.as_deref().unwrap_or(WITHOUT_TEST)),
    )?;

    let (refusals, command) =
        assets.compose_review.map(|review| review(files, &paths)).unwrap_or_default();
    let mut out = BufferedStdout::new(color);
    writeln!(out, "Created {}.\n", shown(&scenario))?;
    if !refusals.is_empty() {
        writeln!(out, "The project cannot run until you have changed this:\n")?;
        refusals.iter().try_for_each(|refusal| writeln!(out, "- {refusal}"))?;
        writeln!(out)?;
    }
    if let Some(command) = &command {
        writeln!(out, "Save the images:\n")?;
        writeln!(out, "  cd {}", quoted(&shown(folder)))?;
        writeln!(out, "  {}\n", command.replace(" && ", " &&\n    "))?;
    }
    match test {
        Some(_) => writeln!(out, "Try one fault at a time:\n")?,
        None => writeln!(out, "Add your test commands to the scenario, and then try it:\n")?,
    }
    if command.is_none() {
        writeln!(out, "  cd {}", quoted(&shown(folder)))?;
    }
    if test.is_some() {
        writeln!(out, "  sim run {TABLE}")?;
    } else {
        writeln!(out, "  sim run {SWARM} --set faults=each    # one fault at a time")?;
        writeln!(out, "  sim run {SWARM} --seeds 5            # many random faults")?;
    }
    out.flush()?;
    Ok(0)
}

fn check_script(script: &Path) -> anyhow::Result<()> {
    let name = shown(script);
    ensure!(script.is_file(), "{name} is not a file: give the path of your test script");
    #[cfg(unix)]
    ensure!(
        std::os::unix::fs::MetadataExt::mode(&script.metadata()?) & 0o111 != 0,
        "{name} is not executable: apply `chmod +x` to it"
    );
    Ok(())
}

/// Returns the end of a scenario in `folder` that has a smoke test.
fn with_test(script: &Path, folder: &Path) -> anyhow::Result<String> {
    let path = shown(&relative(&script.canonicalize()?, &folder.canonicalize()?));
    // A bare name would be looked up in `PATH`.
    let path = if path.contains('/') { path } else { format!("./{path}") };
    let line = serde_json::to_string(&quoted(&path))?;
    Ok(format!("  tests:\n    smoke: {line}\nfaults: each\n"))
}

/// Returns the beginning of the scenario, up to its tests.
fn project_text(files: &[PathBuf]) -> anyhow::Result<String> {
    let files = match files {
        [file] => serde_json::to_string(&shown(file))?,
        _ => serde_json::to_string(&Vec::from_iter(files.iter().map(|file| shown(file))))?,
    };
    #[expect(
        clippy::disallowed_methods,
        reason = "the date is written down, and no run reads this clock"
    )]
    let tomorrow = SystemTime::now() + Duration::from_secs(24 * 60 * 60);
    let date = time::UtcDateTime::from(tomorrow).date();
    Ok(format!(
        "protocol: linux
config:
  compose: {files}
  images: images
  # Start the project once, and begin each run with the files that this has left.
  reuse_first_start: true
  # Certificates must be valid on this date.
  start_date: {date}
"
    ))
}

/// Returns the way from `folder` to `file`, so that the scenario also works in another checkout. Both are canonical.
fn relative(file: &Path, folder: &Path) -> PathBuf {
    let shared = file.components().zip(folder.components()).take_while(|(a, b)| a == b).count();
    let up = folder.components().skip(shared).map(|_| Component::ParentDir);
    up.chain(file.components().skip(shared)).collect()
}
