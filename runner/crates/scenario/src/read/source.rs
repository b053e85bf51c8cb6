//! Locates, reads and edits the source text of a scenario.

use std::fs::File;
use std::io::{self, ErrorKind, Read as _};
use std::path::{Path, PathBuf};

use encoding_rs::{Encoding, UTF_16BE, UTF_16LE};
use serde::de::DeserializeOwned;

use crate::error::{ScenarioDiagnostic, ScenarioErrors};
use crate::read::built_in::BuiltInScenarios;
use crate::read::splice::follow;
use crate::read::written_text::WrittenText;
use crate::read::{de, overrides, warnings, yaml};
use sim_text::{paths, suggest};

/// The source text of a scenario, with all overrides applied.
#[derive(Clone, Debug)]
pub struct ScenarioSource {
    /// The path of the scenario file.
    pub path: PathBuf,
    /// The scenario's name, such as `raft/swarm`. This is its path relative to the enclosing `scenarios` folder,
    /// without the extension.
    pub name: String,
    /// The contents of the file, with the overrides applied.
    pub text: String,
    /// The overrides that have been applied, as the user wrote them.
    pub overrides: Vec<String>,
}

impl ScenarioSource {
    /// Creates a scenario from a string, without reading a file.
    #[must_use]
    pub fn new(path: impl Into<PathBuf>, text: impl Into<String>) -> Self {
        let path = path.into();
        Self { name: name(&path), path, text: text.into(), overrides: Vec::new() }
    }

    /// Reads a scenario file. If `path` does not exist, it is looked up in the `scenarios` folder, so that `mine`
    /// resolves to `scenarios/mine.yaml`.
    ///
    /// # Errors
    /// Fails if the file cannot be read. The error suggests a fix.
    pub fn read(path: impl AsRef<Path>) -> Result<Self, ScenarioErrors> {
        Self::find(path, BuiltInScenarios::NONE)
    }

    /// Like [`read`](Self::read), but also finds a built-in scenario, which can be written as either `raft/swarm` or
    /// `scenarios/raft/swarm.yaml`.
    pub fn find(
        path: impl AsRef<Path>,
        built_in: BuiltInScenarios,
    ) -> Result<Self, ScenarioErrors> {
        let path = path.as_ref();
        let named = in_scenarios(path);
        let is_name = path.is_relative() && !path.exists() && named.is_file();
        let path = if is_name { &named } else { path };
        warnings::mark_as_read(path);
        if let Some((name, text)) = built_in.find(path).filter(|_| !path.exists()) {
            return Ok(Self { name: name.to_owned(), ..Self::new(path, text) });
        }
        let shown = paths::shown(path);
        let bytes =
            bytes(path, built_in).map_err(|problem| ScenarioErrors::file(&shown, problem))?;
        Self::from_bytes(path, bytes)
    }

    /// Sets the scenario's name to its path relative to `folder`. A scenario that is inside a `scenarios` folder keeps
    /// its existing name.
    pub fn named_below(self, folder: &Path) -> Self {
        let is_named = paths::absolute(&self.path).iter().any(|part| part == "scenarios");
        match self.path.strip_prefix(folder) {
            Ok(below) if !is_named => {
                Self { name: paths::shown(&below.with_extension("")), ..self }
            }
            _ => self,
        }
    }

    /// Whether `path` names a file or a built-in scenario.
    pub fn exists(path: &Path, built_in: BuiltInScenarios) -> bool {
        path.is_file() || built_in.find(path).is_some()
    }

    /// Creates a scenario from the raw contents of the file at `path`, which may be encoded as UTF-8 or UTF-16.
    pub fn from_bytes(path: &Path, bytes: Vec<u8>) -> Result<Self, ScenarioErrors> {
        match decode(bytes) {
            Ok(text) => Ok(Self::new(path, text)),
            Err(problem) => Err(ScenarioErrors::file(&paths::shown(path), problem)),
        }
    }

