//! Implements `sim list`, which lists the available protocols and scenarios, and the names that can be used in a
//! scenario file.

mod overview;
mod search;

use std::io;
use std::path::{Path, PathBuf};

use anstyle::{AnsiColor, Style};
use anyhow::bail;
use sim_core::Duration;
use sim_core::internal::adversary::ByzantineBehaviour;
use sim_core::internal::check::builtin;
use sim_core::subject::{CoveragePoint, Flaw};
use sim_run::catalogue::{Catalogue, RegisteredProtocol};
use sim_scenario::vocabulary::{COMMON, FACTS};
use sim_scenario::{
    ScenarioErrors, ScenarioSource, WorkedExample, files_below, protocol_of, tree_of,
};
use sim_text::paths::shown;
use sim_text::suggest;
use sim_text::table::{Cell, aligned};
use sim_text::words::{WIDTH, first_sentence, wrapped};
use sim_view::listing::{HEADING, examples, protocol};
use sim_view::terminal::{BufferedStdout, ColorMode, columns};

use crate::args::{ListArgs, ListTopic};

const BAD: Style = AnsiColor::Red.on_default();

/// The folder that is searched for local scenario files.
const FOLDER: &str = "scenarios";

pub(crate) fn list(catalogue: &Catalogue, args: &ListArgs, color: ColorMode) -> anyhow::Result<u8> {
    // Wrap lines to the terminal's width. Output to a file or pipe is not wrapped.
    let width = columns().unwrap_or(usize::MAX);
    let (topic, of) = args.topic_and_filter();
    let lists = ListFormatter { catalogue, of, width };
    let lines = match (topic, of) {
        (_, Some(unknown)) if !lists.is_known() => {
            let found = topic.map_or_else(|| search::lines(&lists, &args.phrase()), |_| Vec::new());
            match (topic, lists.suggestion(unknown)) {
                _ if !found.is_empty() => found,
                (Some(_), help) => bail!("unknown protocol or folder `{unknown}`: {help}"),
                (None, help) => bail!("nothing matches `{}`: {help}", args.phrase()),
            }
        }
        (None, None) => overview::lines(&lists),
        (Some(topic), _) => lists.lines(topic),
        (None, Some(_)) => lists.all(),
    };
    BufferedStdout::new(color).print(lines)?;
    Ok(0)
}

/// Formats the listings for one protocol or for all of them.
struct ListFormatter<'a> {
    catalogue: &'a Catalogue,
    /// The protocol or scenario folder to filter by.
    of: Option<&'a str>,
    width: usize,
}

