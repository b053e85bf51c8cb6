//! `sim list`: protocols, scenarios and the names that a scenario can use.

mod overview;

use std::io;
use std::path::{Path, PathBuf};

use anstyle::{AnsiColor, Style};
use anyhow::bail;
use sim_core::Duration;
use sim_core::adversary::How;
use sim_core::check::builtin;
use sim_core::subject::Point;

use crate::commands::args::{List, Topic};
use sim_record::run::catalogue::{Catalogue, Entry};
use sim_scenario::vocabulary::COMMON;
use sim_scenario::{Source, files_below, protocol_of};
use sim_text::paths::shown;
use sim_text::suggest;
use sim_text::table::{Cell, aligned};
use sim_text::words::{WIDTH, clipped, first_sentence, wrapped};
use sim_view::terminal::{Color, Out, columns};

const HEADING: Style = Style::new().bold();
const BAD: Style = AnsiColor::Red.on_default();

/// The folder of the scenarios.
const FOLDER: &str = "scenarios";

pub(super) fn list(catalogue: &Catalogue, args: &List, color: Color) -> anyhow::Result<u8> {
    // Lines are cut to fit a terminal, but not for a file or a program.
    let width = columns().unwrap_or(usize::MAX);
    let (topic, of) = args.asked();
    let lists = Lists { catalogue, of, width };
    lists.check_name()?;
    let lines = match (topic, of) {
        (None, None) => overview::lines(&lists),
        (Some(topic), _) => lists.lines(topic),
        (None, Some(_)) => lists.all(),
    };
    Out::new(color).print(lines)?;
    Ok(0)
}

/// The lists, of all protocols or of one.
struct Lists<'a> {
    catalogue: &'a Catalogue,
    /// The only protocol, or folder of scenarios.
    of: Option<&'a str>,
    width: usize,
}

