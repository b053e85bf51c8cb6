//! Locates the programs that a config names.

use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Component, Path, PathBuf};

use sim_linux::{
    Command, Executable, HostFileSystemView, SDK_DIRECTORY, SDK_VARIABLES, STOP_FAULTS,
};
use sim_text::start_folders::{StartFolders, join};

use super::{ConfigError, CrashTest, LaunchPlanBuilder, PRINTED_FILE, SDK_OUTPUT};

/// Returns the fix for a program that is not installed.
pub(crate) fn installation_advice(package: Option<&str>) -> String {
    let package = package.map_or_else(|| "it".into(), |it| format!("the package {it}"));
    format!(
        "install {package}, or list its directory under `config.path`; the shims of version managers are skipped"
    )
}

/// Returns the entries that a pattern of `config.path` matches. The error has the form `problem; suggested fix`.
pub(crate) fn directories_of(
    folders: &StartFolders,
    pattern: &str,
) -> Result<Vec<PathBuf>, String> {
    glob::Pattern::new(pattern).map_err(|error| {
        format!(
            "`{pattern}` is not a valid pattern: {}; write a path, with `*` for any name",
            error.msg
        )
    })?;
    let matches = |folder: &Path| {
        let folder = glob::Pattern::escape(&folder.to_string_lossy());
        glob::glob(&join(Path::new(&folder), pattern).to_string_lossy())
            .into_iter()
            .flatten()
            .flatten()
    };
    let start = folders.start_of(pattern, |folder| matches(folder).next())?;
    Ok(start.into_iter().flat_map(matches).collect())
}

