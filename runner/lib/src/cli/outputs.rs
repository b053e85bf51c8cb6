//! Checks the output files of every command before it starts, and ensures that a report from an earlier command cannot
//! be mistaken for the result of this one.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use anyhow::bail;
use sim_search::verdict::VerdictReasonKind;
use sim_text::{outputs, paths};
use sim_view::report::format::ReportFormat;
use sim_view::report::no_result;

use crate::args::FormatArg;
use crate::cli::definition::Command;
use crate::commands::reports;
use crate::console::EXIT_ERROR;

/// Replaces the earlier reports that a rejected command line names with `error`.
///
/// The parser gives up at the first mistake, so this looks for `--format` among the raw arguments.
pub(crate) fn invalidate_reports(arguments: &[OsString], error: &str) {
    let values = arguments.windows(2).filter_map(|pair| match pair[0] == "--format" {
        true => pair[1].to_str(),
        false => pair[1].to_str()?.strip_prefix("--format="),
    });
    let formats: Vec<FormatArg<ReportFormat>> =
        values.filter_map(|value| value.parse().ok()).collect();
    let files = NamedFiles::default().reporting(&formats);
    // It is unknown which of the arguments are inputs, so any of them could be.
    let inputs: Vec<&Path> = arguments.iter().map(Path::new).collect();
    for &(file, format) in &files.reports {
        if outputs::has_contents(file) && outputs::check(file, &inputs).is_ok() {
            files.write_no_result(file, format, error);
        }
    }
}

/// The files that a command line names.
#[derive(Default)]
pub(super) struct NamedFiles<'a> {
    inputs: Vec<&'a Path>,
    outputs: Vec<&'a Path>,
    /// The outputs that state a verdict.
    reports: Vec<(&'a Path, ReportFormat)>,
    /// The number of formats that go to standard output.
    printed: usize,
}

impl<'a> NamedFiles<'a> {
    pub(super) fn of(command: &'a Command) -> Self {
        let all = |paths: &'a [PathBuf]| paths.iter().map(PathBuf::as_path);
        match command {
            Command::Run(args) => Self::reading(all(&args.scenarios)).reporting(&args.formats),
            Command::Merge(args) => Self::reading(all(&args.folders)).reporting(&args.formats),
            Command::Check(args) => Self {
                reports: args.html.iter().map(|file| (&**file, ReportFormat::Html)).collect(),
                ..Self::reading(all(&args.files)).writing(args.html.as_deref())
            },
            Command::Replay(args) => Self::reading([args.scenario.path()])
                .writing(args.html.as_deref())
                .writing_formats(&args.exports),
            Command::Explain(args) => {
                Self::reading([args.scenario.path()]).writing(args.html.as_deref())
            }
            Command::Shrink(args) => {
                Self::reading([args.scenario.path()]).writing(args.out.as_deref())
            }
            Command::Explore(args) => {
                Self::reading([args.scenario.path()]).writing(args.out.as_deref())
            }
            // These commands choose the names of their files themselves, if they write any.
            Command::Play(_)
            | Command::Zoo(_)
            | Command::Learn(_)
            | Command::List(_)
            | Command::New(_)
            | Command::Show(_)
            | Command::Schema
            | Command::Completions(_)
            | Command::Man(_) => Self::default(),
        }
    }

    fn reading(inputs: impl IntoIterator<Item = &'a Path>) -> Self {
        Self { inputs: inputs.into_iter().collect(), ..Self::default() }
    }

    fn writing(mut self, file: Option<&'a Path>) -> Self {
        self.outputs.extend(file);
        self
    }

    fn writing_formats<F>(mut self, formats: &'a [FormatArg<F>]) -> Self {
        for FormatArg { file, .. } in formats {
            match file {
                Some(file) => self.outputs.push(file),
                None => self.printed += 1,
            }
        }
        self
    }

    fn reporting(mut self, formats: &'a [FormatArg<ReportFormat>]) -> Self {
        self.reports
            .extend(formats.iter().filter_map(|arg| Some((arg.file.as_deref()?, arg.format))));
        self.writing_formats(formats)
    }

    /// Runs `command` if all of its outputs are safe to write. If it fails, its report files contain the error.
    pub(super) fn guard(&self, command: impl FnOnce() -> anyhow::Result<u8>) -> anyhow::Result<u8> {
        // Replace old reports first, because the process may be killed. Markdown is appended, so it cannot be replaced.
        for (file, format) in self.writable_reports() {
            if format != ReportFormat::Markdown && outputs::has_contents(file) {
                self.write_no_result(file, format, "the command has not produced a result");
            }
        }
        self.check().and_then(|()| command()).inspect_err(|error| {
            for (file, format) in self.writable_reports() {
                self.write_no_result(file, format, &format!("{error:#}"));
            }
        })
    }

    fn check(&self) -> anyhow::Result<()> {
        if self.printed > 1 {
            bail!("only one format can go to standard output: write FORMAT=FILE for the others");
        }
        for (place, file) in self.outputs.iter().enumerate() {
            let is_taken =
                self.outputs[..place].iter().any(|other| outputs::is_same_file(other, file));
            if is_taken {
                bail!("two formats would be written to the same file, {}", paths::shown(file));
            }
            outputs::check(file, &self.inputs)?;
        }
        Ok(())
    }

    fn writable_reports(&self) -> impl Iterator<Item = (&Path, ReportFormat)> {
        let reports = self.reports.iter().copied();
        reports.filter(|(file, _)| outputs::check(file, &self.inputs).is_ok())
    }

    fn write_no_result(&self, file: &Path, format: ReportFormat, why: &str) {
        let inputs: Vec<String> = self.inputs.iter().map(|input| paths::shown(input)).collect();
        let report =
            no_result::report(&inputs.join(" "), VerdictReasonKind::Error, why, None, EXIT_ERROR);
        let written = reports::write_file(file, format, &no_result::text(report, format));
        // Even on a full disk, the old report can be removed. The command reports its own write errors.
        if written.is_err() && format != ReportFormat::Markdown {
            let _ = outputs::remove(file, format.origin());
        }
    }
}