impl Lists<'_> {
    fn entries(&self) -> impl Iterator<Item = &dyn Entry> {
        self.catalogue.entries().filter(|entry| self.of.is_none_or(|of| entry.name() == of))
    }

    /// Refuses a name that no protocol and no folder of scenarios has.
    fn check_name(&self) -> anyhow::Result<()> {
        let Some(of) = self.of else { return Ok(()) };
        if self.entries().next().is_some() || self.scenarios().iter().any(|files| !files.is_empty())
        {
            return Ok(());
        }
        let protocols = self.catalogue.entries().map(|entry| entry.name().into());
        let names: Vec<String> = Topic::ALL.map(Topic::name).into_iter().chain(protocols).collect();
        let help = suggest::did_you_mean(of, names.iter().map(String::as_str), "The choices are");
        bail!("unknown list or protocol `{of}`: {help}");
    }

    /// Every list that is not empty, below its heading.
    fn all(&self) -> Vec<String> {
        let mut all = Vec::new();
        for topic in Topic::ALL {
            let lines = self.lines(topic);
            if !lines.is_empty() {
                all.extend((!all.is_empty()).then(String::new));
                all.push(format!("{HEADING}{}{HEADING:#}", heading(topic)));
                all.extend(lines);
            }
        }
        all
    }

    /// Names, each with its description: the first sentence on one line or, in a list of one protocol, all of it.
    fn table(&self, rows: &[[&str; 2]], indent: usize) -> Vec<String> {
        let width = self.width.saturating_sub(indent);
        let widest = rows.iter().map(|row| row[0].chars().count()).max().unwrap_or(0);
        let rest = width.saturating_sub(widest + 2).max(20);
        let mut cells: Vec<[Cell; 2]> = Vec::new();
        for &[name, about] in rows {
            let about = match self.of {
                Some(_) => wrapped(about, rest),
                None => vec![clipped(&first_sentence(about), rest)],
            };
            let names = [name].into_iter().chain(std::iter::repeat(""));
            cells.extend(names.zip(about).map(|(name, about)| [name.into(), about.into()]));
        }
        let indent = " ".repeat(indent);
        aligned(&cells).into_iter().map(|line| format!("{indent}{line}")).collect()
    }

    fn lines(&self, topic: Topic) -> Vec<String> {
        match topic {
            Topic::Scenarios => self.described(),
            Topic::Protocols => {
                let rows = self.entries().map(|entry| [entry.name(), entry.promise()]);
                self.table(&rows.collect::<Vec<_>>(), 0)
            }
            Topic::Properties => self.properties(),
            Topic::Flaws => self.flaws(),
            Topic::Points => self.of_each(|entry| {
                let rows = |points: &[Point]| {
                    points.iter().map(|point| [point.name, point.about]).collect::<Vec<_>>()
                };
                let sites = (String::from(", buggify sites"), rows(entry.sites()));
                vec![(String::new(), rows(entry.points())), sites]
            }),
            Topic::Quantities => {
                let own = self.of_each(|entry| vec![(String::new(), entry.quantities())]);
                self.after_those_of_all(&COMMON, own)
            }
            Topic::Lies => {
                let late = How::Late(Duration::ZERO);
                let plain = How::PLAIN.into_iter().chain([late]);
                let plain = plain.map(|how| [how.name(), how.about()]).collect::<Vec<_>>();
                let own = self.of_each(|entry| vec![(String::new(), entry.forgeries())]);
                self.after_those_of_all(&plain, own)
            }
            Topic::Schedulers => self.of_each(|entry| vec![(String::new(), entry.schedulers())]),
        }
    }

    /// The names that every protocol has, followed by those of each protocol.
    fn after_those_of_all(&self, rows: &[[&str; 2]], own: Vec<String>) -> Vec<String> {
        if self.of.is_some() {
            return own;
        }
        [vec![String::from("every protocol")], self.table(rows, 2), own].concat()
    }

    /// Each flaw with its description, and the property and the scenario that reveal it.
    fn flaws(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for entry in self.entries().filter(|entry| !entry.flaws().is_empty()) {
            lines.push(String::from(entry.name()));
            for flaw in entry.flaws() {
                lines.push(format!("  {}", flaw.name));
                let breaks = if flaw.or_breaks.is_empty() {
                    format!("the `{}` property", flaw.breaks)
                } else {
                    format!("`{}` or `{}`", flaw.breaks, flaw.or_breaks.join("` or `"))
                };
                let found = format!("    violates {breaks} in {FOLDER}/{}.yaml", flaw.scenario);
                for text in [format!("    {}", first_sentence(flaw.about)), found] {
                    lines.extend(wrapped(&text, self.width.clamp(40, WIDTH)));
                }
            }
        }
        lines
    }

    fn properties(&self) -> Vec<String> {
        let mut lines = self.of_each(|entry| {
            let properties = entry.properties();
            let of_tense = |tense: &str| {
                let rows = properties.iter().filter(|property| property.1 == tense);
                (format!(", {tense}"), rows.map(|property| [property.0, property.2]).collect())
            };
            vec![of_tense("always"), of_tense("eventually")]
        });
        for (label, own) in [("always", &ALWAYS[..]), ("eventually", &EVENTUALLY[..])] {
            if self.of.is_none() {
                lines.push(format!("every protocol, {label}"));
                lines.extend(self.table(own, 2));
            }
        }
        lines
    }

    /// The tables of each protocol, without empty ones.
    fn of_each(&self, blocks: impl Fn(&dyn Entry) -> Vec<Block>) -> Vec<String> {
        let mut lines = Vec::new();
        for entry in self.entries() {
            for (label, rows) in blocks(entry).into_iter().filter(|(_, rows)| !rows.is_empty()) {
                lines.push(format!("{}{label}", entry.name()));
                lines.extend(self.table(&rows, 2));
            }
        }
        lines
    }

    /// The files of the folder, and the built-in scenarios that are not among them. A program without a protocol does not
    /// have its built-in scenarios.
    fn scenarios(&self) -> [Vec<PathBuf>; 2] {
        let known: Vec<&str> = self.catalogue.entries().map(Entry::name).collect();
        let files = files_below(Path::new(FOLDER)).unwrap_or_default();
        let is_a_file = |name: &str| Path::new(FOLDER).join(format!("{name}.yaml")).exists();
        let can_run = |name: &str, text: &str| match name.split_once('/') {
            Some((protocol, _)) => known.contains(&protocol),
            None => protocol_of(&Source::new(name, text), &known).is_ok(),
        };
        let built_in = self
            .catalogue
            .scenarios()
            .entries()
            .filter(|(name, text)| !is_a_file(name) && can_run(name, text));
        let built_in = built_in.map(|(name, _)| PathBuf::from(name)).collect();
        let folder = |file: &Path| {
            let below = file.strip_prefix(FOLDER).unwrap_or(file);
            self.of.is_none_or(|of| below != Path::new(of) && below.starts_with(of))
        };
        [files, built_in].map(|files| files.into_iter().filter(|file| folder(file)).collect())
    }

    /// The scenarios, each with its description.
    fn described(&self) -> Vec<String> {
        let mut lines = Vec::new();
        if let Err(error) = files_below(Path::new(FOLDER))
            && error.kind() != io::ErrorKind::NotFound
        {
            lines.push(format!("{BAD}cannot read the folder `{FOLDER}`: {error}{BAD:#}"));
        }
        for files in self.scenarios() {
            let widest = files.iter().map(|file| shown(file).chars().count()).max();
            let rest = self.width.saturating_sub(widest.unwrap_or(0) + 2).max(20);
            let row = |file: &PathBuf| [shown(file).into(), about(self.catalogue, file, rest)];
            lines.extend(aligned(&files.iter().map(row).collect::<Vec<[Cell; 2]>>()));
        }
        lines
    }
}

