//! `sim completions` and `sim man`: the command line as shells and `man` know it.

use std::path::Path;

use anyhow::Context as _;
use clap::CommandFactory as _;
use clap_complete::aot::{Shell, generate};

use super::print;
use crate::commands::args::{Cli, Completions, Man};
use sim_text::files::find_room_in;
use sim_view::terminal::Color;

/// Prints the completions for a shell.
pub(super) fn completions(args: &Completions, color: Color) -> anyhow::Result<u8> {
    let mut script = Vec::new();
    generate(args.shell, &mut Cli::command(), program(), &mut script);
    let mut script = String::from_utf8(script)?;
    if args.shell == Shell::Zsh {
        // After `*::`, zsh completes no option behind the first file.
        script = script.replace("\n'*::", "\n'*:");
    }
    print(&script, color)
}

/// Writes a page for each command.
pub(super) fn man(args: &Man) -> anyhow::Result<u8> {
    find_room_in(&args.out)?;
    // The name of a command lives as long as the program.
    let command = Cli::command().name(&*program().leak());
    let written = std::fs::create_dir_all(&args.out)
        .and_then(|()| clap_mangen::generate_to(command, &args.out));
    written.with_context(|| format!("cannot write to {}", args.out.display()))?;
    Ok(0)
}

/// The name under which this program was started: a program with protocols of its own has another.
fn program() -> String {
    let typed = std::env::args_os().next().unwrap_or_default();
    let name = Path::new(&typed).file_stem().map(|name| name.to_string_lossy().into_owned());
    name.unwrap_or_else(|| String::from("sim"))
}
