//! Chooses the folder of the host in whose copy a node's tests start, and what else they see.

use std::path::{Component, Path, PathBuf};

use sim_linux::{Command, Executable, HostFileSystemView};

use super::{ConfigError, LaunchPlanBuilder};

/// A script among the arguments of a test, as in `python3 check.py`.
struct ScriptArgument<'a> {
    /// The folder in which its path starts.
    start: &'a Path,
    path: String,
}

impl LaunchPlanBuilder<'_> {
    /// Returns the folder in which the path of the first test starts, or else the scenario's folder. Returns `None` if no test of
    /// this node runs a program of the host.
    pub(super) fn test_folder(&self, in_container: bool) -> Result<Option<PathBuf>, ConfigError> {
        let mut has_system_command = false;
        for (key, name, test) in self.listed_tests()? {
            let start = || {
                let (program, arguments) = self.words_without_shell(key, &test.run)?;
                if let Some(start) = self.start_of_own(key, &program)? {
                    return Ok(Some(enclosing(start, &program).0));
                }
                let script = self.script_argument(key, &arguments).filter(|_| !in_container);
                Ok(script.transpose()?.map(|it| enclosing(it.start, &it.path).0))
            };
            if let Some(folder) = start().map_err(|error| Self::in_test(name, error))? {
                return Ok(Some(folder));
            }
            has_system_command = !in_container;
        }
        Ok(has_system_command.then(|| self.config.folders.main().into()))
    }

    fn script_argument(
        &self,
        key: &'static str,
        arguments: &[String],
    ) -> Option<Result<ScriptArgument<'_>, ConfigError>> {
        arguments.iter().filter(|it| self.is_script_of_host(it)).find_map(|path| {
            let start = self.start_of_own(key, path).transpose()?;
            Some(start.map(|start| ScriptArgument { start, path: path.clone() }))
        })
    }

    /// Whether an argument looks like a script that is not among `config.files`.
    pub(super) fn is_script_of_host(&self, argument: &str) -> bool {
        !self.config.files.contains_key(argument)
            && (Executable::recognises(Path::new(argument), &[]) || argument.ends_with(".sh"))
    }

    /// Resolves the command line of a test. A file of the project takes precedence over an installed program.
    pub(super) fn test_of_host(
        &self,
        key: &'static str,
        line: &str,
    ) -> Result<Command, ConfigError> {
        let (name, mut arguments) = self.words_without_shell(key, line)?;
        if self.start_of_own(key, &name)?.is_some() {
            return self.command(self.own(key, &name)?, arguments, false);
        }
        if let Some(script) = self.script_argument(key, &arguments).transpose()? {
            let (_, inside) = enclosing(script.start, &script.path);
            // The test starts in the folder to which `..` leads.
            if script.path.starts_with("..") {
                let same = arguments.iter_mut().filter(|it| **it == script.path);
                same.for_each(|it| *it = inside.display().to_string());
            }
        }
        self.command(self.installed(key, &name, &self.config.path)?, arguments, false)
    }

    /// Returns the host files of a node whose tests start in `folder`. There must be at least one command.
    pub(super) fn project_image(
        &self,
        folder: &Path,
        commands: &[&Command],
    ) -> Result<HostFileSystemView, ConfigError> {
        let mut image = HostFileSystemView::of_project(folder.into());
        let (relative, absolute) = self.listed_paths();
        for command in commands {
            image.add_to_project(self.image_of(command, &absolute)?);
        }
        let mut other_folders = vec![folder.to_owned()];
        for (key, _, test) in self.listed_tests()? {
            let (program, arguments) = self.words_without_shell(key, &test.run)?;
            if let Some(start) = self.start_of_own(key, &program)? {
                other_folders.extend(start.join(program).parent().map(PathBuf::from));
            } else if let Some(Ok(script)) = self.script_argument(key, &arguments) {
                let (start, path) = enclosing(script.start, &script.path);
                image.include_script(&start, &path);
            }
        }
        self.include_listed(&mut image, &relative, &other_folders)?;
        Ok(image)
    }
}

/// Returns the folder to which the leading `..` of `path` lead from `start`, and the rest of the path.
fn enclosing(start: &Path, path: &str) -> (PathBuf, PathBuf) {
    let mut parts = Path::new(path).components().filter(|it| *it != Component::CurDir).peekable();
    let mut folder = start.to_owned();
    while let Some(parent) = parts.next_if_eq(&Component::ParentDir) {
        folder.push(parent);
    }
    (folder, parts.collect())
}
