//! `sim check`: checks a recorded history against a consistency model.

mod etcd;
mod evidence;
mod history;
mod jepsen_folder;
mod limits;
mod traced;
mod weaker;

use std::fs::File;
use std::io::{self, Read, Write as _};
use std::path::Path;

use anyhow::bail;
use serde_json::{Value as Json, json};
use sim_histories::{HistoryError, Verdict};
use sim_run::catalogue::Catalogue;
use sim_run::process::signals;
use sim_scenario::{ScenarioDiagnostic, ScenarioErrors};
use sim_search::verdict::VerdictReasonKind;
use sim_search::verdict::checklist::{CheckStatus, Checklist};
use sim_text::outputs;
use sim_text::paths::shown;
use sim_view::check_report;
use sim_view::terminal::{BufferedStdout, ColorMode};

use crate::args::CheckArgs;

pub(crate) fn check(
    catalogue: &Catalogue,
    args: &CheckArgs,
    color: ColorMode,
) -> anyhow::Result<u8> {
    if args.html.is_some() && args.files.len() > 1 {
        bail!("--html writes a report on a single history: pass only one file");
    }
    let mut verdicts = VerdictPrinter {
        out: BufferedStdout::new(color),
        color,
        as_json: args.json,
        codes: Vec::new(),
    };
    if let Some(protocol) = &args.trace {
        let names: Vec<String> = args.files.iter().map(|path| name(path)).collect();
        let _ends = signals::exit_on_signal(format!("the check of {}", names.join(", ")));
        let sources: Result<Vec<InputFile>, CheckError> =
            args.files.iter().map(|path| open(path)).collect();
        let checked = sources.and_then(|sources| {
            let checked = traced::check(catalogue, protocol, sources);
            checked.map_err(|(file, error)| CheckError::new(&args.files[file], error))
        });
        if let Ok(checked) = &checked {
            verdicts.begin(|| checked.text())?;
        }
        verdicts.add(checked.map(|checked| {
            let rest = if args.json { format!("{}\n", checked.json()) } else { String::new() };
            (rest, checked.exit_code())
        }))?;
    } else {
        for path in &args.files {
            let _ends = signals::exit_on_signal(format!("the check of {}", name(path)));
            let decided = history::check(catalogue, args, path);
            if let Ok(decided) = &decided {
                verdicts.begin(|| check_report::text(&decided.report))?;
            }
            verdicts.add(decided.and_then(|decided| finish(decided, args, path)))?;
        }
    }
    Ok(verdicts.worst())
}

/// The lines that complete a report, which are all of it in JSON, and the exit code.
type RenderedVerdict = (String, u8);

/// Completes the report on one history, and writes it as HTML if requested.
fn finish(
    decided: history::DecidedHistory,
    args: &CheckArgs,
    path: &Path,
) -> Result<RenderedVerdict, CheckError> {
    let checked = decided.with_weaker_models(args);
    if let Some(page) = &args.html {
        outputs::write(page, outputs::HTML, &check_report::page::page(&checked)).map_err(
            |error| {
                let (what, help) = (error.to_string(), "pass a different path to --html".into());
                CheckError::new(path, HistoryError::Whole { what, help })
            },
        )?;
    }
    let rest = match args.json {
        true => format!("{}\n", check_report::json(&checked)),
        false => check_report::other_models(&checked),
    };
    Ok((rest, exit_code(&checked.verdict)))
}

fn exit_code(verdict: &Verdict) -> u8 {
    let status = match verdict {
        Verdict::Holds => CheckStatus::Held,
        Verdict::Violated(_) => CheckStatus::Violated,
        Verdict::Exhausted | Verdict::Unknown(_) => CheckStatus::NotChecked(
            VerdictReasonKind::Undecided.with_text("the history is undecided"),
        ),
    };
    Checklist::of_results([("the history", status)]).conclusion().kind().exit_code()
}

/// Prints each verdict and collects the exit codes.
struct VerdictPrinter {
    out: BufferedStdout,
    color: ColorMode,
    as_json: bool,
    codes: Vec<u8>,
}

