//! Chooses the folder of the host in whose copy a node's tests start, and what else they see.

use std::path::{Component, Path, PathBuf};

use sim_linux::{Command, Executable, HostFileSystemView};

use super::test_commands::ListedTest;
use super::{ConfigError, LaunchPlanBuilder};

/// The words of a test's command line, and the files of the host that they name.
pub(super) struct TestLine {
    pub(super) program: String,
    pub(super) arguments: Vec<String>,
    /// The folder in which the program's path starts, if it is one of the user's files.
    pub(super) own_start: Option<PathBuf>,
    /// Only set for an installed program. An error does not matter if the test runs in a container.
    script: Result<Option<ScriptArgument>, ConfigError>,
}

impl TestLine {
    fn script(&self) -> Result<Option<&ScriptArgument>, ConfigError> {
        self.script.as_ref().map(Option::as_ref).map_err(Clone::clone)
    }
}

/// A script among the arguments of a test, as in `python3 check.py`.
struct ScriptArgument {
    /// The folder in which its path starts.
    start: PathBuf,
    path: String,
}

impl LaunchPlanBuilder<'_> {
    pub(super) fn test_line(
        &self,
        key: &'static str,
        text: &str,
        in_container: bool,
    ) -> Result<TestLine, ConfigError> {
        let (program, arguments) = self.words_without_shell(key, text)?;
        // As with `docker exec`, a bare name is looked up in the container, whatever files the project has.
        let own_start = if in_container && !program.contains('/') {
            None
        } else {
            self.start_of_own(key, &program)?.map(PathBuf::from)
        };
        let script =
            if own_start.is_some() { Ok(None) } else { self.script_argument(key, &arguments) };
        Ok(TestLine { program, arguments, own_start, script })
    }

    /// Returns the folder in which the path of the first test starts, or else the scenario's folder. Returns `None` if no test of
    /// this node runs a program of the host.
    pub(super) fn test_folder(
        &self,
        tests: &[ListedTest<'_>],
        in_container: bool,
    ) -> Result<Option<PathBuf>, ConfigError> {
        for test in tests {
            let start = || {
                let line = test.line()?;
                if let Some(start) = &line.own_start {
                    return Ok(Some(enclosing(start, &line.program).0));
                }
                let script = if in_container { None } else { line.script()? };
                Ok(script.map(|it| enclosing(&it.start, &it.path).0))
            };
            if let Some(folder) = start().map_err(|error| test.in_test(error))? {
                return Ok(Some(folder));
            }
        }
        let has_system_command = !tests.is_empty() && !in_container;
        Ok(has_system_command.then(|| self.config.folders.main().into()))
    }

    fn script_argument(
        &self,
        key: &'static str,
        arguments: &[String],
    ) -> Result<Option<ScriptArgument>, ConfigError> {
        for path in arguments.iter().filter(|it| self.is_script_of_host(it)) {
            if let Some(start) = self.start_of_own(key, path)? {
                return Ok(Some(ScriptArgument { start: start.into(), path: path.clone() }));
            }
        }
        Ok(None)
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
        line: &TestLine,
    ) -> Result<Command, ConfigError> {
        let (name, mut arguments) = (&line.program, line.arguments.clone());
        if line.own_start.is_some() {
            return self.command(self.own(key, name)?, arguments, false);
        }
        if let Some(script) = line.script()? {
            let (_, inside) = enclosing(&script.start, &script.path);
            // The test starts in the folder to which `..` leads.
            if script.path.starts_with("..") {
                let same = arguments.iter_mut().filter(|it| **it == script.path);
                same.for_each(|it| *it = inside.display().to_string());
            }
        }
        self.command(self.installed(key, name, &self.config.path)?, arguments, false)
    }

    /// Returns the host files of a node whose tests start in `folder`. There must be at least one command.
    pub(super) fn project_image(
        &self,
        folder: &Path,
        tests: &[ListedTest<'_>],
        commands: &[&Command],
    ) -> Result<HostFileSystemView, ConfigError> {
        let mut image = HostFileSystemView::of_project(folder.into());
        let (relative, absolute) = self.listed_paths();
        for command in commands {
            image.add_to_project(self.image_of(command, &absolute)?);
        }
        let mut other_folders = vec![folder.to_owned()];
        for test in tests {
            let line = test.line()?;
            if let Some(start) = &line.own_start {
                other_folders.extend(start.join(&line.program).parent().map(PathBuf::from));
            } else if let Ok(Some(script)) = &line.script {
                let (start, path) = enclosing(&script.start, &script.path);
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
