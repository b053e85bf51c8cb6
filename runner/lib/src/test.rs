//! [`Test`], which sweeps a protocol from `cargo test`.

mod alerts;
pub(crate) mod assertion;
mod diagnosis;
mod error;
mod location;
mod notes;
mod orphans;
mod regressions;
mod run_files;
mod session;
mod table;
mod variables;

use std::panic::Location;
use std::path::{Path, PathBuf};
use std::sync::Once;

use sim_core::{Protocol as _, RunnableSubject};
use sim_run::catalogue::Catalogue;
use sim_run::process::panics;
use sim_scenario::{ScenarioErrors, ScenarioSource};
use sim_view::terminal::ColorMode;

pub use self::error::{TestError, TestErrorKind};
use self::location::TestLocation;
use self::session::TestSession;
use self::variables::TestVariables;
use crate::overflow_checks::warn_without_overflow_checks;

/// Runs a protocol on many seeds from a `#[test]`, by default under every kind of fault that it claims to tolerate.
/// The [crate's front page](crate) has an example.
///
/// If a seed fails, the test shrinks and explains the failure, writes its timeline below `target`, and saves it in the
/// package's folder `sim-regressions`. Commit that file: the test runs its saved regressions before any seed.
///
/// With the feature `seed-hash-maps`, `Instant::now()` and `SystemTime::now()` read the node's simulated clocks.
///
/// | environment variable | effect |
/// |---|---|
/// | `SIM_SEED=7` | Runs this seed, skips the regressions, and writes its timeline even if it passes. |
/// | `SIM_SEEDS=5000` | Runs this many seeds, or a range such as `1000..2000`. |
/// | `SIM_BUDGET=2min` | Runs seeds for this long in each test. |
/// | `SIM_SHRINK_BUDGET=1min` | Shrinks, explains and draws a failure for at most this long, instead of 30 seconds. |
/// | `SIM_JOBS=1` | Uses this many threads in each test, instead of one for each core. |
#[must_use = "a test does nothing until `run` is called"]
pub struct Test {
    catalogue: Catalogue,
    protocol: &'static str,
    /// Whether the nodes get their clocks from a simulated operating system.
    has_own_clocks: bool,
    is_service: bool,
    scenario: ScenarioInput,
    overrides: Vec<String>,
    seeds: Option<u64>,
    regressions: Option<PathBuf>,
}

enum ScenarioInput {
    Inline(String),
    File(PathBuf),
}

impl Test {
    /// Creates a test of the protocol `S`, with the scenario `swarm: all`.
    pub fn of<S: RunnableSubject>() -> Self {
        Self {
            catalogue: Catalogue::empty().with::<S>(),
            protocol: S::NAME,
            has_own_clocks: S::Protocol::IS_SERVICE || S::RUNS_PROGRAMS,
            is_service: S::Protocol::IS_SERVICE && !S::RUNS_PROGRAMS,
            scenario: ScenarioInput::Inline(String::new()),
            overrides: Vec::new(),
            seeds: None,
            regressions: None,
        }
    }

    /// Uses this YAML as the scenario. It may be indented, and needs no `protocol`. `swarm: all` is added unless it has
    /// `swarm`, `faults`, `script`, `schedule` or `run.for`. With `faults: each`, the test sweeps each row of that table,
    /// and stops at the first that does not pass.
    pub fn scenario(self, yaml: &str) -> Self {
        Self { scenario: ScenarioInput::Inline(unindented(yaml)), ..self }
    }

    /// Reads the [scenario](Self::scenario) from a file in the package. `NAME` is short for `scenarios/NAME.yaml`.
    pub fn file(self, path: impl AsRef<Path>) -> Self {
        Self { scenario: ScenarioInput::File(path.as_ref().into()), ..self }
    }

    /// Overrides a value of the scenario, as in `set("config.timeout=1s")`.
    pub fn set(mut self, assignment: &str) -> Self {
        self.overrides.push(assignment.into());
        self
    }

    /// Sets the number of seeds. The default is the scenario's `run.seeds`, or else as many as fit a fixed amount of
    /// simulated work: at least 100, and the same number on every machine.
    ///
    /// While a required coverage point is missing, the test continues up to `run.seeds`, and then fails.
    pub fn seeds(self, count: u64) -> Self {
        Self { seeds: Some(count), ..self }
    }

    /// Keeps the regressions in this folder, instead of one that is named after the test.
    pub fn regressions(self, folder: impl AsRef<Path>) -> Self {
        Self { regressions: Some(folder.as_ref().into()), ..self }
    }

    /// Lets the seed decide the order of every `HashMap`, and the random bytes from the operating system.
    ///
    /// Each run then starts a thread, so nodes must not keep the guard of a lock between steps. This works on macOS and
    /// on Linux with glibc, and needs the feature `seed-hash-maps`.
    #[cfg(feature = "seed-hash-maps")]
    pub fn seed_hash_maps(self) -> Self {
        Self { catalogue: self.catalogue.seed_hash_maps(), ..self }
    }

    /// Runs the saved regressions, and then the seeds.
    ///
    /// # Panics
    /// Panics with a report unless the test passes.
    #[track_caller]
    pub fn run(self) {
        if let Err(error) = self.try_run() {
            panic!("{error}");
        }
    }

