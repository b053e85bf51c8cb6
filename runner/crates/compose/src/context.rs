//! The state that accumulates while a project is read.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::document::Document;
use crate::host_environment::how_to_set;
use crate::source::{Decoding, Position, read_text};
use crate::{Diagnostic, HostEnvironment, IgnoredKey, Project};

#[derive(Default)]
pub(crate) struct Context {
    pub(crate) variables: BTreeMap<String, String>,
    pub(crate) environment: HostEnvironment,
    /// The variables that have been taken from that environment.
    pub(crate) inherited: BTreeMap<String, String>,
    /// The files that `extends` has named, so that each is parsed once for each set of [variables](Position::variables).
    pub(crate) documents: BTreeMap<(PathBuf, Rc<BTreeMap<String, String>>), Document>,
    pub(crate) included_projects: usize,
    /// The absolute path of the project's folder, and the path by which the project was named.
    pub(crate) folder: (PathBuf, PathBuf),
    /// The problems after which reading could continue.
    pub(crate) refusals: Vec<Diagnostic>,
    refused_variables: BTreeSet<String>,
    used_variables: BTreeSet<String>,
    files: Vec<PathBuf>,
    /// The first warning of each kind, and the number of occurrences.
    warnings: Vec<(Diagnostic, usize)>,
    warning_indices: BTreeMap<String, usize>,
    not_simulated: Vec<IgnoredKey>,
    expanded_bytes: usize,
}

impl Context {
    /// Looks up a variable that the scenario or the project sets, and records that the project refers to it.
    pub(crate) fn own_variable(
        &mut self,
        name: &str,
        at: &Position,
    ) -> Result<Option<String>, Diagnostic> {
        self.used_variables.insert(name.into());
        let value = self.variables.get(name).or_else(|| at.variables.get(name)).cloned();
        self.charge(value.as_ref().map_or(0, String::len), at)?;
        Ok(value)
    }

    /// Looks up a variable for a reference that has no default.
    pub(crate) fn variable(
        &mut self,
        name: &str,
        at: &Position,
    ) -> Result<Option<String>, Diagnostic> {
        match self.own_variable(name, at)? {
            None => self.inherit(name, at),
            value => Ok(value),
        }
    }

    /// Takes a variable from the environment, if that has it.
    pub(crate) fn inherit(
        &mut self,
        name: &str,
        at: &Position,
    ) -> Result<Option<String>, Diagnostic> {
        let Some(value) = self.environment.get(name) else { return Ok(None) };
        let value = value.clone().into_string().map_err(|_| {
            let what = format!("the environment variable `{name}` is not UTF-8");
            at.diagnostic(what, "set it to text in that encoding")
        })?;
        self.charge(value.len(), at)?;
        self.inherited.insert(name.into(), value.clone());
        Ok(Some(value))
    }

    /// Records why the project cannot run. Reading continues, so that the user learns all reasons at once.
    pub(crate) fn refuse(&mut self, refusal: Diagnostic) {
        if self.refusals.len() < MAX_REFUSALS && !self.refusals.contains(&refusal) {
            self.refusals.push(refusal);
        }
    }

    /// Like [`refuse`](Self::refuse), for a variable that has no value. Each is only reported once.
    pub(crate) fn refuse_variable(&mut self, name: &str, at: &Position, what: impl AsRef<str>) {
        if self.refused_variables.insert(name.into()) {
            self.refuse(at.diagnostic(what, how_to_set(name)));
        }
    }

    /// Returns the value, or else records the error as a refusal.
    pub(crate) fn or_refuse<T>(&mut self, result: Result<T, Diagnostic>) -> Option<T> {
        result.map_err(|refusal| self.refuse(refusal)).ok()
    }

    /// Counts text towards a limit, because variables that refer to each other can grow exponentially.
    pub(crate) fn charge(&mut self, bytes: usize, at: &Position) -> Result<(), Diagnostic> {
        self.expanded_bytes += bytes;
        if self.expanded_bytes > MAX_EXPANDED_BYTES {
            return Err(at.diagnostic(
                "the project is larger than 16 MiB once it is expanded",
                "move large values into mounted files",
            ));
        }
        Ok(())
    }

    /// Reads the file that is named at `at`, and returns its start.
    pub(crate) fn open(
        &mut self,
        path: &Path,
        at: &Position,
        decoding: Decoding,
    ) -> Result<Position, Diagnostic> {
        let text = read_text(path, decoding).map_err(|error| {
            at.diagnostic(
                format!("cannot read `{}`: {error}", path.display()),
                "check that the path names the right text file",
            )
        })?;
        self.charge(text.len(), at)?;
        if !self.files.iter().any(|file| file == path) {
            self.files.push(path.into());
        }
        Ok(Position::start(path, &text))
    }

    /// Returns the path on the host that `path` names.
    pub(crate) fn host_path(&mut self, path: &str, at: &Position) -> Result<PathBuf, Diagnostic> {
        // A saved failure lists the files that it has read, and must replay in another checkout.
        if let Ok(rest) = Path::new(path).strip_prefix(&self.folder.0) {
            return Ok(self.folder.1.components().chain(rest.components()).collect());
        }
        let Some(rest) = path.strip_prefix('~') else { return Ok(at.resolve(path)) };
        let home = self.variable("HOME", at)?.unwrap_or_else(|| {
            let what = "`~` needs the variable `HOME`, which is not set";
            self.refuse_variable("HOME", at, what);
            "~".into()
        });
        Ok(at.resolve(&format!("{home}/{rest}")))
    }

    /// Adds a warning, or counts it if there is already one with the same text.
    pub(crate) fn warn(&mut self, at: &Position, what: impl AsRef<str>, fix: &str) {
        let index =
            *self.warning_indices.entry(what.as_ref().into()).or_insert(self.warnings.len());
        match self.warnings.get_mut(index) {
            Some((_, count)) => *count += 1,
            None => self.warnings.push((at.diagnostic(what, fix), 1)),
        }
    }

    /// Records that a key is not simulated, unless it has occurred before.
    pub(crate) fn ignore(&mut self, at: &Position, name: impl Into<String>) {
        let name = name.into();
        if self.not_simulated.len() < MAX_IGNORED
            && self.not_simulated.iter().all(|it| it.name != name)
        {
            self.not_simulated.push(IgnoredKey {
                name,
                file: at.file.to_path_buf(),
                line: at.line(),
            });
        }
    }

    /// Adds what has accumulated to a project.
    pub(crate) fn complete(self, project: Project) -> Project {
        let mut warnings = Vec::new();
        for (mut warning, count) in self.warnings {
            if count > 1 {
                warning.what += &format!(" ({count} times)");
            }
            warnings.push(warning);
        }
        Project {
            warnings,
            not_simulated: self.not_simulated,
            used_variables: self.used_variables,
            files: self.files,
            ..project
        }
    }
}

const MAX_REFUSALS: usize = 50;
/// This is more than the specification has, but a file can invent any number of mount options.
const MAX_IGNORED: usize = 200;
const MAX_EXPANDED_BYTES: usize = 16 << 20;