impl VerdictPrinter {
    /// Prints a verdict at once, before the rest of its report is known. JSON has to wait, because it is a single line.
    fn begin(&mut self, text: impl FnOnce() -> String) -> io::Result<()> {
        if self.as_json {
            return Ok(());
        }
        let gap = if self.codes.is_empty() { "" } else { "\n" };
        writeln!(self.out, "{gap}{}", text().trim_end())?;
        self.out.flush()
    }

    fn add(&mut self, result: Result<RenderedVerdict, CheckError>) -> anyhow::Result<()> {
        let code = match result {
            Ok((rest, code)) => {
                write!(self.out, "{rest}")?;
                code
            }
            Err(CheckError::Unread { name, why }) => {
                self.begin(|| check_report::unread(&name, &why))?;
                if self.as_json {
                    writeln!(
                        self.out,
                        "{}",
                        json!({ "file": name, "verdict": "unknown", "why": why })
                    )?;
                }
                exit_code(&Verdict::Exhausted)
            }
            Err(CheckError::Refused(refused)) => {
                if self.as_json {
                    writeln!(self.out, "{}", refused.json())?;
                }
                self.out.flush()?;
                crate::console::report_error(self.color, &refused.errors().into());
                crate::console::EXIT_ERROR
            }
        };
        self.codes.push(code);
        // Flush now, so that this verdict is not lost if a signal interrupts the next check.
        Ok(self.out.flush()?)
    }

    /// Returns the most severe exit code so far. From most to least severe, these are 2 (unreadable file), 1
    /// (violation) and 3 (inconclusive).
    fn worst(&self) -> u8 {
        [2, 1, 3].into_iter().find(|code| self.codes.contains(code)).unwrap_or(0)
    }
}

/// The display name of an input file.
fn name(path: &Path) -> String {
    if path == Path::new("-") { "standard input".into() } else { shown(path) }
}

/// An input file's display name and reader.
type InputFile = (String, Box<dyn Read>);

fn open(path: &Path) -> Result<InputFile, CheckError> {
    if path == Path::new("-") {
        return Ok((name(path), Box::new(io::stdin().lock())));
    }
    match File::open(path) {
        Ok(file) => Ok((name(path), Box::new(file))),
        Err(error) => Err(CheckError::new(path, error.into())),
    }
}

/// The reason why a file has no report.
enum CheckError {
    Refused(RefusedFile),
    /// The time limit was reached while the file was being read.
    Unread {
        name: String,
        why: String,
    },
}

impl CheckError {
    fn new(path: &Path, error: HistoryError) -> Self {
        Self::Refused(RefusedFile { name: name(path), error })
    }
}

/// A file that cannot be read, or cannot be checked as requested.
struct RefusedFile {
    name: String,
    error: HistoryError,
}

impl RefusedFile {
    fn json(&self) -> Json {
        let (line, what, help) = match &self.error {
            HistoryError::File(error) => (None, format!("cannot read the file: {error}"), ""),
            HistoryError::Whole { what, help } => (None, what.clone(), &**help),
            HistoryError::Text { number, what, help, .. } => (Some(number), what.clone(), &**help),
        };
        json!({ "file": self.name, "verdict": "refused", "line": line, "why": what, "help": help })
    }

    /// Converts the error so that it is displayed like a scenario error.
    fn errors(self) -> ScenarioErrors {
        let Self { name, error } = self;
        match error {
            HistoryError::File(error) => {
                let problem = ScenarioDiagnostic::new(format!("cannot read the file: {error}"));
                ScenarioErrors::file(&name, problem.help("pass a file, or - for standard input"))
            }
            HistoryError::Whole { what, help } => {
                ScenarioErrors::file(&name, ScenarioDiagnostic::new(what).help(help))
            }
            HistoryError::Text { number, text, span, what, help } => {
                // Only the offending line is available, so prepend empty lines to make the diagnostic show the correct
                // line number.
                let before = usize::try_from(number - 1).unwrap_or(0);
                let problem =
                    ScenarioDiagnostic::at(span.start + before..span.end + before, what).help(help);
                let text = format!("{}{text}", "\n".repeat(before));
                ScenarioErrors::new(&name, &text, vec![problem])
            }
        }
    }
}