    /// Applies overrides of the form `path=value`.
    ///
    /// # Errors
    /// Fails if an override is malformed or has an invalid path.
    pub fn with_overrides(self, overrides: &[String]) -> Result<Self, ScenarioErrors> {
        let mut source = self;
        for given in overrides {
            match overrides::apply(&source.text, given) {
                Ok(text) => source.text = text,
                Err(overrides::OverrideError::Override(problem)) => {
                    return Err(ScenarioErrors::file(&format!("--set {given}"), problem));
                }
                Err(overrides::OverrideError::Scenario(problem)) => {
                    return Err(source.errors(vec![problem]));
                }
            }
            source.overrides.push(given.clone());
        }
        Ok(source)
    }

    /// Keeps the scenario's warnings from being printed when it is compiled.
    pub fn without_warnings(self) -> Self {
        warnings::suppress(&self.path);
        self
    }

    /// Deserializes a YAML file that is not a scenario, reporting errors in the same style as for scenarios. `what` is
    /// how the error messages refer to the file.
    pub fn read_as<T: DeserializeOwned>(&self, what: &str) -> Result<T, ScenarioErrors> {
        let tree = yaml::parse(&self.text).map_err(|problem| self.errors(vec![problem]))?;
        let mut problems = Vec::new();
        let text = &WrittenText::new(&self.text, &tree);
        let read =
            de::read_part(text, &tree, what, &mut problems, |part| erased_serde::deserialize(part));
        read.filter(|_| problems.is_empty()).ok_or_else(|| self.errors(problems))
    }

    /// Whether the scenario has a `swarm` section.
    pub fn has_swarm(&self) -> bool {
        self.has(&["swarm"])
    }

    /// Whether the scenario has a value at this key path.
    pub fn has(&self, keys: &[&str]) -> bool {
        yaml::parse(&self.text).is_ok_and(|tree| follow(&tree, keys).is_some())
    }

    pub(crate) fn errors(&self, problems: Vec<ScenarioDiagnostic>) -> ScenarioErrors {
        let path = paths::shown(&self.path);
        ScenarioErrors::new(&path, &self.text, problems).with_overrides(&self.overrides)
    }
}

/// The path of the named scenario in the `scenarios` folder.
fn in_scenarios(name: &Path) -> PathBuf {
    let mut file = Path::new("scenarios").join(name).into_os_string();
    if !is_yaml(name) {
        file.push(".yaml");
    }
    file.into()
}

fn name(path: &Path) -> String {
    let without_ending = paths::absolute(path).with_extension("");
    let parts: Vec<String> =
        without_ending.iter().map(|part| part.to_string_lossy().into_owned()).collect();
    let below = parts.iter().rposition(|part| part == "scenarios").map(|folder| folder + 1);
    let last = parts.len().saturating_sub(1);
    parts[below.filter(|&below| below < parts.len()).unwrap_or(last)..].join("/")
}

/// Reads a file, or a pipe created by the shell's process substitution.
fn bytes(path: &Path, built_in: BuiltInScenarios) -> Result<Vec<u8>, ScenarioDiagnostic> {
    if path.is_dir() {
        return Err(directory(path));
    }
    if is_named_pipe(path) {
        let help = "reading from a pipe could block forever; write its contents to a file first";
        return Err(ScenarioDiagnostic::new("expected a file, found a named pipe").help(help));
    }
    let mut bytes = Vec::new();
    // Limit how much is read, because some files, such as /dev/zero, have no end.
    let most = MAX_FILE_SIZE + 1;
    match File::open(path).and_then(|file| file.take(most).read_to_end(&mut bytes)) {
        Ok(_) if bytes.len() as u64 == most => {
            let help = "the limit is 4 MB; is this the right file?";
            Err(ScenarioDiagnostic::new("this file is too large").help(help))
        }
        Ok(_) => Ok(bytes),
        // When this code runs in a browser, there is no file system and opening a file fails with `Unsupported`. Treat
        // that as a missing file too.
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::Unsupported) => {
            Err(missing(path, built_in))
        }
        Err(error) if error.kind() == ErrorKind::PermissionDenied => {
            let help = "the file exists: ask its owner for read access";
            Err(ScenarioDiagnostic::new("cannot read this file: permission denied").help(help))
        }
        Err(error) => {
            let help = "a scenario must be a readable YAML file";
            Err(ScenarioDiagnostic::new(format!("cannot read this file: {error}")).help(help))
        }
    }
}

