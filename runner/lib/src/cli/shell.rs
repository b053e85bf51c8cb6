//! `sim completions` and `sim man`: generate shell completions and man pages.

use std::path::Path;

use anyhow::Context as _;
use clap::CommandFactory as _;
use clap_complete::aot::{Shell, generate};
use sim_text::files::ensure_folder_writable;
use sim_text::outputs;
use sim_view::terminal::ColorMode;

use crate::args::{CompletionsArgs, ManArgs};
use crate::cli::definition::Cli;
use crate::console::print;

/// Prints the completions for a shell.
pub(super) fn completions(args: &CompletionsArgs, color: ColorMode) -> anyhow::Result<u8> {
    let mut script = Vec::new();
    generate(args.shell, &mut Cli::command(), program(), &mut script);
    let mut script = String::from_utf8(script)?;
    if args.shell == Shell::Zsh {
        // clap generates `*::`, which makes zsh stop completing options after the first file argument. Use `*:`
        // instead.
        script = script.replace("\n'*::", "\n'*:");
    }
    print(&script, color)
}

/// Writes a man page for each command.
pub(super) fn man(args: &ManArgs) -> anyhow::Result<u8> {
    ensure_folder_writable(&args.out)?;
    // Leak the program's name, because clap needs a `'static` string.
    let mut command = Cli::command().name(&*program().leak()).disable_help_subcommand(true);
    command.build();
    write_man_pages(&command, &args.out)?;
    Ok(0)
}

fn write_man_pages(command: &clap::Command, folder: &Path) -> anyhow::Result<()> {
    for subcommand in command.get_subcommands().filter(|it| !it.is_hide_set()) {
        write_man_pages(subcommand, folder)?;
    }
    let page = clap_mangen::Man::new(command.clone());
    let file = folder.join(page.get_filename());
    outputs::write_with(&file, "man page", |out| page.render(out))
        .with_context(|| format!("cannot write {}", file.display()))
}

/// Returns the name of the running executable. This differs from `sim` when users build the CLI into their own crate.
fn program() -> String {
    let typed = std::env::args_os().next().unwrap_or_default();
    let name = Path::new(&typed).file_stem().map(|name| name.to_string_lossy().into_owned());
    name.unwrap_or_else(|| String::from("sim"))
}