    /// Like [`run`](Self::run), but returns the failure instead of panicking. It still shrinks a violation, and saves
    /// it as a regression.
    ///
    /// ```no_run
    /// # use sim_runner_lib as sim_runner;
    /// use sim_runner::{Test, TestErrorKind};
    ///
    /// fn loses_a_write(test: Test) -> bool {
    ///     test.try_run().is_err_and(|error| error.kind() == TestErrorKind::Violated("durable"))
    /// }
    /// ```
    ///
    /// # Errors
    /// Returns a [`TestError`] unless the test passes. Its [`kind`](TestError::kind) says why, and it is displayed as the
    /// report with which `run` would panic.
    #[track_caller]
    pub fn try_run(self) -> Result<(), TestError> {
        self.session(TestVariables::read()?).run()
    }

    /// Asserts that the first failing seed violates `property`, to show that the scenario detects a deliberate bug.
    /// Nothing is shrunk or saved, and the environment does not choose the seeds.
    ///
    /// # Panics
    /// Panics if there is no such violation.
    #[track_caller]
    pub fn assert_violates(self, property: &str) {
        let variables = TestVariables::read().unwrap_or_else(|error| panic!("{error}"));
        match self.session(variables.without_seeds()).first_violation() {
            Ok(Some(found)) if found == property => {}
            Ok(found) => panic!(
                "expected a violation of {property}, but {} was violated",
                found.unwrap_or("nothing")
            ),
            Err(error) => panic!("{error}"),
        }
    }

    #[track_caller]
    fn session(&self, variables: TestVariables) -> TestSession<'_> {
        static SET_UP: Once = Once::new();
        SET_UP.call_once(|| {
            panics::install();
            warn_without_overflow_checks(ColorMode::Auto);
        });
        let caller = Path::new(Location::caller().file());
        let mut location = TestLocation::of_this_thread(caller, self.protocol);
        location.regressions = self.regressions.clone().unwrap_or(location.regressions);
        TestSession { test: self, location, variables, alerts: alerts::Alerts::default() }
    }

    /// Returns the scenario, with its defaults and overrides.
    fn source(&self) -> Result<ScenarioSource, ScenarioErrors> {
        const INLINE: &str = "the test's scenario";
        let source = match &self.scenario {
            ScenarioInput::Inline(text) if text.trim().is_empty() => {
                ScenarioSource::new(INLINE, "swarm: all\n")
            }
            ScenarioInput::Inline(text) => ScenarioSource::new(INLINE, text),
            ScenarioInput::File(path) => self.catalogue.read(path)?,
        };
        let mut defaults = Vec::new();
        if !source.has(&["protocol"]) {
            defaults.push(format!("protocol={}", self.protocol));
        }
        let has_plan =
            ["swarm", "faults", "script", "schedule"].iter().any(|key| source.has(&[key]));
        if !has_plan && !source.has(&["run", "for"]) {
            defaults.push("swarm=all".into());
        }
        // The user did not write the defaults, so prefer an error about the text itself.
        let completed = source.clone().with_overrides(&defaults);
        let completed =
            completed.map_err(|errors| self.catalogue.prepare(&source).err().unwrap_or(errors))?;
        // The migration needs the protocol, which may be one of the defaults.
        let source =
            self.catalogue.migrated(ScenarioSource { overrides: Vec::new(), ..completed })?;
        self.catalogue.overridden(source, &self.overrides)
    }
}

/// Removes the indentation that all lines share.
fn unindented(text: &str) -> String {
    let lines = text.lines().filter(|line| !line.trim().is_empty());
    let indent = lines.map(|line| line.len() - line.trim_start_matches(' ').len()).min();
    text.lines().flat_map(|line| [line.get(indent.unwrap_or(0)..).unwrap_or(""), "\n"]).collect()
}

#[cfg(test)]
mod tests {
    use crate::lock_file::check;

    #[test]
    fn only_the_simulator_may_use_the_real_tokio() {
        let entry = |name: &str, version: &str, uses: &str| {
            format!(
                "[[package]]\nname = \"{name}\"\nversion = \"{version}\"\ndependencies = [\n \"{uses}\",\n]\n"
            )
        };
        let simulator =
            entry("tokio", "1.999.0", "sim-tokio") + &entry("sim-tokio", "0.1.0", "tokio 1.54.2");
        let [right, wrong] =
            ["tokio 1.999.0", "tokio 1.54.2"].map(|uses| entry("axum", "0.8.1", uses));
        assert_eq!(check(&format!("{simulator}{right}")), Ok(()));
        let error = check(&format!("{simulator}{wrong}")).unwrap_err();
        assert!(error.contains("cargo update axum@0.8.1\n"), "{error}");
        let compact = format!("{simulator}{wrong}").replace(" = ", "=").replace("[\n ", "[");
        assert_eq!(check(&compact), Err(error), "the layout does not matter");
        assert_eq!(
            check(&wrong),
            Ok(()),
            "a workspace without the patch calls `sim-tokio` by name"
        );
    }
}