impl ListFormatter<'_> {
    fn entries(&self) -> impl Iterator<Item = &RegisteredProtocol> {
        self.catalogue.entries().filter(|entry| self.of.is_none_or(|of| entry.metadata.name == of))
    }

    /// Whether the name that the user asked to filter by is a protocol or a scenario folder.
    fn is_known(&self) -> bool {
        self.entries().next().is_some() || self.scenarios().iter().any(|files| !files.is_empty())
    }

    /// Suggests a list or protocol in place of an unknown name.
    fn suggestion(&self, unknown: &str) -> String {
        let protocols = self.catalogue.entries().map(|entry| entry.metadata.name.into());
        let names: Vec<String> =
            ListTopic::ALL.map(ListTopic::name).into_iter().chain(protocols).collect();
        match suggest::closest(unknown, names.iter().map(String::as_str)) {
            Some(name) => format!("did you mean `{name}`?"),
            None => String::from("`sim list` shows what there is"),
        }
    }

    /// Formats the protocol's usage, and then all non-empty lists, each under its heading.
    fn all(&self) -> Vec<String> {
        let usage = self.of.and_then(|name| self.catalogue.usage_of(name));
        let mut all = usage.map_or_else(Vec::new, |usage| protocol::lines(usage, self.width));
        let mut topics = ListTopic::ALL;
        // These lists are long, and are not needed to write a scenario.
        topics.sort_by_key(|topic| {
            matches!(topic, ListTopic::Scenarios | ListTopic::Examples | ListTopic::Flaws)
        });
        for topic in topics.into_iter().filter(|topic| *topic != ListTopic::Protocols) {
            let lines = self.lines(topic);
            if !lines.is_empty() {
                all.extend((!all.is_empty()).then(String::new));
                all.push(format!("{HEADING}{}{HEADING:#}", heading(topic)));
                all.extend(lines);
            }
        }
        all
    }

    /// Formats a table of names and descriptions. When listing all protocols, only the first sentence of each
    /// description is shown.
    fn table(&self, column: &str, rows: &[[&str; 2]], indent: usize) -> Vec<String> {
        let width = self.width.saturating_sub(indent);
        let widest = rows.iter().map(|row| row[0].chars().count()).max().unwrap_or(0);
        let rest = width.saturating_sub(widest.max(NAME.len()) + 2).max(20);
        let mut cells: Vec<[Cell; 2]> = vec![[NAME.into(), column.into()]];
        for &[name, about] in rows {
            let about = match self.of {
                Some(_) => wrapped(about, rest),
                None => wrapped(&first_sentence(about), rest),
            };
            // If there is no description, use a single empty line so that the name still gets a row.
            let about = if about.is_empty() { vec![String::new()] } else { about };
            let names = [name].into_iter().chain(std::iter::repeat(""));
            cells.extend(names.zip(about).map(|(name, about)| [name.into(), about.into()]));
        }
        let indent = " ".repeat(indent);
        aligned(&cells).into_iter().map(|line| format!("{indent}{line}")).collect()
    }

    fn lines(&self, topic: ListTopic) -> Vec<String> {
        match topic {
            ListTopic::Scenarios => self.scenario_lines(),
            ListTopic::Examples => examples::lines(&self.worked_examples(), self.width),
            ListTopic::Protocols => {
                let rows: Vec<_> = self
                    .entries()
                    .map(|entry| [entry.metadata.name, entry.metadata.guarantee])
                    .collect();
                if rows.is_empty() { Vec::new() } else { self.table("WHAT IT PROVIDES", &rows, 0) }
            }
            ListTopic::Properties => self.properties(),
            ListTopic::Flaws => self.flaws(),
            ListTopic::Points => self.protocol_tables(|entry| {
                let rows = |points: &[CoveragePoint]| {
                    points.iter().map(|point| [point.name, point.about]).collect::<Vec<_>>()
                };
                vec![(POINTS, rows(entry.metadata.points)), (SITES, rows(entry.metadata.sites))]
            }),
            ListTopic::Quantities => {
                let own = self.protocol_tables(|entry| vec![(QUANTITIES, entry.quantities())]);
                [self.common_table(QUANTITIES, &[&COMMON[..], &FACTS].concat()), own].concat()
            }
            ListTopic::Lies => {
                let late = ByzantineBehaviour::Late(Duration::ZERO);
                let plain = ByzantineBehaviour::PLAIN
                    .into_iter()
                    .chain([late, ByzantineBehaviour::FalseReplies]);
                let plain = plain.map(|how| [how.name(), how.about()]).collect::<Vec<_>>();
                let own = self
                    .protocol_tables(|entry| vec![(BEHAVIOURS, entry.metadata.forgeries.clone())]);
                [self.common_table(BEHAVIOURS, &plain), own].concat()
            }
            ListTopic::Schedulers => {
                self.protocol_tables(|entry| vec![(SCHEDULERS, entry.metadata.schedulers.clone())])
            }
        }
    }

    /// Formats the entries that are common to all protocols. They are omitted when filtering by protocol.
    fn common_table(&self, headings: TableHeadings, rows: &[[&str; 2]]) -> Vec<String> {
        if self.of.is_some() {
            return Vec::new();
        }
        let title = format!("{} of every protocol:", headings.title);
        [vec![title], self.table(headings.column, rows, 2)].concat()
    }

    /// Formats each known bug (flaw) with its description, the property that it violates, and a scenario that exposes
    /// it.
    fn flaws(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for entry in self.entries().filter(|entry| !entry.metadata.flaws.is_empty()) {
            lines.push(format!("Flaws of {}:", entry.metadata.name));
            let own = entry.properties().into_iter().map(|(name, _, about)| [name, about]);
            let properties: Vec<_> = own.chain(ALWAYS).chain(EVENTUALLY).collect();
            for flaw in entry.metadata.flaws {
                let Flaw { name, breaks, scenario, .. } = flaw;
                let required = properties.iter().find(|[name, _]| *name == flaw.breaks);
                let required = required
                    .map(|[_, about]| format!(", which requires that {}", first_sentence(about)))
                    .unwrap_or_default();
                let bug = wrapped(
                    &format!("Bug: {}", first_sentence(flaw.about)),
                    self.width.clamp(40, WIDTH) - 2,
                );
                lines.extend(bug.iter().map(|line| format!("  {line}")));
                lines.extend(self.field("To enable:", &format!("--set config.flaw={name}")));
                lines.extend(self.field("Violates:", &format!("`{breaks}`{required}")));
                lines.extend(self.field("Exposed by:", &format!("{FOLDER}/{scenario}.yaml")));
            }
        }
        lines
    }

    /// Formats one field in the description of a known bug: the label, followed by the word-wrapped text.
    fn field(&self, label: &str, text: &str) -> Vec<String> {
        const LABEL: usize = 12;
        let rows = wrapped(text, self.width.clamp(40, WIDTH) - 4 - LABEL);
        let labels = [label].into_iter().chain(std::iter::repeat(""));
        labels.zip(rows).map(|(label, row)| format!("    {label:LABEL$}{row}")).collect()
    }

    fn properties(&self) -> Vec<String> {
        let own = self.protocol_tables(|entry| {
            let properties = entry.properties();
            let of_kind = |kind: &str| {
                let rows = properties.iter().filter(|property| property.1 == kind);
                rows.map(|property| [property.0, property.2]).collect::<Vec<_>>()
            };
            let unchecked = entry
                .metadata
                .unchecked_replies
                .iter()
                .map(|request| [request.name, request.about]);
            vec![
                (SAFETY, of_kind("always")),
                (LIVENESS, of_kind("eventually")),
                (UNCHECKED_REPLIES, unchecked.collect()),
            ]
        });
        [own, self.common_table(SAFETY, &ALWAYS), self.common_table(LIVENESS, &EVENTUALLY)].concat()
    }

    /// Calls `blocks` to get the tables for each protocol, and formats every table that is not empty.
    fn protocol_tables(
        &self,
        blocks: impl Fn(&RegisteredProtocol) -> Vec<TitledTable>,
    ) -> Vec<String> {
        let mut lines = Vec::new();
        for entry in self.entries() {
            for (headings, rows) in blocks(entry).into_iter().filter(|(_, rows)| !rows.is_empty()) {
                lines.push(format!("{} of {}:", headings.title, entry.metadata.name));
                lines.extend(self.table(headings.column, &rows, 2));
            }
        }
        lines
    }

    /// Returns two lists: the local scenario files and the built-in scenarios. A built-in scenario is left out if a
    /// local file has the same name, or if its protocol is not included in this build.
    fn scenarios(&self) -> [Vec<PathBuf>; 2] {
        let known: Vec<&str> = self.catalogue.entries().map(|entry| entry.metadata.name).collect();
        let files = files_below(Path::new(FOLDER)).unwrap_or_default();
        let is_a_file = |name: &str| Path::new(FOLDER).join(format!("{name}.yaml")).exists();
        let can_run = |name: &str, text: &str| match name.split_once('/') {
            Some((protocol, _)) => known.contains(&protocol),
            None => protocol_of(&ScenarioSource::new(name, text), &known).is_ok(),
        };
        let built_in = self
            .catalogue
            .scenarios()
            .entries()
            .filter(|(name, text)| !is_a_file(name) && can_run(name, text));
        let built_in = built_in.map(|(name, _)| PathBuf::from(name)).collect();
        let folder = |file: &Path| {
            let below = file.strip_prefix(FOLDER).unwrap_or(file);
            self.of.is_none_or(|of| match below.components().count() {
                // A scenario outside the protocols' folders belongs to the protocol that it names.
                1 => self
                    .catalogue
                    .read(file)
                    .is_ok_and(|source| protocol_of(&source, &[of]).is_ok()),
                _ => below.starts_with(of),
            })
        };
        [files, built_in].map(|files| files.into_iter().filter(|file| folder(file)).collect())
    }

    /// Returns the worked examples whose scenarios are listed.
    fn worked_examples(&self) -> Vec<WorkedExample> {
        let names: Vec<String> =
            self.scenarios().iter().flatten().map(|file| name_of(file)).collect();
        let examples = self.catalogue.scenarios().worked_examples();
        examples.filter(|example| names.iter().any(|name| name == example.scenario())).collect()
    }

    /// Formats the list of scenarios with their descriptions.
    fn scenario_lines(&self) -> Vec<String> {
        let mut lines = Vec::new();
        if let Err(error) = files_below(Path::new(FOLDER))
            && error.kind() != io::ErrorKind::NotFound
        {
            lines.push(format!("{BAD}cannot read the folder `{FOLDER}`: {error}{BAD:#}"));
        }
        for files in self.scenarios() {
            let rows: Vec<_> =
                files.iter().map(|file| (shown(file), about(self.catalogue, file))).collect();
            let widest = rows.iter().map(|(name, _)| name.chars().count()).max().unwrap_or(0);
            let rest = self.width.saturating_sub(widest + 2);
            // Use two columns if all descriptions fit. Otherwise, print each description below the scenario's name.
            let fits = rows.iter().all(|(_, (about, _))| about.chars().count() <= rest);
            for (name, (about, style)) in rows {
                if fits {
                    let line = format!("{name:widest$}  {style}{about}{style:#}");
                    lines.push(line.trim_end().to_owned());
                } else {
                    lines.push(name);
                    let below = wrapped(&about, self.width.saturating_sub(4).max(20));
                    lines.extend(below.iter().map(|row| format!("    {style}{row}{style:#}")));
                }
            }
        }
        lines
    }
}

