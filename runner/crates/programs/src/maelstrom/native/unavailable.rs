//! A stub that replaces `native.rs` on platforms that cannot run Linux programs.

use std::path::Path;

use rand_chacha::ChaCha8Rng;
use sim_os::Disk;

use crate::maelstrom::config::Config;
use crate::maelstrom::running::{RunningProgram, Termination};

/// A placeholder type that can never be constructed, because this platform cannot run Linux programs.
pub(crate) enum Executable {}

impl Executable {
    pub(crate) fn new(file: &Path, contents: &[u8]) -> Option<Result<Self, String>> {
        let path = file.display();
        (contents.starts_with(b"\x7fELF") || contents.starts_with(b"#!")).then(|| {
            Err(format!(
                "{path} is a Linux executable or a script, which `sim` can only run on x86-64 \
                 Linux; build it for WASI, which works everywhere"
            ))
        })
    }

    pub(crate) const fn check_image(&self, _: &[String]) -> Result<(), String> {
        match *self {}
    }

    pub(crate) fn start(
        &self,
        _: &str,
        _: &Config,
        _: &Disk,
        _: ChaCha8Rng,
        _: bool,
    ) -> Result<Box<dyn RunningProgram>, Termination> {
        match *self {}
    }
}