/// Returns whether `path` is a named pipe. Returns `false` for the pipe that a shell creates for `<(…)`, which has no
/// file system entry. Such a pipe always has a writer, so it is safe to read.
#[cfg(unix)]
fn is_named_pipe(path: &Path) -> bool {
    use std::os::unix::fs::FileTypeExt as _;
    let is_pipe = std::fs::metadata(path).is_ok_and(|found| found.file_type().is_fifo());
    is_pipe && path.canonicalize().is_ok()
}

#[cfg(not(unix))]
const fn is_named_pipe(_: &Path) -> bool {
    false
}

fn decode(bytes: Vec<u8>) -> Result<String, ScenarioDiagnostic> {
    let text = match bytes[..] {
        [0xff, 0xfe, ref units @ ..] => from_utf16(units, UTF_16LE)?,
        [0xfe, 0xff, ref units @ ..] => from_utf16(units, UTF_16BE)?,
        _ => String::from_utf8(bytes).map_err(|error| {
            let at = error.utf8_error().valid_up_to();
            let line = 1 + error.as_bytes()[..at].iter().filter(|&&byte| byte == b'\n').count();
            ScenarioDiagnostic::new(format!("invalid UTF-8 at byte {at} (line {line})"))
                .help("save the file as UTF-8")
        })?,
    };
    let text = text.strip_prefix('\u{feff}').map(str::to_owned).unwrap_or(text);
    // Replace non-breaking spaces with ordinary spaces. They can appear in text copied from a web page, and YAML does
    // not treat them as whitespace.
    let text = with_plain_lines(text.replace('\u{a0}', " "));
    if text.trim().is_empty() {
        return Err(ScenarioDiagnostic::new("this file is empty")
            .help("start with a line such as `protocol: raft`"));
    }
    Ok(text)
}

/// Decodes UTF-16, which Windows PowerShell produces when output is redirected with `>`.
fn from_utf16(bytes: &[u8], encoding: &'static Encoding) -> Result<String, ScenarioDiagnostic> {
    let text = encoding.decode_without_bom_handling_and_without_replacement(bytes);
    text.map(String::from).ok_or_else(|| {
        ScenarioDiagnostic::new(
            "this file starts with a UTF-16 byte order mark, but is not valid UTF-16",
        )
        .help("save the file as UTF-8")
    })
}

/// Replaces lone carriage returns with line feeds, so that our line numbers agree with the YAML parser's.
fn with_plain_lines(text: String) -> String {
    const CRLF: &str = "\r\n";
    if !text.contains('\r') {
        return text;
    }
    let lines = text.split(CRLF).map(|line| line.replace('\r', "\n"));
    lines.collect::<Vec<_>>().join(CRLF)
}

fn directory(path: &Path) -> ScenarioDiagnostic {
    let problem = ScenarioDiagnostic::new("expected a scenario file, found a folder");
    match &entries(path, is_yaml)[..] {
        [] => problem.help("specify a file in this folder"),
        [.., one] => problem
            .help(format!("specify a file in this folder, such as {}", path.join(one).display())),
    }
}

