//! Reads the compose project of a scenario, and says what keeps it from running.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use sim_compose::{HostEnvironment, IgnoredKey, Inspection, Project};
use sim_core::NodeId;
use sim_images::pinned_archive;
use sim_text::secrets;
use sim_text::start_folders::StartFolders;

use super::ConfigError;
use super::container::{USUAL_FOLDER, images_folder, open_image};
use crate::linux::Config;
use crate::linux::config::ComposeFiles;

impl ComposeFiles {
    /// Returns the main file, and those that override it. The error has the form `problem; suggested fix`.
    fn paths(
        &self,
        folders: &StartFolders,
        variables: &BTreeMap<String, String>,
    ) -> Result<(PathBuf, Vec<PathBuf>), String> {
        let resolve = |file: &String| folders.resolve(file, Path::is_file);
        Ok(match self {
            Self::Single(file) => {
                let file = resolve(file)?;
                let overrides = Project::implied_overrides(&file, variables);
                (file, overrides)
            }
            Self::Listed(file, others) => {
                (resolve(file)?, others.iter().map(resolve).collect::<Result<_, _>>()?)
            }
        })
    }

    pub(in crate::linux::node) fn inspect(
        &self,
        folders: &StartFolders,
        variables: &BTreeMap<String, String>,
        required: &[String],
    ) -> Result<Inspection, String> {
        let (file, overrides) = self.paths(folders, variables)?;
        Ok(inspect(&file, &overrides, variables, required))
    }
}

/// Reads a project in the environment of this process, and keeps what it inherits out of all output.
fn inspect(
    file: &Path,
    overrides: &[PathBuf],
    variables: &BTreeMap<String, String>,
    required: &[String],
) -> Inspection {
    let environment =
        HostEnvironment { values: std::env::vars_os().collect(), required: required.into() };
    let mut inspection = Project::inspect(file, overrides, variables, &environment);
    for (name, value) in &inspection.inherited {
        // The files below a relative path are named without its dot.
        secrets::declare(name, value.trim_start_matches("./"));
    }
    for refusal in &mut inspection.refusals {
        refusal.what = secrets::masked(&refusal.what).into_owned();
    }
    inspection
}

/// Reads the project, if there is one, and returns it with the names of the variables that it inherits. An error lists all
/// refusals, or all missing images.
pub(super) fn read(configs: &[Config]) -> Result<Option<(Project, Vec<String>)>, ConfigError> {
    let config = &configs[0];
    let Some(files) = &config.compose else { return Ok(None) };
    let error = |what, fix| ConfigError::new(NodeId(0), "compose", what, fix);
    let ambiguous = |text: String| ConfigError::from_message(NodeId(0), "compose", &text);
    let (file, overrides) = files.paths(&config.folders, &config.vars).map_err(ambiguous)?;
    let Inspection { project, refusals, inherited, .. } =
        inspect(&file, &overrides, &config.vars, &config.from_environment);
    if let Some((first, others)) = refusals.split_first() {
        let others = others.iter().map(|it| format!("\nalso: {}; {}", it.what, it.fix));
        return Err(error(first.what.clone(), first.fix.clone() + &String::from_iter(others)));
    }
    let project = project.expect("only a refusal keeps a project from being read");
    let image_of = |config: &Config| {
        let name = config.service.as_ref().filter(|_| config.root.is_none())?;
        let image = &project.services.iter().find(|it| it.name == *name)?.image;
        Some((image.as_str(), open_image(image, config.images.as_deref(), &config.folders).err()?))
    };
    let missing =
        BTreeMap::from_iter(configs.iter().filter_map(image_of).filter(|it| it.1.is_missing));
    let Some(first) = missing.values().next() else {
        return Ok(Some((project, inherited.into_keys().collect())));
    };
    let others = Vec::from_iter(missing.keys().skip(1).map(|name| format!("`{name}`")));
    let what = match others.is_empty() {
        true => first.what.clone(),
        false => format!("{}; also missing: {}", first.what, others.join(", ")),
    };
    let paths = [vec![file], overrides].concat();
    let folder = &images_folder(config.images.as_deref(), &config.folders).map_err(ambiguous)?;
    let command =
        save_command(&project, (&paths, &config.vars), &missing.into_keys().collect(), folder);
    Err(error(what, format!("run this command:\n$ {}", command.replace(" && ", " &&\n$   "))))
}

