//! A program file: read once, and shared by all nodes of all runs.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, LazyLock, Mutex, PoisonError};

use serde::de::{Deserialize, Deserializer, Error};
use sim_core::hash::content;
use wasmi::{ExternType, FuncType, Module};

#[cfg(feature = "compiler")]
use crate::guest::compiler;
use crate::guest::interpreter;
use crate::limits::Limit;
use crate::packed::Packed;
use crate::wasi::{self, FUNCTIONS};

/// A program that was built for WASI.
#[derive(Clone)]
pub struct Program(Arc<Loaded>);

pub(crate) struct Loaded {
    /// The file as it is named, and a hash of its contents.
    pub(crate) path: String,
    hash: String,
    pub(crate) interpreted: interpreter::Code,
    #[cfg(feature = "compiler")]
    pub(crate) compiled: compiler::Code,
    pub(crate) packed: Packed,
    /// Whether it reads its standard input without waiting. Go does: one read would stop all goroutines.
    pub(crate) polls: bool,
}

/// The files that were read. A sweep prepares its scenario once, and a replay, a story and a page once more each.
static READ: LazyLock<Mutex<BTreeMap<String, Program>>> = LazyLock::new(Mutex::default);

impl Program {
    /// Reads a program file. `file#hash` is a file with these contents.
    ///
    /// # Errors
    /// Why no node can run it and, after a semicolon, what would be right.
    pub fn read(named: &str) -> Result<Self, String> {
        let (path, hash) = match named.rsplit_once('#') {
            Some((path, hash)) if is_hash(hash) => (path, Some(hash)),
            _ => (named, None),
        };
        let bytes = std::fs::read(path).map_err(|error| {
            format!("cannot read {path}: {error}; name a file that was built for WASI")
        })?;
        let found = format!("{:016x}", content(&bytes));
        if let Some(hash) = hash.filter(|hash| *hash != found) {
            return Err(format!(
                "{path} is not the program that was used in this run: the hash was {hash}, but \
                 is now {found}; rebuild the original program, or use the current one with \
                 --program {path}"
            ));
        }
        let mut read = READ.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = read.get(path).filter(|known| known.0.hash == found) {
            return Ok(known.clone());
        }
        let loaded = Self(Arc::new(Loaded::new(path, found, &bytes)?));
        read.insert(path.into(), loaded.clone());
        Ok(loaded)
    }

    pub(crate) fn loaded(&self) -> &Loaded {
        &self.0
    }
}

impl Loaded {
    fn new(path: &str, hash: String, bytes: &[u8]) -> Result<Self, String> {
        refuse_others(path, bytes)?;
        // The interpreter judges the file for both runtimes, so that they take the same programs.
        let interpreted = interpreter::Code::new(bytes).map_err(|error| {
            format!(
                "{path} is not a WebAssembly module that nodes can run: {error}; rebuild it for \
                 wasm32-wasip1"
            )
        })?;
        let module = &interpreted.0;
        let sections = module.custom_sections().map(|section| (section.name(), section.data()));
        let packed = check_interface(module).and_then(|()| Packed::of(sections));
        let packed = packed.map_err(|why| format!("{path} {why}"))?;
        // https://github.com/WebAssembly/tool-conventions/blob/main/ProducersSection.md
        let is_go = |name: &str, data: &[u8]| {
            name == "go:buildid"
                || name == "producers" && data.windows(3).any(|word| word == b"\x02Go")
        };
        let polls = module.custom_sections().any(|section| is_go(section.name(), section.data()));
        Ok(Self {
            path: path.into(),
            hash,
            interpreted,
            #[cfg(feature = "compiler")]
            compiled: compiler::Code::new(bytes),
            packed,
            polls,
        })
    }
}

/// Checks that a module exports and imports what a program for WASI does.
fn check_interface(module: &Module) -> Result<(), String> {
    const PAGE: u64 = 1 << 16;
    let main = module.get_export("_start");
    if main.as_ref().and_then(ExternType::func) != Some(&FuncType::new([], [])) {
        return Err("has no `main` because it is a library; build it as an executable".into());
    }
    for import in module.imports() {
        let (from, name) = (import.module(), import.name());
        let is_it = |(known, arguments, _): &(&str, &str, _)| {
            *known == name && import.ty().func() == Some(&interpreter::signature(name, arguments))
        };
        if from != wasi::MODULE || !FUNCTIONS.iter().any(is_it) {
            let why = if name.contains("thread") { "threads" } else { "more than WASI preview 1" };
            return Err(format!(
                "needs {why}: it imports {from}.{name}; build it for wasm32-wasip1"
            ));
        }
    }
    match module.get_export("memory") {
        Some(ExternType::Memory(memory)) => {
            Limit::Memory.check(memory.minimum().saturating_mul(PAGE)).map_err(|limit| {
                format!("cannot start: {limit}; link it with a smaller initial memory")
            })
        }
        _ => Err("does not export `memory`; build it for wasm32-wasip1".into()),
    }
}

/// Names the kind of a file that is no WebAssembly module, and how to get one.
fn refuse_others(path: &str, bytes: &[u8]) -> Result<(), String> {
    let build = "build it for WASI, for example with `GOOS=wasip1 GOARCH=wasm go build`";
    match bytes {
        [b'\0', b'a', b's', b'm', 1, 0, 0, 0, ..] => Ok(()),
        [b'\0', b'a', b's', b'm', ..] => {
            Err(format!("{path} is a component for WASI 0.2 or later; build it for wasm32-wasip1"))
        }
        [b'\x7f', b'E', b'L', b'F', ..] | [b'M', b'Z', ..] | [0xcf | 0xca, 0xfa | 0xfe, ..] => {
            Err(format!("{path} is a native executable; {build}"))
        }
        [b'#', b'!', ..] => Err(format!(
            "{path} is a script; pack it with its interpreter, as `runner/crates/programs/examples/python/pack.py` does"
        )),
        _ => Err(format!("{path} is not a WebAssembly module; {build}")),
    }
}

fn is_hash(text: &str) -> bool {
    text.len() == 16 && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Its path and hash, as a scenario names it.
impl fmt::Display for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}#{}", self.0.path, self.0.hash)
    }
}

impl fmt::Debug for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl<'de> Deserialize<'de> for Program {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let named = String::deserialize(deserializer)?;
        Self::read(&named).map_err(D::Error::custom)
    }
}
