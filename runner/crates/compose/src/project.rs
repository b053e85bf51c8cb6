//! Reads a whole project: its variables, then each service, then the relations between services.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use crate::context::Context;
use crate::definition::Definition;
use crate::document::{ParsedFile, not_a_compose_file};
use crate::env_file::{self, Format};
use crate::item::Item;
use crate::source::{Decoding, Position, real_path};
use crate::{
    Diagnostic, HostEnvironment, IgnoredKey, Service, Volume, dependencies, keys, loader, network,
    overrides, volumes,
};

/// The services of a compose file.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Project {
    /// The name with which Compose begins those of its containers and of the images that it builds.
    pub name: String,
    /// The services that the selected profiles enable, in the order of the file.
    pub services: Vec<Service>,
    /// The indices of the services. Each follows those that it depends on.
    pub start_order: Vec<usize>,
    /// The storage behind the services' volumes and bind mounts.
    pub volumes: Vec<Volume>,
    /// The keys that a program could notice, but that have no effect here.
    pub not_simulated: Vec<IgnoredKey>,
    /// What is probably a mistake under Compose too, such as a variable that is not set.
    pub warnings: Vec<Diagnostic>,
    /// The variables that were looked up, whether or not they were set.
    pub used_variables: BTreeSet<String>,
    /// Every file that was read, starting with the compose file. The sources of mounts are not read.
    pub files: Vec<PathBuf>,
}

/// All that can be said about a project, whether or not it can be simulated.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Inspection {
    /// The project, unless a problem has kept it from being read. It only describes the files correctly if there is no refusal.
    pub project: Option<Project>,
    /// Why the project is invalid or cannot be simulated.
    pub refusals: Vec<Diagnostic>,
    /// The variables that came from the environment. The project and the refusals can contain their values.
    pub inherited: BTreeMap<String, String>,
}

impl Project {
    /// Reads a compose file, and the [override files](Self::implied_overrides) that Compose would add to it.
    ///
    /// Variables come from `variables`, then from `.env` beside the file. The environment is empty.
    /// `COMPOSE_PROFILES` among them selects profiles.
    ///
    /// # Errors
    ///
    /// Returns the first reason why the project is invalid or cannot be simulated.
    pub fn read(file: &Path, variables: &BTreeMap<String, String>) -> Result<Self, Diagnostic> {
        let overrides = Self::implied_overrides(file, variables);
        let Inspection { project, refusals, .. } =
            Self::inspect(file, &overrides, variables, &HostEnvironment::default());
        match refusals.into_iter().next() {
            Some(refusal) => Err(refusal),
            None => Ok(project.expect("only a refusal keeps a project from being read")),
        }
    }

    /// Returns the file that Compose merges into one with a default name, such as `compose.override.yaml`, if that exists.
    #[must_use]
    pub fn usual_override(file: &Path) -> Option<PathBuf> {
        overrides::usual(file)
    }

    /// Returns the files that Compose merges into one with a default name: those that follow it in `COMPOSE_FILE`, or else the
    /// [usual one](Self::usual_override).
    #[must_use]
    pub fn implied_overrides(file: &Path, variables: &BTreeMap<String, String>) -> Vec<PathBuf> {
        let (mut cx, start) = (Context::default(), Position::start(file, ""));
        cx.variables.clone_from(variables);
        // An error occurs again when the project is read.
        let listed =
            read_variables(&mut cx, &start).and_then(|()| overrides::listed(&mut cx, &start));
        overrides::implied(file, &listed.unwrap_or_default())
    }

    /// Reads a compose file and its override files as `docker compose -f FILE -f OVERRIDE` does, and lists every refusal.
    #[must_use]
    pub fn inspect(
        file: &Path,
        overrides: &[PathBuf],
        variables: &BTreeMap<String, String>,
        environment: &HostEnvironment,
    ) -> Inspection {
        let mut inherited = BTreeMap::new();
        loop {
            let mut cx = Context::default();
            (cx.variables, cx.environment) = (variables.clone(), environment.clone());
            cx.inherited.clone_from(&inherited);
            let project = read_project(&mut cx, file, overrides);
            // An inherited variable also replaces the defaults of the references that were read before it.
            if cx.inherited.len() > inherited.len() {
                inherited = cx.inherited;
                continue;
            }
            let project = cx.or_refuse(project).flatten();
            let refusals = std::mem::take(&mut cx.refusals);
            return Inspection { project: project.map(|it| cx.complete(it)), refusals, inherited };
        }
    }
}

