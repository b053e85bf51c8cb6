//! The languages in which learners can write their solutions, and the build command for each language.

use std::process::Command;

use clap::ValueEnum;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, ValueEnum, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Language {
    Rust,
    Go,
    Python,
}

/// The runtime for Python solutions. Rust and Go solutions are always compiled for WASI.
#[derive(Clone, Copy, PartialEq, Eq, Debug, ValueEnum)]
pub(super) enum PythonRuntime {
    /// As a Linux program, with the installed Python. This is not a security sandbox
    Native,
    /// With the WASI build of CPython that SIM_PYTHON points to
    Wasi,
}

impl Language {
    pub(super) const ALL: [Self; 3] = [Self::Rust, Self::Go, Self::Python];

    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Rust => "rust",
            Self::Go => "go",
            Self::Python => "python",
        }
    }

    pub(super) const fn extension(self) -> &'static str {
        match self {
            Self::Rust => "rs",
            Self::Go => "go",
            Self::Python => "py",
        }
    }

    /// Returns the name of the file that contains the learner's solution.
    pub(super) fn solution(self) -> String {
        format!("solution.{}", self.extension())
    }

    /// Returns the command that builds a solution, and the path of the resulting program.
    pub(super) fn build(self, python: PythonRuntime) -> (Command, &'static str) {
        let (line, program) = match self {
            Self::Rust => (
                "cargo build --quiet --release --target wasm32-wasip1 --target-dir target",
                "target/wasm32-wasip1/release/solution.wasm",
            ),
            // Keep the build path and the Git commit out of the binary, so that identical sources produce identical
            // binaries.
            Self::Go => (
                "go build -trimpath -buildvcs=false -o target/solution.wasm .",
                "target/solution.wasm",
            ),
            Self::Python if python == PythonRuntime::Native => {
                ("python3 -B bundle.py", "target/solution")
            }
            Self::Python if cfg!(windows) => ("python -B build.py", "target/solution.wasm"),
            Self::Python => ("python3 -B build.py", "target/solution.wasm"),
        };
        let (tool, arguments) = line.split_once(' ').expect("each tool has arguments");
        let mut command = Command::new(tool);
        command.args(arguments.split(' ')).envs([("GOOS", "wasip1"), ("GOARCH", "wasm")]);
        (command, program)
    }

    /// Describes the tools needed to build a solution.
    pub(super) const fn needs(self, python: PythonRuntime) -> &'static str {
        match self {
            Self::Rust => "Rust 1.90 or later, and `rustup target add wasm32-wasip1`",
            Self::Go => "Go 1.22 or later",
            Self::Python if matches!(python, PythonRuntime::Native) => "Python 3.8 or later",
            Self::Python => {
                "Python 3 (preferably 3.11), and SIM_PYTHON set to a WASI build of CPython"
            }
        }
    }
}
