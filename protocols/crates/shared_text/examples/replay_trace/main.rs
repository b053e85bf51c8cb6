//! Replays a recorded editing session keystroke by keystroke, and compares the result with the recorded text:
//!
//! ```sh
//! cargo run --release -p sim-shared-text --example replay_trace automerge-paper.json
//! ```
//!
//! Pass a number instead of a file to generate a synthetic trace with that many keystrokes.

#![expect(clippy::print_stdout, clippy::print_stderr, reason = "this is a command-line program")]

mod replay;
mod trace;

use std::process::ExitCode;

use trace::EditingTrace;

fn main() -> ExitCode {
    match run() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::from(2)
        }
    }
}

fn run() -> Result<(), String> {
    let mut arguments = std::env::args().skip(1);
    let (Some(from), None) = (arguments.next(), arguments.next()) else {
        return Err(
            "give a file of github.com/josephg/editing-traces, or a number of keystrokes".into()
        );
    };
    let trace = match from.parse() {
        Ok(keystrokes) => EditingTrace::generate(keystrokes),
        Err(_) => EditingTrace::read(&from)?,
    };
    println!("{} edits, {} bytes in the end", trace.patches.len(), trace.end.len());
    let [typed, received, merged] = replay::replay(&trace)?;
    println!("typed at one node              {typed:>10.1?}");
    println!("received by another            {received:>10.1?}");
    println!("merged as a state by a third   {merged:>10.1?}");
    println!("All three have the recorded text.");
    Ok(())
}