impl LaunchPlanBuilder<'_> {
    /// Resolves a server's command line. An installed program takes precedence over one of the user's files.
    pub(super) fn server(
        &self,
        key: &'static str,
        template: &str,
        path: &[String],
    ) -> Result<Command, ConfigError> {
        let (name, arguments) = self.words(key, template)?;
        // A server's script may be generated, so only that of a program which is the test is known to be missing.
        let may_create_files = self.config.setup.is_some() || self.config.prepare.is_some();
        if !may_create_files
            && (self.config.done.is_some() || self.config.progress.is_some())
            && self.start_of_own(key, &name)?.is_none()
        {
            self.refuse_script_as_argument(key, &name, &arguments)?;
        }
        let executable = match self.installed(key, &name, path) {
            Err(_) if self.resolve(key, &name)?.is_file() => self.own(key, &name),
            Ok(_) if name.contains('/') && needs_interpreter(&self.resolve(key, &name)?) => {
                self.own(key, &name)
            }
            installed => installed,
        };
        self.command(executable?, arguments, true)
    }

    pub(super) fn client(&self) -> Result<Option<Command>, ConfigError> {
        let Some(path) = &self.config.client else { return Ok(None) };
        self.command(self.own("client", path)?, Vec::new(), false).map(Some)
    }

    pub(super) fn crash_test(&self) -> Result<Option<CrashTest>, ConfigError> {
        let incomplete =
            |key, fix| Err(self.error(key, "a crash test needs both `workload` and `check`", fix));
        match (&self.config.workload, &self.config.check) {
            (None, None) => Ok(None),
            (Some(_), None) => incomplete(
                "workload",
                "add `check`, a command that fails if the files are wrong after a crash",
            ),
            (None, Some(_)) => {
                incomplete("check", "add `workload`, the command that is interrupted")
            }
            _ if self.config.client.is_some() => Err(self.error(
                "client",
                "a node cannot have both a `client` and a `workload`",
                "remove one",
            )),
            (Some(workload), Some(check)) => {
                let (workload, mut check) =
                    (self.tool("workload", workload)?, self.tool("check", check)?);
                check.executable = check.executable.with_input(PRINTED_FILE);
                Ok(Some(CrashTest { workload, check, done: None }))
            }
        }
    }

    /// Like [`words`](Self::words), but refuses what only a shell would understand.
    pub(super) fn words_without_shell(
        &self,
        key: &'static str,
        template: &str,
    ) -> Result<(String, Vec<String>), ConfigError> {
        let (name, arguments) = self.words(key, template)?;
        let is_unquoted = |word: &&String| template.split_whitespace().any(|it| it == *word);
        let is_operator =
            |word: &&String| word.ends_with(';') || word.contains(['&', '|', '<', '>']);
        if let Some(word) = arguments.iter().filter(is_unquoted).find(is_operator) {
            let what = format!("no shell runs this command, so `{word}` would be an argument");
            return Err(self.error(
                key,
                what,
                "write `bash -e -o pipefail -c '...'` or a script, or quote the argument",
            ));
        }
        Ok((name, arguments))
    }

    /// Resolves the command line of a crash test. One of the user's files takes precedence over an installed program.
    fn tool(&self, key: &'static str, template: &str) -> Result<Command, ConfigError> {
        let (name, arguments) = self.words_without_shell(key, template)?;
        if self.start_of_own(key, &name)?.is_some() {
            return self.command(self.own(key, &name)?, arguments, false);
        }
        self.refuse_script_as_argument(key, &name, &arguments)?;
        self.command(self.installed(key, &name, &self.config.path)?, arguments, false)
    }

    /// Returns a path of the config as seen from the working directory.
    fn resolve(&self, key: &'static str, path: &str) -> Result<PathBuf, ConfigError> {
        let file = self.config.folders.resolve(path, Path::is_file);
        file.map_err(|why| self.error_from_message(key, &why))
    }

    /// Returns the folder in which `name` starts, if it is the relative path of a file.
    pub(super) fn start_of_own(
        &self,
        key: &'static str,
        name: &str,
    ) -> Result<Option<&Path>, ConfigError> {
        let start = self.config.folders.folder_with(name, Path::is_file);
        let start = start.map_err(|why| self.error_from_message(key, &why))?;
        Ok(start.filter(|_| Path::new(name).is_relative()))
    }

    /// Refuses `python3 test.py`, because an installed interpreter does not see the user's files.
    fn refuse_script_as_argument(
        &self,
        key: &'static str,
        name: &str,
        arguments: &[String],
    ) -> Result<(), ConfigError> {
        if let Some(script) = arguments.first().filter(|it| self.is_script_of_host(it))
            && self.start_of_own(key, script)?.is_some()
        {
            let what = format!("`{name}` would look for {script} on the simulated disk");
            return Err(self.error(
                key,
                what,
                format!("start the command with {script}; a shell script needs a `#!` line"),
            ));
        }
        Ok(())
    }

    /// Returns the host files that all these commands need. There must be at least one command.
    pub(super) fn image(&self, commands: &[&Command]) -> Result<HostFileSystemView, ConfigError> {
        let is_own = |it: &&&Command| self.image_of(it, &[]).is_ok_and(|image| image.has_program());
        let mut image = match commands.iter().find(is_own) {
            Some(own) => self.image_of(own, &self.config.image)?,
            None => {
                let (relative, absolute) = self.listed_paths();
                let mut image = self.image_of(commands[0], &absolute)?;
                self.include_listed(&mut image, &relative, &[])?;
                image
            }
        };
        for command in commands {
            let other = self.image_of(command, &[])?;
            if !image.add_program(&other) {
                let key = if self.config.check.is_some() { "check" } else { "command" };
                return Err(self.error(
                    key,
                    "this node's programs are in different folders",
                    "move them into one, which the node sees as /app",
                ));
            }
            image.extend(other);
        }
        Ok(image)
    }

    pub(super) fn image_of(
        &self,
        command: &Command,
        paths: &[String],
    ) -> Result<HostFileSystemView, ConfigError> {
        command.executable.image(paths).map_err(|why| self.error_from_message("image", &why))
    }

    /// Returns the relative and the absolute paths of `config.image`.
    pub(super) fn listed_paths(&self) -> (Vec<String>, Vec<String>) {
        self.config.image.iter().cloned().partition(|it| Path::new(it).is_relative())
    }

    /// Adds relative paths to `/app`. One that is not in the scenario's usual folders may start in one of `others`.
    pub(super) fn include_listed(
        &self,
        image: &mut HostFileSystemView,
        paths: &[String],
        others: &[PathBuf],
    ) -> Result<(), ConfigError> {
        let folders = &self.config.folders;
        for path in paths {
            let wrong = |why, fix| {
                self.error("image", format!("`{path}`, which `config.image` lists, {why}"), fix)
            };
            if Path::new(path).components().any(|it| it == Component::ParentDir) {
                return Err(wrong("contains `..`", "write an absolute path".into()));
            }
            let start = folders.folder_with(path, Path::exists);
            let start = start.map_err(|why| self.error_from_message("image", &why))?;
            let other = || others.iter().map(PathBuf::as_path).find(|it| it.join(path).exists());
            let start = start.or_else(other);
            image.include(
                start.ok_or_else(|| wrong("cannot be read", folders.advice(path)))?,
                Path::new(path),
            );
        }
        Ok(())
    }

    /// Splits a command line that may be empty.
    pub(super) fn split(
        &self,
        key: &'static str,
        template: &str,
    ) -> Result<Vec<String>, ConfigError> {
        if template.trim().is_empty() {
            return Ok(Vec::new());
        }
        self.words(key, template).map(|(name, arguments)| [vec![name], arguments].concat())
    }

    /// Splits a command line into the program and its arguments.
    fn words(
        &self,
        key: &'static str,
        template: &str,
    ) -> Result<(String, Vec<String>), ConfigError> {
        let mut words = shlex::split(&self.render(key, template)?).into_iter().flatten();
        let name = words.next().ok_or_else(|| {
            self.error(
                key,
                "this command is empty, or has a quote that is not closed",
                "write it as in a shell, and use {{ NAME | quote }} for a value with quotes",
            )
        })?;
        Ok((name, words.collect()))
    }

    pub(super) fn installed(
        &self,
        key: &'static str,
        name: &str,
        path: &[String],
    ) -> Result<Executable, ConfigError> {
        // Only a path with a slash is not looked up in `PATH`.
        let file = if name.contains('/') { self.resolve(key, name)? } else { name.into() };
        Executable::installed(&file.to_string_lossy(), &self.directories(path)?).ok_or_else(|| {
            let fix = if name.contains('=') {
                "no shell runs the command, so set variables under `config.env`".into()
            } else if name.starts_with("/data/") {
                format!("if `setup` creates it, use `sh -c 'exec {name}'`")
            } else if Path::new(name).is_relative()
                && (name.contains('/') || self.is_script_of_host(name))
            {
                self.config.folders.advice(name)
            } else {
                installation_advice(self.config.package.as_deref())
            };
            self.error(key, format!("`{name}` was not found"), fix)
        })
    }

    /// Loads one of the user's own programs, which the node sees in `/app`.
    pub(super) fn own(&self, key: &'static str, path: &str) -> Result<Executable, ConfigError> {
        let file = self.resolve(key, path)?;
        let contents = std::fs::read(&file).map_err(|error| {
            self.error(
                key,
                format!("cannot read {path}: {error}"),
                self.config.folders.advice(path),
            )
        })?;
        let cannot_run = |why| self.error_from_message(key, &format!("cannot run {path}: {why}"));
        let mut executable = Executable::new(&file, &contents).map_err(cannot_run)?;
        if let Some(project) = &self.test_folder {
            executable.join_project(project).map_err(cannot_run)?;
        }
        Ok(executable)
    }

    pub(super) fn directories(&self, path: &[String]) -> Result<Vec<PathBuf>, ConfigError> {
        let found = path.iter().map(|pattern| directories_of(&self.config.folders, pattern));
        let found: Result<Vec<_>, _> = found.collect();
        Ok(found.map_err(|why| self.error_from_message("path", &why))?.concat())
    }

    pub(super) fn command(
        &self,
        executable: Executable,
        arguments: Vec<String>,
        is_server: bool,
    ) -> Result<Command, ConfigError> {
        Ok(Command {
            executable,
            arguments,
            environment: self.environment(BTreeMap::new())?,
            is_server,
        })
    }

    /// Adds `config.env` and the simulator's own variables to those that a program has anyway.
    pub(super) fn environment(
        &self,
        mut written: BTreeMap<String, String>,
    ) -> Result<Vec<String>, ConfigError> {
        for (name, value) in &self.config.env {
            if name.is_empty() || name.contains(['=', '\0']) {
                return Err(self.error(
                    "env",
                    format!("{name:?} cannot be set in `env`"),
                    "use a name without `=`",
                ));
            }
            written.insert(name.clone(), self.render("env", value)?);
        }
        // Default `GOMAXPROCS` to 1. With a higher value, Go's garbage collector can busy-wait for another thread
        // without making a system call, so that thread would never be scheduled.
        written.entry("GOMAXPROCS".into()).or_insert_with(|| "1".into());
        if self.config.listens_to_sdks() {
            for (name, path) in [
                ("ANTITHESIS_SDK_LOCAL_OUTPUT", SDK_OUTPUT),
                ("ANTITHESIS_OUTPUT_DIR", SDK_DIRECTORY),
            ] {
                if self.config.env.contains_key(name) {
                    return Err(self.error(
                        "env",
                        format!("`{name}` must be the path at which `sim` receives assertions"),
                        "remove it, and let the program read the path from that variable",
                    ));
                }
                written.insert(name.into(), path.into());
            }
            written.insert(STOP_FAULTS.0.into(), STOP_FAULTS.1.into());
        } else if self.config.antithesis.is_none() {
            // Without these variables, a program may drop its assertions, and nothing would show that it has any.
            for (name, value) in SDK_VARIABLES {
                written.entry(name.into()).or_insert_with(|| value.into());
            }
        }
        Ok(written.iter().map(|(name, value)| format!("{name}={value}")).collect())
    }
}

/// Whether a file is source code of a known language that the kernel could not execute by itself.
fn needs_interpreter(name: &Path) -> bool {
    let is_executable = std::fs::metadata(name).is_ok_and(|it| it.mode() & 0o111 != 0);
    Executable::recognises(name, &[])
        && !(is_executable && std::fs::read(name).is_ok_and(|it| it.starts_with(b"#!")))
}