/// Lists the keys that are not simulated in one sentence, if there are any. A file is only named if it is not the main one.
pub(super) fn not_simulated(project: &Project) -> Option<String> {
    let main = project.files.first()?;
    let describe = |IgnoredKey { name, file, line, .. }: &IgnoredKey| match file == main {
        true => format!("{name} (line {line})"),
        false => format!("{name} ({}:{line})", file.display()),
    };
    let keys = Vec::from_iter(project.not_simulated.iter().map(describe)).join(", ");
    (!keys.is_empty()).then(|| format!("not simulated in {}: {keys}", main.display()))
}

/// Returns the refusals of a project that consists of `files`, and the command that saves its images, if those are known. The
/// command refers to the files as `shown_files`.
pub(crate) fn review_project(
    files: &[PathBuf],
    shown_files: &[PathBuf],
) -> (Vec<String>, Option<String>) {
    let Some((file, others)) = files.split_first() else { return (Vec::new(), None) };
    let (variables, mut shown_files) = (BTreeMap::new(), shown_files.to_vec());
    let mut overrides = others.to_vec();
    if others.is_empty() {
        overrides = Project::implied_overrides(file, &variables);
        let folder = file.parent().unwrap_or(file);
        for file in &overrides {
            shown_files
                .push(shown_files[0].with_file_name(file.strip_prefix(folder).unwrap_or(file)));
        }
    }
    let Inspection { project, refusals, .. } = inspect(file, &overrides, &variables, &[]);
    let command = project.map(|project| {
        let images =
            project.services.iter().map(|it| it.image.as_str()).filter(|it| !it.is_empty());
        save_command(
            &project,
            (&shown_files, &variables),
            &images.collect(),
            Path::new(USUAL_FOLDER),
        )
    });
    (refusals.iter().map(|it| format!("{}; {}", it.what, it.fix)).collect(), command)
}

/// Returns a shell command that builds or pulls these images, and saves them in `folder`.
fn save_command(
    project: &Project,
    (files, variables): (&[PathBuf], &BTreeMap<String, String>),
    images: &BTreeSet<&str>,
    folder: &Path,
) -> String {
    let quoted = |word: &str| shlex::try_quote(word).map_or_else(|_| word.into(), String::from);
    let path = |path: &Path| quoted(&path.display().to_string());
    let used = variables.iter().filter(|(name, _)| project.used_variables.contains(*name));
    let assignments =
        String::from_iter(used.map(|(name, value)| format!("{name}={} ", quoted(value))));
    let options = String::from_iter(files.iter().map(|file| format!(" -f {}", path(file))));
    let services = || project.services.iter().filter(|it| images.contains(it.image.as_str()));
    let built = BTreeSet::from_iter(services().filter(|it| it.is_built).map(|it| &it.image));
    let pulled = Vec::from_iter(
        services().filter(|it| !built.contains(&it.image)).map(|it| it.name.as_str()),
    );
    let names =
        (1..).map(
            |number| {
                if number == 1 { "project.tar".into() } else { format!("project-{number}.tar") }
            },
        );
    let archive =
        names.map(|name| folder.join(name)).find(|it| !it.exists()).expect("some name is free");
    let save = |file: &Path, names: &str| format!("docker save -o {} {names}", path(file));
    let tagged = images.iter().filter(|image| pinned_archive(image).is_none());
    let tagged = Vec::from_iter(tagged.map(|image| quoted(image)));
    let pinned = BTreeSet::from_iter(images.iter().filter_map(|image| pinned_archive(image)));
    let steps = [
        (!built.is_empty()).then(|| format!("{assignments}docker compose{options} build")),
        (!pulled.is_empty())
            .then(|| format!("{assignments}docker compose{options} pull {}", pulled.join(" "))),
        Some(format!("mkdir -p {}", path(folder))),
        (!tagged.is_empty()).then(|| save(&archive, &tagged.join(" "))),
    ];
    let pinned = pinned.iter().map(|(file, name)| save(&folder.join(file), &quoted(name)));
    Vec::from_iter(steps.into_iter().flatten().chain(pinned)).join(" && ")
}
