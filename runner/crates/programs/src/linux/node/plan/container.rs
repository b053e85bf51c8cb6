//! Combines an image, a service of a compose file and a node's config into a container.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use sim_compose::Service;
use sim_images::{Image, ImageError};
use sim_linux::{Command, ContainerRoot, ContainerUser, Executable, GuestOptions};
use sim_os::{MountMode, Owner};
use sim_text::start_folders::StartFolders;

use super::{ConfigError, LaunchPlanBuilder};
use crate::common::cache;

/// The folder in which image names are looked up, unless `config.images` names another.
pub(crate) const USUAL_FOLDER: &str = "images";

/// What Docker sets if the image has no `PATH`.
const USUAL_PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/// The working directory of the programs from the host.
const DATA: &str = "/data";

/// Returns the folder in which image names are looked up. `written` is the value of `config.images`.
pub(super) fn images_folder(
    written: Option<&str>,
    folders: &StartFolders,
) -> Result<PathBuf, String> {
    folders.resolve(written.unwrap_or(USUAL_FOLDER), Path::is_dir)
}

pub(crate) fn open_image(
    reference: &str,
    folder: Option<&str>,
    folders: &StartFolders,
) -> Result<Arc<Image>, ImageError> {
    let cache = cache::private_directory().map(|it| it.join("images"));
    let ambiguous = |text: String| {
        let (what, fix) = text.rsplit_once("; ").unwrap_or((&text, ""));
        ImageError::new(what, fix)
    };
    if !sim_images::is_path(reference) {
        let folder = images_folder(folder, folders).map_err(ambiguous)?;
        return Image::open(reference, &folder, cache.as_deref());
    }
    let found = folders.resolve(reference, Path::exists).map_err(ambiguous)?.display().to_string();
    let path = if sim_images::is_path(&found) { found } else { format!("./{found}") };
    Image::open(&path, Path::new(USUAL_FOLDER), cache.as_deref())
}

