//! Runs `sim run` on the instrumented build with time and memory limits, and parses its summaries.

use std::collections::BTreeMap;
use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use serde_json::Value;

use crate::build::{at, files_below};

/// The address space limit for each `sim run` process, in KiB.
const MEMORY: u64 = 4 << 20;

/// The instrumented `sim` binary and its output folder.
pub struct SimBinary {
    pub program: PathBuf,
    pub out: PathBuf,
}

/// The arguments and limits of one `sim run` invocation.
pub struct SweepOptions<'a> {
    pub scenario: &'a Path,
    pub seeds: Range<u64>,
    /// The CPU time limit.
    pub seconds: u64,
    /// The environment variable to set, either `MUTANT` or `REACHED`, and its value.
    pub variable: (&'a str, &'a str),
    pub extra_args: &'a [&'a str],
}

/// The result of one `sim run` invocation. If the scenario has a `matrix`, this combines all of its configurations.
#[derive(Default)]
pub struct SweepResult {
    /// The exit code, or `None` if the process was killed for exceeding a limit.
    pub code: Option<i32>,
    /// The first property that was violated unexpectedly.
    pub violated: Option<String>,
    /// The first reason given for a verdict other than `passed`.
    pub why: Option<String>,
    pub events: u64,
    pub fingerprints: String,
    /// For each coverage point or violation that the scenario expects, the number of runs in which it occurred. Each
    /// key combines the matrix configuration with the name of the point or property.
    pub reached: BTreeMap<String, u64>,
    /// The confidence interval of each measurement that has a theoretical or expected value, keyed by matrix
    /// configuration and name.
    pub figures: BTreeMap<String, (f64, f64)>,
}

impl SimBinary {
    pub fn run(&self, sweep: &SweepOptions<'_>) -> Result<SweepResult, String> {
        if self.out.exists() {
            fs::remove_dir_all(&self.out).map_err(at(&self.out))?;
        }
        fs::create_dir_all(&self.out).map_err(at(&self.out))?;
        // Limit both CPU time and address space. Some systems do not enforce the address space limit, but the time
        // limit still stops a process that keeps allocating.
        let bounds =
            format!("ulimit -c 0; ulimit -t {}; ulimit -v {MEMORY}; exec \"$@\"", sweep.seconds);
        let status = Command::new("sh")
            .args(["-c", &bounds, "sh"])
            .arg(&self.program)
            .arg("run")
            .arg(sweep.scenario)
            .args(["--seeds", &format!("{}..{}", sweep.seeds.start, sweep.seeds.end)])
            .args(["--jobs", "1", "--fail-fast", "--max-failures", "0", "--quiet", "--out"])
            .arg(&self.out)
            .args(sweep.extra_args)
            .env(sweep.variable.0, sweep.variable.1)
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .status()
            .map_err(|error| format!("sh: {error}"))?;
        let mut outcome = SweepResult { code: status.code(), ..SweepResult::default() };
        for path in files_below(&self.out)?.iter().filter(|path| path.ends_with("summary.json")) {
            let text = fs::read(path).map_err(at(path))?;
            outcome.add(&serde_json::from_slice(&text).map_err(at(path))?);
        }
        Ok(outcome)
    }
}

impl SweepResult {
    fn add(&mut self, summary: &Value) {
        let list = |key: &str| summary[key].as_array().into_iter().flatten();
        let text = |value: &Value| value.as_str().map(str::to_owned);
        let in_cell = |name: &Value| format!("{} {name}", summary["scenario"]["overrides"]);
        if let Some(failure) = list("failures").find(|failure| failure["expected"] == false) {
            self.violated = self.violated.take().or_else(|| text(&failure["property"]));
        }
        if summary["verdict"] != "passed" {
            self.why = self.why.take().or_else(|| text(&summary["why"][0]));
        }
        self.events += summary["exercised"]["events"].as_u64().unwrap_or(0);
        self.fingerprints += summary["fingerprint"].as_str().unwrap_or("");
        for property in list("properties") {
            let runs = match property["tense"].as_str() {
                Some("sometimes" | "often") => &property["runs"],
                Some("violated") => &property["broken"],
                _ => continue,
            };
            self.reached.insert(in_cell(&property["name"]), runs.as_u64().unwrap_or(0));
        }
        for figure in list("measured") {
            let is_expected = list("properties").any(|property| {
                property["tense"] == "measured" && property["name"] == figure["name"]
            });
            if let (Some(low), Some(high)) = (figure["low"].as_f64(), figure["high"].as_f64())
                && (is_expected || figure["law"].is_object())
            {
                self.figures.insert(in_cell(&figure["name"]), (low, high));
            }
        }
    }

    /// Estimates whether the mutant would fail if all seeds were run. Returns `true` if this result, which covers only
    /// some of the seeds, differs significantly from `correct`, the result of the unmutated protocol.
    ///
    /// The estimate is needed because `sim` only checks expected coverage points and measurements after running all
    /// seeds.
    pub fn deviates_from(&self, correct: &Self) -> bool {
        let is_lost =
            |(name, runs): (&String, &u64)| *runs >= 3 && self.reached.get(name) == Some(&0);
        let has_moved = |(name, (low, high)): (&String, &(f64, f64))| {
            self.figures.get(name).is_none_or(|(from, to)| to < low || from > high)
        };
        (self.code != correct.code && self.code != Some(0))
            || correct.reached.iter().any(is_lost)
            || correct.figures.iter().any(has_moved)
    }
}
