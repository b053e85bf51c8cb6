//! The arguments of the commands that set up a shell: `completions` and `man`.

use std::path::PathBuf;

use clap::Args;
use clap_complete::aot::Shell;

#[derive(Args, Debug)]
pub(crate) struct CompletionsArgs {
    /// The shell to print completions for
    #[arg(value_name = "SHELL")]
    pub(crate) shell: Shell,
}

#[derive(Args, Debug)]
pub(crate) struct ManArgs {
    /// The folder to write the man pages to, such as `~/.local/share/man/man1`
    #[arg(value_name = "DIR")]
    pub(crate) out: PathBuf,
}