/// Returns the name by which a scenario is run, such as `raft/swarm`.
fn name_of(file: &Path) -> String {
    shown(&file.strip_prefix(FOLDER).unwrap_or(file).with_extension(""))
}

const fn heading(topic: ListTopic) -> &'static str {
    match topic {
        ListTopic::Scenarios => "Scenarios (run one with `sim run SCENARIO`)",
        ListTopic::Examples => "Worked examples (search them with `sim list WORD`)",
        ListTopic::Protocols => "Protocols (select one with `protocol: NAME`)",
        ListTopic::Properties => {
            "Properties (use `expect: { always: [NAME], eventually: { NAME: 3s } }`)"
        }
        ListTopic::Flaws => {
            "Flaws (enable one with `--set config.flaw=NAME`, or run `sim zoo NAME`)"
        }
        ListTopic::Points => "Coverage points (require one with `expect: { sometimes: [NAME] }`)",
        ListTopic::Quantities => "Quantities (measure one with `measure: [NAME]`)",
        ListTopic::Lies => {
            "Byzantine behaviours (use `faults: [{ byzantine: NODE, how: NAME, at: 0ms }]`)"
        }
        ListTopic::Schedulers => {
            "Schedulers (select one with `network: { scheduler: { NAME: 10ms } }`)"
        }
    }
}

