//! Stubs for tokio's child process API. They allow libraries that use the API to compile, but spawning a process always
//! fails.

use std::ffi::OsStr;
use std::io;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{ExitStatus, Output, Stdio};

use crate::escape::SimulationEscapeKind;
use crate::kernel::try_with;

/// A process builder that can be configured but not run.
#[derive(Debug)]
pub struct Command {
    std: std::process::Command,
    kills_on_drop: bool,
}

fn refuse<T>(command: &std::process::Command) -> io::Result<T> {
    let program = command.get_program();
    let call = format_args!("`Command::spawn` for {program:?}");
    try_with(|kernel| kernel.escape_monitor.allows_kind(SimulationEscapeKind::Process, call));
    let text = format!(
        "a simulated node cannot start {:?}: child processes are not supported",
        command.get_program()
    );
    Err(io::Error::new(io::ErrorKind::Unsupported, text))
}

impl Command {
    /// Creates a command for the given program.
    #[must_use]
    pub fn new<S: AsRef<OsStr>>(program: S) -> Self {
        std::process::Command::new(program).into()
    }

    /// Returns a reference to the underlying `std` command.
    #[must_use]
    pub const fn as_std(&self) -> &std::process::Command {
        &self.std
    }

    /// Returns a mutable reference to the underlying `std` command.
    pub const fn as_std_mut(&mut self) -> &mut std::process::Command {
        &mut self.std
    }

    /// Returns the underlying `std` command.
    #[must_use]
    pub fn into_std(self) -> std::process::Command {
        self.std
    }

    /// Adds an argument.
    pub fn arg<S: AsRef<OsStr>>(&mut self, argument: S) -> &mut Self {
        self.std.arg(argument);
        self
    }

    /// Adds arguments.
    pub fn args<I: IntoIterator<Item = S>, S: AsRef<OsStr>>(&mut self, arguments: I) -> &mut Self {
        self.std.args(arguments);
        self
    }

    /// Sets an environment variable.
    pub fn env<K: AsRef<OsStr>, V: AsRef<OsStr>>(&mut self, key: K, value: V) -> &mut Self {
        self.std.env(key, value);
        self
    }

    /// Sets several environment variables.
    pub fn envs<I: IntoIterator<Item = (K, V)>, K: AsRef<OsStr>, V: AsRef<OsStr>>(
        &mut self,
        variables: I,
    ) -> &mut Self {
        self.std.envs(variables);
        self
    }

    /// Removes an environment variable.
    pub fn env_remove<K: AsRef<OsStr>>(&mut self, key: K) -> &mut Self {
        self.std.env_remove(key);
        self
    }

    /// Removes all environment variables.
    pub fn env_clear(&mut self) -> &mut Self {
        self.std.env_clear();
        self
    }

    /// Sets the working directory.
    pub fn current_dir<P: AsRef<Path>>(&mut self, directory: P) -> &mut Self {
        self.std.current_dir(directory);
        self
    }

    /// Sets the standard input.
    pub fn stdin<T: Into<Stdio>>(&mut self, stream: T) -> &mut Self {
        self.std.stdin(stream);
        self
    }

    /// Sets the standard output.
    pub fn stdout<T: Into<Stdio>>(&mut self, stream: T) -> &mut Self {
        self.std.stdout(stream);
        self
    }

    /// Sets the standard error.
    pub fn stderr<T: Into<Stdio>>(&mut self, stream: T) -> &mut Self {
        self.std.stderr(stream);
        self
    }

    /// Sets the kill-on-drop flag. The flag is stored, but has no effect in a simulation.
    pub const fn kill_on_drop(&mut self, kills: bool) -> &mut Self {
        self.kills_on_drop = kills;
        self
    }

    /// The value that was passed to [`kill_on_drop`](Self::kill_on_drop).
    #[must_use]
    pub const fn get_kill_on_drop(&self) -> bool {
        self.kills_on_drop
    }

    /// Sets the program's `argv[0]`.
    pub fn arg0<S: AsRef<OsStr>>(&mut self, name: S) -> &mut Self {
        self.std.arg0(name);
        self
    }

    /// Sets the user ID.
    pub fn uid(&mut self, id: u32) -> &mut Self {
        self.std.uid(id);
        self
    }

    /// Sets the group ID.
    pub fn gid(&mut self, id: u32) -> &mut Self {
        self.std.gid(id);
        self
    }

    /// Sets the process group.
    pub fn process_group(&mut self, id: i32) -> &mut Self {
        self.std.process_group(id);
        self
    }

    /// Unsupported: a node cannot start processes.
    ///
    /// # Errors
    /// Always fails.
    pub fn spawn(&mut self) -> io::Result<Child> {
        refuse(&self.std)
    }

    /// Unsupported: a node cannot start processes.
    ///
    /// # Errors
    /// Always fails.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn status(&mut self) -> io::Result<ExitStatus> {
        refuse(&self.std)
    }

    /// Unsupported: a node cannot start processes.
    ///
    /// # Errors
    /// Always fails.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn output(&mut self) -> io::Result<Output> {
        refuse(&self.std)
    }
}

impl From<std::process::Command> for Command {
    fn from(command: std::process::Command) -> Self {
        Self { std: command, kills_on_drop: false }
    }
}

/// A child process. No value of this type can exist in a simulation.
#[derive(Debug)]
pub struct Child {
    /// The child's standard input.
    pub stdin: Option<ChildStdin>,
    /// The child's standard output.
    pub stdout: Option<ChildStdout>,
    /// The child's standard error.
    pub stderr: Option<ChildStderr>,
    never: std::convert::Infallible,
}

impl Child {
    /// Returns the process ID.
    #[must_use]
    pub const fn id(&self) -> Option<u32> {
        match self.never {}
    }

    /// Kills the child without waiting for it.
    ///
    /// # Errors
    /// Never fails.
    pub fn start_kill(&mut self) -> io::Result<()> {
        match self.never {}
    }

    /// Kills the child, and waits for it to exit.
    ///
    /// # Errors
    /// Never fails.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn kill(&mut self) -> io::Result<()> {
        match self.never {}
    }

    /// Waits for the child to exit.
    ///
    /// # Errors
    /// Never fails.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn wait(&mut self) -> io::Result<ExitStatus> {
        match self.never {}
    }

    /// Returns the exit status if the child has exited.
    ///
    /// # Errors
    /// Never fails.
    pub fn try_wait(&mut self) -> io::Result<Option<ExitStatus>> {
        match self.never {}
    }

    /// Waits for the child to exit, and collects its output.
    ///
    /// # Errors
    /// Never fails.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn wait_with_output(self) -> io::Result<Output> {
        match self.never {}
    }
}

/// A placeholder for the standard input of a child process.
pub type ChildStdin = tokio::io::Empty;
/// A placeholder for the standard output of a child process.
pub type ChildStdout = tokio::io::Empty;
/// A placeholder for the standard error of a child process.
pub type ChildStderr = tokio::io::Empty;