/// Builds the error for a missing file, suggesting a similarly named file, built-in scenario or folder.
fn missing(path: &Path, built_in: BuiltInScenarios) -> ScenarioDiagnostic {
    let folder = paths::folder_of(path);
    let name = |path: &Path| path.file_name().map(|name| name.to_string_lossy().into_owned());
    let near = entries(folder, is_yaml);
    let wanted = stem(&name(path).unwrap_or_default());
    let problem = match folder.is_dir() {
        true => ScenarioDiagnostic::new("no such file"),
        false => ScenarioDiagnostic::new(format!("the folder {} does not exist", folder.display())),
    };
    let stems: Vec<String> = near.iter().map(|name| stem(name)).collect();
    if let Some(meant) = suggest::closest(&wanted, stems.iter().map(String::as_str))
        && let Some(meant) = near.iter().find(|name| stem(name) == meant)
    {
        return problem.help(format!("did you mean {}?", folder.join(meant).display()));
    }
    let typed = stem(&paths::shown(path));
    let typed = typed.trim_start_matches("./").trim_start_matches("scenarios/");
    if let Some(help) = built_in_beside(typed, built_in) {
        return ScenarioDiagnostic::new("no such scenario").help(help);
    }
    if !folder.is_dir() {
        let above =
            folder.parent().filter(|above| above.is_dir()).unwrap_or_else(|| Path::new("."));
        let folders = entries(above, Path::is_dir);
        let wanted = name(folder).unwrap_or_default();
        let names = built_in.names();
        return match suggest::closest(&wanted, folders.iter().map(String::as_str)) {
            Some(meant) => problem.help(format!("did you mean {}?", above.join(meant).display())),
            None => match suggest::closest(typed, names) {
                Some(meant) => problem.help(did_you_mean_built_in(meant)),
                None => problem.help("`sim list` shows the built-in scenarios"),
            },
        };
    }
    if near.is_empty() {
        return problem.help(format!("there are no scenarios in {}", folder.display()));
    }
    let list = suggest::list(near.iter().map(String::as_str), "and");
    problem.help(format!("{} contains {list}", folder.display()))
}

fn stem(name: &str) -> String {
    name.trim_end_matches(".yaml").trim_end_matches(".yml").to_owned()
}

/// Builds a hint for a misspelt scenario name. The hint either suggests the built-in scenario with the most similar
/// name, or lists the built-in scenarios in the folder that the user named.
fn built_in_beside(typed: &str, built_in: BuiltInScenarios) -> Option<String> {
    let folder = |name: &str| name.rsplit_once('/').map(|(folder, _)| folder.to_owned());
    let wanted = folder(typed);
    let names = || built_in.names();
    let siblings: Vec<&str> = names().filter(|name| folder(name) == wanted).collect();
    if let Some(meant) = suggest::closest(typed, siblings.iter().copied()) {
        return Some(did_you_mean_built_in(meant));
    }
    let protocols = names().filter_map(|name| name.split_once('/')).map(|(protocol, _)| protocol);
    if wanted.is_none()
        && let Some(meant) = suggest::closest(&typed.replace('-', "_"), protocols)
    {
        return Some(format!(
            "did you mean `{meant}`? `sim list {meant}` shows its built-in scenarios"
        ));
    }
    // Look for a scenario with the same name in a different folder. For example, suggest `partition` if the user typed
    // `raft/partition`, or `dynamo/cap` if they typed `cap`.
    let last = |name: &str| name.rsplit('/').next().map(str::to_owned);
    let same = names().filter(|name| last(name) == last(typed));
    if let Some(meant) = same.min_by_key(|name| name.matches('/').count()) {
        return Some(did_you_mean_built_in(meant));
    }
    let folder = wanted.filter(|_| !siblings.is_empty())?;
    let own = siblings.iter().map(|name| &name[folder.len() + 1..]);
    Some(format!("the built-in scenarios of {folder} are {}", suggest::list(own, "and")))
}

fn did_you_mean_built_in(name: &str) -> String {
    format!("did you mean `{name}`, a built-in scenario?")
}

/// Lists all YAML files under a folder, sorted by path. Hidden folders are skipped, and symbolic links to folders are
/// not followed because they may form a cycle.
pub fn files_below(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in std::fs::read_dir(folder)? {
        let entry = entry?;
        let path = entry.path();
        if !entry.file_type()?.is_dir() {
            files.extend(is_yaml(&path).then_some(path));
        } else if !entry.file_name().as_encoded_bytes().starts_with(b".") {
            files.extend(files_below(&path)?);
        }
    }
    files.sort();
    Ok(files)
}