/// The safety properties that are available for every protocol. All except `answered_within` and `state_is_restored`
/// are checked even if the scenario does not list them under `expect`.
const ALWAYS: [[&str; 2]; 7] = [
    [builtin::NO_PANIC, "no handler panics (always checked)"],
    [builtin::NO_RUNAWAY, "no run exceeds its limits (always checked)"],
    [builtin::SCRIPT, "scripted operations return the expected results (always checked)"],
    [builtin::ANSWERED_WITHIN, "every request is answered within a given time, even during faults"],
    sim_scenario::ending::PROPERTIES[0],
    sim_scenario::ending::PROPERTIES[1],
    sim_scenario::vocabulary::STATE_IS_RESTORED,
];

/// The liveness property that is available for every protocol.
const EVENTUALLY: [[&str; 2]; 1] =
    [[builtin::REPLY, "every request is answered within a given time once the faults have ended"]];

/// The title of a table, and the heading of its description column.
#[derive(Clone, Copy)]
struct TableHeadings {
    title: &'static str,
    column: &'static str,
}

/// The heading of the first column.
const NAME: &str = "NAME";

const SAFETY: TableHeadings =
    TableHeadings { title: "Safety properties (`always`)", column: "WHAT MUST HOLD" };
const LIVENESS: TableHeadings =
    TableHeadings { title: "Liveness properties (`eventually`)", column: "WHAT MUST BECOME TRUE" };