const fn heading(topic: Topic) -> &'static str {
    match topic {
        Topic::Scenarios => "Scenarios (run one with `sim run SCENARIO`)",
        Topic::Protocols => "Protocols (select one with `protocol: NAME`)",
        Topic::Properties => {
            "Properties (use `expect: { always: [NAME], eventually: { NAME: 3s } }`)"
        }
        Topic::Flaws => "Flaws (enable one with `--set config.flaw=NAME`, or run `sim zoo NAME`)",
        Topic::Points => "Coverage points (require one with `expect: { sometimes: [NAME] }`)",
        Topic::Quantities => "Quantities (measure one with `measure: [NAME]`)",
        Topic::Lies => {
            "Byzantine behaviours (use `faults: [{ corrupt: NODE, how: NAME, at: 0ms }]`)"
        }
        Topic::Schedulers => {
            "Schedulers (select one with `network: { scheduler: { NAME: 10ms } }`)"
        }
    }
}

/// Properties that are checked in every run, whether the scenario expects them or not.
const ALWAYS: [[&str; 2]; 4] = [
    [builtin::NO_PANIC, "no handler panics (always checked)"],
    [builtin::NO_RUNAWAY, "no run exceeds its limits (always checked)"],
    [builtin::SCRIPT, "scripted operations return the expected results (always checked)"],
    [builtin::ANSWERED_WITHIN, "every request is answered within this time, even during faults"],
];

/// A goal that a scenario of any protocol can expect.
const EVENTUALLY: [[&str; 2]; 1] =
    [[builtin::REPLY, "every request is answered in time once the faults have ended"]];

/// A table, with the rest of its heading after the protocol's name.
type Block = (String, Vec<[&'static str; 2]>);

/// The description of a scenario, or its first error.
fn about(catalogue: &Catalogue, file: &Path, width: usize) -> Cell {
    let prepared = catalogue.read(file).and_then(|source| catalogue.prepare(&source));
    match prepared {
        Ok(scenario) => clipped(&first_sentence(scenario.about()), width).into(),
        Err(errors) => {
            let errors = errors.to_string();
            let first = errors.lines().next().unwrap_or_default();
            let path = shown(file);
            let what = first.strip_prefix(&path).unwrap_or(first).trim_start_matches([':', ' ']);
            let line = if what.starts_with(|c: char| c.is_ascii_digit()) { "line " } else { "" };
            Cell::styled(clipped(&format!("invalid: {line}{what}"), width), BAD)
        }
    }
}
