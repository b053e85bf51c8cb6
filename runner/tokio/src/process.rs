//! Other programs: a node can start none, and each attempt says so.

use std::ffi::OsStr;
use std::io;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{ExitStatus, Output, Stdio};

use crate::escape::Kind;
use crate::kernel::try_with;

/// A command that would start a program.
#[derive(Debug)]
pub struct Command {
    std: std::process::Command,
    kills_on_drop: bool,
}

fn refuse<T>(command: &std::process::Command) -> io::Result<T> {
    let program = command.get_program();
    let call = format_args!("`Command::spawn` for {program:?}");
    try_with(|kernel| kernel.guard.allows_kind(Kind::Process, call));
    let text = format!(
        "a simulated node cannot start {:?}: child processes are not supported",
        command.get_program()
    );
    Err(io::Error::new(io::ErrorKind::Unsupported, text))
}

impl Command {
    /// A command for this program.
    #[must_use]
    pub fn new<S: AsRef<OsStr>>(program: S) -> Self {
        std::process::Command::new(program).into()
    }

    /// The command of the standard library.
    #[must_use]
    pub const fn as_std(&self) -> &std::process::Command {
        &self.std
    }

    /// The command of the standard library.
    pub const fn as_std_mut(&mut self) -> &mut std::process::Command {
        &mut self.std
    }

    /// The command of the standard library.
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

    /// Sets a variable.
    pub fn env<K: AsRef<OsStr>, V: AsRef<OsStr>>(&mut self, key: K, value: V) -> &mut Self {
        self.std.env(key, value);
        self
    }

    /// Sets variables.
    pub fn envs<I: IntoIterator<Item = (K, V)>, K: AsRef<OsStr>, V: AsRef<OsStr>>(
        &mut self,
        variables: I,
    ) -> &mut Self {
        self.std.envs(variables);
        self
    }

    /// Removes a variable.
    pub fn env_remove<K: AsRef<OsStr>>(&mut self, key: K) -> &mut Self {
        self.std.env_remove(key);
        self
    }

    /// Removes all variables.
    pub fn env_clear(&mut self) -> &mut Self {
        self.std.env_clear();
        self
    }

    /// Sets the directory.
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

    /// Has no effect: there is no program to end.
    pub const fn kill_on_drop(&mut self, kills: bool) -> &mut Self {
        self.kills_on_drop = kills;
        self
    }

    /// The value that was passed to [`kill_on_drop`](Self::kill_on_drop).
    #[must_use]
    pub const fn get_kill_on_drop(&self) -> bool {
        self.kills_on_drop
    }

    /// Sets the name that the program sees as its own.
    pub fn arg0<S: AsRef<OsStr>>(&mut self, name: S) -> &mut Self {
        self.std.arg0(name);
        self
    }

    /// Sets the user.
    pub fn uid(&mut self, id: u32) -> &mut Self {
        self.std.uid(id);
        self
    }

    /// Sets the group.
    pub fn gid(&mut self, id: u32) -> &mut Self {
        self.std.gid(id);
        self
    }

    /// Sets the process group.
    pub fn process_group(&mut self, id: i32) -> &mut Self {
        self.std.process_group(id);
        self
    }

    /// Refuses.
    ///
    /// # Errors
    /// Always.
    pub fn spawn(&mut self) -> io::Result<Child> {
        refuse(&self.std)
    }

    /// Refuses.
    ///
    /// # Errors
    /// Always.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn status(&mut self) -> io::Result<ExitStatus> {
        refuse(&self.std)
    }

    /// Refuses.
    ///
    /// # Errors
    /// Always.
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

/// A program that was started: there is none.
#[derive(Debug)]
pub struct Child {
    /// Its standard input.
    pub stdin: Option<ChildStdin>,
    /// Its standard output.
    pub stdout: Option<ChildStdout>,
    /// Its standard error.
    pub stderr: Option<ChildStderr>,
    never: std::convert::Infallible,
}

impl Child {
    /// The number of its process.
    #[must_use]
    pub const fn id(&self) -> Option<u32> {
        match self.never {}
    }

    /// Ends it.
    ///
    /// # Errors
    /// None.
    pub fn start_kill(&mut self) -> io::Result<()> {
        match self.never {}
    }

    /// Ends it, and waits for its end.
    ///
    /// # Errors
    /// None.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn kill(&mut self) -> io::Result<()> {
        match self.never {}
    }

    /// Waits for its end.
    ///
    /// # Errors
    /// None.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn wait(&mut self) -> io::Result<ExitStatus> {
        match self.never {}
    }

    /// Whether it has ended.
    ///
    /// # Errors
    /// None.
    pub fn try_wait(&mut self) -> io::Result<Option<ExitStatus>> {
        match self.never {}
    }

    /// Waits for its end, and returns what it has written.
    ///
    /// # Errors
    /// None.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn wait_with_output(self) -> io::Result<Output> {
        match self.never {}
    }
}

/// The standard input of a program.
pub type ChildStdin = tokio::io::Empty;
/// The standard output of a program.
pub type ChildStdout = tokio::io::Empty;
/// The standard error of a program.
pub type ChildStderr = tokio::io::Empty;