const UNCHECKED_REPLIES: TableHeadings =
    TableHeadings { title: "Unchecked replies", column: "WHY NO PROPERTY CHECKS THEM" };
const POINTS: TableHeadings =
    TableHeadings { title: "Coverage points", column: "WHAT HAPPENED IN THE RUN" };
const SITES: TableHeadings = TableHeadings {
    title: "Unusual code paths (`buggify` sites)",
    column: "WHAT HAPPENS IF IT IS ENABLED",
};
const QUANTITIES: TableHeadings = TableHeadings { title: "Quantities", column: "WHAT IS MEASURED" };
const BEHAVIOURS: TableHeadings =
    TableHeadings { title: "Byzantine behaviours", column: "WHAT THE FAULTY NODE DOES" };
const SCHEDULERS: TableHeadings =
    TableHeadings { title: "Schedulers", column: "WHAT THE SCHEDULER DOES" };

/// The headings and rows of a table. Each row holds a name and its description.
type TitledTable = (TableHeadings, Vec<[&'static str; 2]>);

/// Returns the text to show next to a scenario, and the style to print it in. The text is the scenario's description
/// or, if the scenario fails to load, the first error.
fn about(catalogue: &Catalogue, file: &Path) -> (String, Style) {
    match description(catalogue, file) {
        Ok(about) => (first_sentence(&about), Style::new()),
        Err(errors) => {
            let errors = errors.to_string();
            let first = errors.lines().next().unwrap_or_default();
            let path = shown(file);
            let what = first.strip_prefix(&path).unwrap_or(first).trim_start_matches([':', ' ']);
            let line = if what.starts_with(|c: char| c.is_ascii_digit()) { "line " } else { "" };
            (format!("invalid: {line}{what}"), BAD)
        }
    }
}

/// Returns the whole `about` of a scenario.
fn description(catalogue: &Catalogue, file: &Path) -> Result<String, ScenarioErrors> {
    // Built-in scenarios are known to be valid, and compiling them would be nearly all the work of listing them.
    if let Some((_, text)) =
        catalogue.scenarios().entries().find(|(name, _)| file.as_os_str() == *name)
    {
        let tree = tree_of(text);
        let about = tree.get("about").and_then(|about| about.text());
        return Ok(about.unwrap_or_default().trim().into());
    }
    Ok(catalogue.prepare(&catalogue.read(file)?.without_warnings())?.settings().about.clone())
}
