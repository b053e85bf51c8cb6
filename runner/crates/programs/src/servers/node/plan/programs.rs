//! Locates the programs that a config names.

use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use sim_linux::{
    Command, Executable, HostFileSystemView, SDK_DIRECTORY, SDK_VARIABLES, STOP_FAULTS,
};

use super::{ConfigError, CrashTest, LaunchPlanBuilder, PRINTED_FILE, SDK_OUTPUT};

/// Returns the fix for a program that is not installed.
pub(crate) fn installation_advice(package: Option<&str>) -> String {
    let package = package.map_or_else(|| "it".into(), |it| format!("the package {it}"));
    format!(
        "install {package}, or list its directory under `config.path`; the shims of version managers are skipped"
    )
}

impl LaunchPlanBuilder<'_> {
    /// Resolves a server's command line. An installed program takes precedence over a file in the current folder.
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
            && !is_own(&name)
            && (self.config.done.is_some() || self.config.progress.is_some())
        {
            self.refuse_script_as_argument(key, &name, &arguments)?;
        }
        let executable = match self.installed(key, &name, path) {
            Err(_) if Path::new(&name).is_file() => self.own(key, &name),
            Ok(_) if name.contains('/') && needs_interpreter(&name) => self.own(key, &name),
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

    /// Resolves the command line of a test. A file in the current folder takes precedence over an installed program.
    pub(super) fn tool(&self, key: &'static str, template: &str) -> Result<Command, ConfigError> {
        let (name, arguments) = self.words_without_shell(key, template)?;
        if is_own(&name) {
            return self.command(self.own(key, &name)?, arguments, false);
        }
        self.refuse_script_as_argument(key, &name, &arguments)?;
        self.command(self.installed(key, &name, &self.config.path)?, arguments, false)
    }

    /// Like [`tool`](Self::tool), but the program finds its scripts and fixtures where it would on the host.
    pub(super) fn plain_test(
        &self,
        key: &'static str,
        template: &str,
    ) -> Result<Command, ConfigError> {
        let (name, arguments) = self.words_without_shell(key, template)?;
        if is_own(&name) {
            let mut executable = self.own(key, &name)?;
            executable.start_paths_in_current_folder(&self.config.image);
            return self.command(executable, arguments, false);
        }
        let mut executable = self.installed(key, &name, &self.config.path)?;
        for file in arguments.iter().filter(|it| is_own(it) && !self.config.files.contains_key(*it))
        {
            executable.include_script(Path::new(file));
        }
        self.command(executable, arguments, false)
    }

    /// Refuses `python3 test.py`, because an installed interpreter does not see the current folder.
    fn refuse_script_as_argument(
        &self,
        key: &'static str,
        name: &str,
        arguments: &[String],
    ) -> Result<(), ConfigError> {
        if let Some(script) =
            arguments.first().filter(|it| is_own(it) && !self.config.files.contains_key(*it))
            && (Executable::recognises(Path::new(script), &[]) || script.ends_with(".sh"))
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
        let image_of = |command: &Command, paths| {
            command.executable.image(paths).map_err(|why| self.error_from_message("image", &why))
        };
        let own =
            commands.iter().find(|it| image_of(it, &[]).is_ok_and(|image| image.has_program()));
        let mut image = image_of(own.unwrap_or(&commands[0]), &self.config.image)?;
        for command in commands {
            let other = image_of(command, &[])?;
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

    fn installed(
        &self,
        key: &'static str,
        name: &str,
        path: &[String],
    ) -> Result<Executable, ConfigError> {
        Executable::installed(name, &self.directories(path)?).ok_or_else(|| {
            let fix = if name.contains('=') {
                "no shell runs the command, so set variables under `config.env`".into()
            } else if name.starts_with("/data/") {
                format!("if `setup` creates it, use `sh -c 'exec {name}'`")
            } else if name.contains('/') && Path::new(name).is_relative() {
                "the path starts in the folder in which you run `sim`".into()
            } else {
                installation_advice(self.config.package.as_deref())
            };
            self.error(key, format!("`{name}` was not found"), fix)
        })
    }

    /// Loads one of the user's own programs, which the node sees in `/app`.
    fn own(&self, key: &'static str, path: &str) -> Result<Executable, ConfigError> {
        let contents = std::fs::read(path).map_err(|error| {
            let fix = "the path starts in the folder in which you run `sim`";
            self.error(key, format!("cannot read {path}: {error}"), fix)
        })?;
        Executable::new(Path::new(path), &contents)
            .map_err(|why| self.error_from_message(key, &format!("cannot run {path}: {why}")))
    }

    pub(super) fn directories(&self, path: &[String]) -> Result<Vec<PathBuf>, ConfigError> {
        let mut directories = Vec::new();
        for pattern in path {
            let found = glob::glob(pattern).map_err(|error| {
                self.error(
                    "path",
                    format!("`{pattern}` is not a valid pattern: {}", error.msg),
                    "write a path, with `*` for any name",
                )
            })?;
            directories.extend(found.flatten());
        }
        Ok(directories)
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
            written.insert("ANTITHESIS_SDK_LOCAL_OUTPUT".into(), SDK_OUTPUT.into());
            written.insert("ANTITHESIS_OUTPUT_DIR".into(), SDK_DIRECTORY.into());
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

/// Whether `name` is a file in or below the current folder.
fn is_own(name: &str) -> bool {
    Path::new(name).is_relative() && Path::new(name).is_file()
}

/// Whether a file is source code of a known language that the kernel could not execute by itself.
fn needs_interpreter(name: &str) -> bool {
    let is_executable = std::fs::metadata(name).is_ok_and(|it| it.mode() & 0o111 != 0);
    Executable::recognises(Path::new(name), &[])
        && !(is_executable && std::fs::read(name).is_ok_and(|it| it.starts_with(b"#!")))
}