/// Returns the sorted names of the entries in `folder` for which `wanted` returns `true`.
fn entries(folder: &Path, wanted: impl Fn(&Path) -> bool) -> Vec<String> {
    let Ok(entries) = std::fs::read_dir(folder) else { return Vec::new() };
    let paths = entries.filter_map(|entry| Some(entry.ok()?.path())).filter(|path| wanted(path));
    let names = paths.filter_map(|path| Some(path.file_name()?.to_str()?.to_owned()));
    let mut names: Vec<String> = names.collect();
    names.sort();
    names
}

fn is_yaml(path: &Path) -> bool {
    path.extension().is_some_and(|ending| ending == "yaml" || ending == "yml")
}

const MAX_FILE_SIZE: u64 = 4_000_000;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_scenario_is_called_by_its_path_below_scenarios() {
        assert_eq!(name(Path::new("scenarios/partition.yaml")), "partition");
        assert_eq!(name(Path::new("/x/scenarios/raft/swarm.yaml")), "raft/swarm");
        assert_eq!(name(Path::new("elsewhere/mine.yml")), "mine");
        assert_eq!(name(Path::new("scenarios")), "scenarios");
        assert_eq!(name(Path::new("./scenarios/../scenarios/./raft/swarm.yaml")), "raft/swarm");
        assert_eq!(name(Path::new("scenarios/../mine.yaml")), "mine");
    }

    #[test]
    fn a_scenario_that_comes_with_the_tool_needs_no_file() {
        let built_in = BuiltInScenarios::new(&[("raft/figure_8", "protocol: raft\n")]);
        for typed in ["raft/figure_8", "scenarios/raft/figure_8.yaml", "./raft/figure_8.yaml"] {
            let source =
                ScenarioSource::find(typed, built_in).unwrap_or_else(|errors| panic!("{errors}"));
            assert_eq!(source.name, "raft/figure_8");
            assert!(source.text.contains("protocol: raft"));
            let parsed =
                crate::read::parsed::ParsedScenario::new(&source).expect("the text is valid");
            let without =
                parsed.protocol(&["bracha"], built_in).expect_err("Raft is not a known protocol");
            assert!(without.to_string().contains("built without"), "{without}");
        }
    }

    fn refused(path: &Path) -> String {
        ScenarioSource::read(path).map_or_else(|errors| errors.to_string(), |source| source.text)
    }

    #[test]
    fn files_that_cannot_be_read_say_why() {
        let folder = tempfile::tempdir().expect("a folder");
        let at = |name: &str| folder.path().join(name);
        let write =
            |name: &str, bytes: &[u8]| std::fs::write(at(name), bytes).expect("the write succeeds");
        write("partition.yaml", b"\xef\xbb\xbfprotocol: raft\n");
        write("blank.yaml", b" \n\n");
        write("latin.yaml", b"a: 1\nb: \xe9\n");
        write("wide.yaml", b"\xff\xfea\0\x00");
        write("mac.yaml", b"a: 1\rb: 2\r\n\rc: 3\r");
        assert_eq!(
            refused(&at("mac.yaml")),
            "a: 1\nb: 2\r\n\nc: 3\n",
            "line numbers are preserved"
        );
        std::fs::remove_file(at("mac.yaml")).expect("the file exists");
        assert_eq!(
            refused(&at("partition.yaml")),
            "protocol: raft\n",
            "the byte order mark is removed"
        );
        let says = |name: &str, part: &str| {
            let said = refused(&at(name)).split_whitespace().collect::<Vec<_>>().join(" ");
            assert!(said.contains(part), "{name}: {said}");
        };
        says("blank.yaml", "this file is empty");
        says("latin.yaml", "invalid UTF-8 at byte 8 (line 2)");
        says("wide.yaml", "is not valid UTF-16");
        says("partion.yaml", "partition.yaml?");
        says("partition", "partition.yaml?");
        says("swarm.yaml", "contains blank.yaml, latin.yaml, partition.yaml and wide.yaml");
        says("nowhere/swarm.yaml", "nowhere does not exist");
        says("", "specify a file in this folder");
    }
}