/// Returns `None` if a required variable is missing, because its empty value would cause further errors.
fn read_project(
    cx: &mut Context,
    file: &Path,
    overrides: &[PathBuf],
) -> Result<Option<Project>, Diagnostic> {
    let start = cx.open(file, &Position::start(file, ""), Decoding::Strict)?;
    let mut files = vec![ParsedFile::new(start.clone())?];
    for file in overrides {
        let position = cx.open(file, &Position::start(file, ""), Decoding::Strict)?;
        files.push(ParsedFile::new(position.relative_to(&start.resolve(".")))?);
    }
    read_variables(cx, &start)?;
    for name in cx.environment.required.clone() {
        if cx.variable(&name, &start)?.is_none() {
            let what = format!(
                "the variable `{name}` is not set, but the run needs it (`config.from_environment`)"
            );
            cx.refuse_variable(&name, &start, what);
        }
    }
    overrides::check_listed(cx, &start, file, overrides)?;
    let name = project_name(cx, &files)?;
    cx.variables.insert(PROJECT_NAME.into(), name.clone());
    let documents = files.into_iter().map(|file| file.substitute(cx));
    let documents = documents.collect::<Result<Vec<_>, _>>()?;
    if !cx.refusals.is_empty() {
        return Ok(None);
    }
    let root = loader::combine(cx, &documents, 0)?;
    if root.entries()?.is_empty() {
        return Err(not_a_compose_file(&start));
    }
    check_sections(cx, &root)?;

    let definitions = enabled_services(cx, &root)?;
    let mut services = Vec::new();
    for definition in &definitions {
        let service = Service::read(cx, &root, &name, definition);
        let placeholder = || Service { name: definition.name.clone(), ..Service::default() };
        services.push(cx.or_refuse(service).unwrap_or_else(placeholder));
    }
    network::check_duplicates(&definitions, &services)?;
    let start_order = dependencies::resolve(cx, &root, &definitions, &mut services)?;
    let volumes = volumes::assign_mounts(cx, &root, &definitions, &start_order, &mut services)?;
    Ok(Some(Project { name, services, start_order, volumes, ..Project::default() }))
}

/// Adds `PWD` and the variables of `.env`.
fn read_variables(cx: &mut Context, start: &Position) -> Result<(), Diagnostic> {
    cx.folder = (real_path(&start.resolve(".")), start.resolve("."));
    let folder = cx.folder.0.display().to_string();
    cx.variables.entry("PWD".into()).or_insert(folder);
    let path = start.resolve(".env");
    if path.exists() && !path.is_dir() {
        let file = cx.open(&path, start, Decoding::MarkInvalid)?;
        let mut values = BTreeMap::new();
        env_file::parse(cx, &file, Format::Interpolated, &BTreeMap::new(), &mut values)?;
        values.append(&mut cx.variables);
        cx.variables = values;
    }
    Ok(())
}

fn project_name(cx: &mut Context, files: &[ParsedFile]) -> Result<String, Diagnostic> {
    let mut name = cx.variable(PROJECT_NAME, &files[0].start)?.unwrap_or_default();
    if name.is_empty()
        && let Some((node, start)) =
            files.iter().rev().find_map(|it| Some((it.root.get("name")?, &it.start)))
    {
        name = Item::new(cx, "name".into(), node, start.at(node.span.start))?.text()?.into();
    }
    if name.is_empty() {
        name = cx.folder.0.file_name().unwrap_or_default().to_string_lossy().into();
    }
    name.retain(|c| c.is_ascii_alphanumeric() || "_-".contains(c));
    Ok(name.trim_start_matches(['_', '-']).to_ascii_lowercase())
}

fn check_sections(cx: &mut Context, root: &Item) -> Result<(), Diagnostic> {
    keys::PROJECT.check(cx, root)?;
    let sections = [
        ("networks", keys::NETWORK),
        ("volumes", keys::VOLUME),
        ("configs", keys::CONFIG),
        ("secrets", keys::SECRET),
    ];
    for (name, keys) in sections {
        if let Some(section) = root.get(name) {
            section.entries()?.iter().try_for_each(|entry| keys.check(cx, entry))?;
        }
    }
    for network in root.get("networks").map_or(Ok(&[][..]), Item::entries)? {
        if let Some(driver) = network.get("driver").filter(|it| it.text() != Ok("bridge")) {
            cx.ignore(&driver.at, "`networks.driver`");
        }
    }
    Ok(())
}

fn enabled_services(cx: &mut Context, root: &Item) -> Result<Vec<Definition>, Diagnostic> {
    let profiles = cx.variable("COMPOSE_PROFILES", &root.at)?.unwrap_or_default();
    let mut definitions = Vec::new();
    for service in root.get("services").map_or(Ok(&[][..]), Item::entries)? {
        let definition = Definition::new(service)?;
        if definition.is_enabled(&profiles)? {
            definitions.push(definition);
        }
    }
    if definitions.is_empty() {
        let fix = "add one to `services`, or select a profile with the variable `COMPOSE_PROFILES`";
        return Err(root.at.diagnostic("there is no service to run", fix));
    }
    Ok(definitions)
}

const PROJECT_NAME: &str = "COMPOSE_PROJECT_NAME";
