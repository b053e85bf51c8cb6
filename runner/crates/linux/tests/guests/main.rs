//! Runs small C programs on the simulated Linux kernel. These tests need `ptrace` and `cc`, so they are ignored by
//! default:
//!
//! ```sh
//! cargo test -p sim-linux -- --ignored
//! ```

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

mod conformance;
mod isolation;
mod starts;
mod traps;

use std::path::{Path, PathBuf};
use std::process::Command;

use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::SeedableRng as _;
use sim_core::Time;
use sim_linux::{Executable, Guest, Termination};
use sim_os::Effect;
use tempfile::TempDir;

/// Options for starting a test program.
#[derive(Default)]
struct LaunchOptions {
    arguments: Vec<String>,
    image: Vec<String>,
    pauses: sim_os::PauseMode,
}

fn start(
    executable: Executable,
    LaunchOptions { arguments, image, pauses }: LaunchOptions,
    seed: u64,
) -> Result<Guest, Termination> {
    let image = executable.image(&image).expect("the paths exist");
    let mut guest = Guest::boot(
        image,
        sim_linux::GuestOptions { pauses, ..sim_linux::GuestOptions::default() },
        &[],
        ChaCha8Rng::seed_from_u64(seed),
    )?;
    guest.spawn(&sim_linux::Command {
        executable,
        arguments,
        environment: Vec::new(),
        is_server: false,
    })?;
    Ok(guest)
}

/// A compiled test program, stored in its own temporary folder.
struct TestProgram {
    folder: TempDir,
    path: PathBuf,
}

impl TestProgram {
    fn compile(source: &str, flags: &[&str]) -> Self {
        let folder = tempfile::tempdir().expect("a folder can be created");
        let path = folder.path().join("program");
        let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/guests").join(source);
        let mut cc = Command::new("cc");
        cc.arg(source).arg("-o").arg(&path).args(["-pthread", "-lm"]).args(flags);
        let output = cc.output().expect("`cc` is installed");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        Self { folder, path }
    }

    fn start(&self, options: LaunchOptions, seed: u64) -> Guest {
        let contents = std::fs::read(&self.path).expect("the executable exists");
        let executable = Executable::new(&self.path, &contents).expect("the executable is valid");
        start(executable, options, seed).expect("the program starts")
    }

    /// Runs the program on a disk that never fails, and returns its output and how it terminated.
    fn simulate(&self, options: LaunchOptions, seed: u64) -> (Vec<String>, Termination) {
        let (mut guest, mut lines, mut now) = (self.start(options, seed), Vec::new(), Time::ZERO);
        loop {
            guest.set_clocks(now, now);
            let result = guest.run();
            for effect in guest.machine().take_effects() {
                match effect {
                    Effect::Output(line) => lines.push(line),
                    Effect::Barrier(ticket) => guest.machine().complete_sync(ticket, true),
                    Effect::Log(_)
                    | Effect::ServerLog(_)
                    | Effect::Channel(..)
                    | Effect::Disk(_) => {}
                }
            }
            if let Err(end) | Ok(Some(sim_linux::JobExit { end, .. })) = result {
                return (lines, end);
            }
            now = guest.deadline().unwrap_or_else(|| panic!("it hangs after {:?}", lines.last()));
        }
    }
}