/// The key of the config that names an image, that name, and the image.
pub(super) type NamedImage = (&'static str, String, Arc<Image>);

pub(super) struct Container {
    pub(super) name: String,
    pub(super) image: Arc<Image>,
    pub(super) root: ContainerRoot,
    pub(super) warnings: Vec<String>,
    user: ContainerUser,
    directory: String,
    environment: Vec<String>,
}

impl Container {
    /// Returns a command that runs as with `docker exec`, or `None` if there are no words.
    pub(super) fn command(&self, words: impl IntoIterator<Item = String>) -> Option<Command> {
        let mut words = words.into_iter();
        Some(Command {
            executable: Executable::in_container(
                words.next()?,
                self.user.clone(),
                self.directory.clone(),
            ),
            arguments: words.collect(),
            environment: self.environment.clone(),
            is_server: true,
        })
    }

    /// Returns the command of a hook, or `None` if the image lacks its user.
    pub(super) fn hook(&self, hook: &sim_compose::Hook) -> Option<Command> {
        let user = match &hook.user {
            Some(user) => self.root.user(user)?,
            None => self.user.clone(),
        };
        let directory = hook.working_directory.as_ref().unwrap_or(&self.directory).clone();
        let mut command = self.command(hook.command.clone())?;
        command.executable = Executable::in_container(hook.command[0].clone(), user, directory);
        for (name, value) in &hook.environment {
            command.environment.retain(|it| it.split_once('=').is_none_or(|it| it.0 != name));
            command.environment.push(format!("{name}={value}"));
        }
        Some(command)
    }

    /// The owner of the files that are mounted from the host.
    pub(super) const fn owner(&self) -> Owner {
        self.user.owner
    }

    /// Creates the directories that programs from the host expect.
    pub(super) fn admit_host_programs(&mut self) {
        self.root.add_directory(DATA, self.user.owner);
        self.root.add_directory("/tmp", Owner::ROOT);
    }
}

/// Returns the path that an entry of `config.files` has in a container.
pub(super) fn absolute_path(path: &str) -> String {
    if path.starts_with('/') { path.into() } else { format!("{DATA}/{path}") }
}

impl LaunchPlanBuilder<'_> {
    /// Returns the node's image, unless the node takes its files from the host.
    pub(super) fn open_own_image(&self) -> Result<Option<NamedImage>, ConfigError> {
        let (key, name) = match (&self.config.root, self.layout.service(self.node)) {
            (Some(root), _) => ("root", self.render("root", root)?),
            (None, Some(service)) => ("compose", service.image.clone()),
            (None, None) => return Ok(None),
        };
        let image = open_image(&name, self.config.images.as_deref(), &self.config.folders)
            .map_err(|it| self.error(key, it.what, it.fix))?;
        Ok(Some((key, name, image)))
    }

    /// Returns `None` if the node takes its files from the host.
    pub(super) fn container(
        &self,
        machine: &GuestOptions,
    ) -> Result<Option<Container>, ConfigError> {
        let (config, none) = (self.config, Service::default());
        let service = self.layout.service(self.node).unwrap_or(&none);
        let Some((key, name, image)) = self.open_own_image()? else {
            return self.refuse_keys_of_containers().map(|()| None);
        };
        let settings = image.config();
        let mode = if service.is_read_only { MountMode::ReadOnly } else { MountMode::Writable };
        let mut root = ContainerRoot::new(&name, &image, machine, mode);
        let user = [&config.user, &service.user, &settings.user]
            .into_iter()
            .flatten()
            .next()
            .map_or("", String::as_str);
        let user = root.user(user).ok_or_else(|| {
            self.error(
                key,
                format!("the image {name} has no user or group `{user}`"),
                "correct the name, or use numbers",
            )
        })?;
        // A scenario's own command expects the directory that it has without an image.
        let usual = if config.command.is_some() && config.service.is_none() { DATA } else { "/" };
        let directory = service.working_directory.as_ref().or(settings.working_directory.as_ref());
        let directory = directory.map_or(usual, String::as_str).to_owned();
        root.add_directory(&directory, if directory == usual { user.owner } else { Owner::ROOT });
        for volume in &settings.volumes {
            root.add_directory(volume, Owner::ROOT);
            root.set_mode(volume, MountMode::Writable);
        }

        let defaults =
            [("PATH", USUAL_PATH), ("HOME", &user.home), ("HOSTNAME", machine.hostname())];
        let of_image = settings.environment.iter().filter_map(|it| it.split_once('='));
        let mut inherited: BTreeMap<String, String> = defaults
            .into_iter()
            .chain(of_image)
            .map(|(name, value)| (name.into(), value.into()))
            .collect();
        inherited.extend(service.environment.clone());
        let environment = self.environment(inherited)?;
        let warnings = image
            .skipped()
            .iter()
            .map(|it| format!("in the image {name}, {it} was left out"))
            .collect();
        let mut container = Container { name, image, root, warnings, user, directory, environment };
        self.mount_all(&mut container, &service.mounts)?;
        for (path, template) in &config.files {
            let path = absolute_path(path);
            if path.starts_with(DATA) {
                container.admit_host_programs();
            }
            container.root.add_text(&path, self.render("files", template)?, container.user.owner);
            self.keep_visible(&mut container, &path);
        }
        Ok(Some(container))
    }

    /// Returns the container's main program. As in Docker, a new entrypoint also removes the image's command.
    pub(super) fn main_program(
        &self,
        container: &Container,
        command: Option<&str>,
    ) -> Result<Command, ConfigError> {
        let split = |key, line: Option<&str>| line.map(|line| self.split(key, line)).transpose();
        let (service, settings) = (self.layout.service(self.node), container.image.config());
        let entrypoint = split("entrypoint", self.config.entrypoint.as_deref())?
            .or_else(|| service?.entrypoint.clone());
        let command = split("command", command)?
            .or_else(|| service?.command.clone())
            .or_else(|| entrypoint.is_none().then(|| settings.command.clone()));
        let entrypoint = entrypoint.unwrap_or_else(|| settings.entrypoint.clone());
        let words = entrypoint
            .into_iter()
            .skip_while(String::is_empty)
            .chain(command.into_iter().flatten());
        container.command(words).ok_or_else(|| {
            let what = format!("the image {} has no entrypoint and no command", container.name);
            self.error("root", what, "give it a `command`, such as `sleep infinity`")
        })
    }

    fn refuse_keys_of_containers(&self) -> Result<(), ConfigError> {
        let keys = [("user", &self.config.user), ("entrypoint", &self.config.entrypoint)];
        match keys.iter().find(|(_, value)| value.is_some()) {
            Some((key, _)) => Err(self.error(
                key,
                format!("`{key}` only applies to a container"),
                "set `root` to an image",
            )),
            None => Ok(()),
        }
    }
}
