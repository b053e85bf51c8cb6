//! Loads and validates program files. Each file is loaded once, and then shared by all nodes in all runs.

use std::collections::BTreeMap;
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock, Mutex, PoisonError};

use rand_chacha::ChaCha8Rng;
use serde::de::{Deserialize, Deserializer, Error};
use sim_core::internal::hash::content;
use sim_os::Disk;
use sim_text::start_folders::StartFolders;
use wasmi::{ExternType, FuncType, Module};

use crate::maelstrom::config::Config;
#[cfg(feature = "compiler")]
use crate::maelstrom::guest::compiler;
use crate::maelstrom::guest::{WasiProcess, interpreter};
use crate::maelstrom::limits::WasmLimit;
use crate::maelstrom::native::Executable;
use crate::maelstrom::packed::WasmCustomSections;
use crate::maelstrom::running::{RunningProgram, Termination};
use crate::maelstrom::wasi::{self, FUNCTIONS};

/// A WASI module, a Linux executable or a script.
#[derive(Clone)]
pub struct Program {
    loaded: Arc<LoadedProgram>,
}

/// A program's code, with its path and hash.
struct LoadedProgram {
    /// The path as the user wrote it.
    path: String,
    hash: String,
    code: ProgramCode,
}

enum ProgramCode {
    Wasi(WasiModule),
    Linux(Box<Executable>),
}

/// A WASI module.
pub(crate) struct WasiModule {
    /// The module's file name, which the program receives as `argv[0]`. The directory is omitted so that a run does not
    /// depend on the file's location.
    pub(crate) name: String,
    pub(crate) interpreted: interpreter::InterpretedModule,
    #[cfg(feature = "compiler")]
    pub(crate) compiled: compiler::CompiledModule,
    pub(crate) packed: WasmCustomSections,
    /// Whether the program needs non-blocking standard input. This is true for Go programs, in which a blocking read
    /// would stop all goroutines.
    pub(crate) polls: bool,
}

/// The programs that have been loaded, keyed by their paths as written and as found. They are cached because one command may prepare the same scenario
/// several times.
static LOADED: LazyLock<Mutex<LoadedPrograms>> = LazyLock::new(Mutex::default);

type LoadedPrograms = BTreeMap<(String, PathBuf), Arc<LoadedProgram>>;

impl Program {
    /// Loads a program from a file. If `named` has the form `file#hash`, the file's contents must match the hash.
    ///
    /// # Errors
    ///
    /// Returns the reason why the program cannot run, followed by a semicolon and a suggested fix.
    pub fn read(named: &str) -> Result<Self, String> {
        let (path, hash) = match named.rsplit_once('#') {
            Some((path, hash)) if is_hash(hash) => (path, Some(hash)),
            _ => (named, None),
        };
        let file = StartFolders::current().resolve(path, Path::is_file)?;
        let shown = file.display();
        let bytes = std::fs::read(&file).map_err(|error| {
            format!("cannot read {shown}: {error}; name an executable, a script or a WASI module")
        })?;
        // A WASI module is not read again by its runs, but shards must record it too.
        sim_text::inputs::note(&file);
        let found = format!("{:016x}", content(&bytes));
        if let Some(hash) = hash.filter(|hash| *hash != found) {
            return Err(format!(
                "{shown} is not the program that was used in this run: the hash was {hash}, but \
                 is now {found}; rebuild the original program, or use the current one with \
                 --program {shown}"
            ));
        }
        let mut read = LOADED.lock().unwrap_or_else(PoisonError::into_inner);
        let key = (path.to_owned(), file.clone());
        if let Some(known) = read.get(&key).filter(|known| known.hash == found) {
            return Ok(Self { loaded: known.clone() });
        }
        let code = match Executable::new(&file, &bytes) {
            Some(executable) => ProgramCode::Linux(Box::new(executable?)),
            None => ProgramCode::Wasi(WasiModule::new(path, &bytes)?),
        };
        let loaded = Arc::new(LoadedProgram { path: path.into(), hash: found, code });
        read.insert(key, loaded.clone());
        Ok(Self { loaded })
    }

    /// Returns the program's path if it is a Linux program.
    pub(crate) fn native_path(&self) -> Option<&str> {
        matches!(self.loaded.code, ProgramCode::Linux(_)).then_some(&self.loaded.path)
    }

    /// Checks that the program can run with the settings in `config`.
    pub(crate) fn check_config(&self, config: &Config) -> Result<(), String> {
        let is_invalid = |(name, value): &(&String, &String)| {
            name.is_empty() || name.contains(['=', '\0']) || value.contains('\0')
        };
        if let Some((name, _)) = config.env.iter().find(is_invalid) {
            return Err(format!(
                "{name:?} cannot be set in `env`; use a name without `=`, and no NUL characters"
            ));
        }
        match &self.loaded.code {
            ProgramCode::Linux(executable) => executable.check_image(&config.image)?,
            ProgramCode::Wasi(_) if config.strace || !config.image.is_empty() => {
                return Err(format!(
                    "{} is built for WASI; remove `image` and `strace`, which are for Linux programs",
                    self.loaded.path
                ));
            }
            ProgramCode::Wasi(_) => {}
        }
        Ok(())
    }

    /// Starts the program on the named node, with the given disk contents.
    pub(crate) fn start(
        &self,
        node: &str,
        config: &Config,
        disk: &Disk,
        random: ChaCha8Rng,
        is_first: bool,
    ) -> Result<Box<dyn RunningProgram>, Termination> {
        match &self.loaded.code {
            ProgramCode::Wasi(wasm) => {
                Ok(Box::new(WasiProcess::start(wasm, config, disk, random)?))
            }
            ProgramCode::Linux(executable) => {
                executable.start(node, config, disk, random, is_first)
            }
        }
    }
}

impl WasiModule {
    fn new(path: &str, bytes: &[u8]) -> Result<Self, String> {
        require_wasm_module(path, bytes)?;
        // Always validate the module with the interpreter, even if it will be compiled, so that both runtimes accept
        // the same programs.
        let interpreted = interpreter::InterpretedModule::new(bytes).map_err(|error| {
            format!(
                "{path} is not a WebAssembly module that nodes can run: {error}; rebuild it for \
                 wasm32-wasip1"
            )
        })?;
        let module = &interpreted.0;
        let sections = module.custom_sections().map(|section| (section.name(), section.data()));
        let packed = check_interface(module).and_then(|()| WasmCustomSections::of(sections));
        let packed = packed.map_err(|why| format!("{path} {why}"))?;
        // Detect Go programs by their build ID or their `producers` section. See
        // https://github.com/WebAssembly/tool-conventions/blob/main/ProducersSection.md
        let is_go = |name: &str, data: &[u8]| {
            name == "go:buildid"
                || name == "producers" && data.windows(3).any(|word| word == b"\x02Go")
        };
        let polls = module.custom_sections().any(|section| is_go(section.name(), section.data()));
        Ok(Self {
            name: path.rsplit(['/', '\\']).next().unwrap_or(path).into(),
            interpreted,
            #[cfg(feature = "compiler")]
            compiled: compiler::CompiledModule::new(bytes),
            packed,
            polls,
        })
    }
}

/// Checks that a module has the imports and exports of a WASI command.
fn check_interface(module: &Module) -> Result<(), String> {
    const PAGE: u64 = 1 << 16;
    let main = module.get_export("_start");
    if main.as_ref().and_then(ExternType::func) != Some(&FuncType::new([], [])) {
        return Err("has no `main` because it is a library; build it as an executable".into());
    }
    for import in module.imports() {
        let (from, name) = (import.module(), import.name());
        let is_match = |(known, arguments, _): &(&str, &str, _)| {
            *known == name && import.ty().func() == Some(&interpreter::signature(name, arguments))
        };
        if from != wasi::MODULE || !FUNCTIONS.iter().any(is_match) {
            let why = if name.contains("thread") { "threads" } else { "more than WASI preview 1" };
            return Err(format!(
                "needs {why}: it imports {from}.{name}; build it for wasm32-wasip1"
            ));
        }
    }
    match module.get_export("memory") {
        Some(ExternType::Memory(memory)) => {
            WasmLimit::Memory.check(memory.minimum().saturating_mul(PAGE)).map_err(|limit| {
                format!("cannot start: {limit}; link it with a smaller initial memory")
            })
        }
        _ => Err("does not export `memory`; build it for wasm32-wasip1".into()),
    }
}

/// Returns an error if the file is not a WebAssembly module. The error says what kind of file it is, and how to build a
/// module instead.
fn require_wasm_module(path: &str, bytes: &[u8]) -> Result<(), String> {
    let build = "build it for WASI, for example with `GOOS=wasip1 GOARCH=wasm go build`";
    match bytes {
        [b'\0', b'a', b's', b'm', 1, 0, 0, 0, ..] => Ok(()),
        [b'\0', b'a', b's', b'm', ..] => {
            Err(format!("{path} is a component for WASI 0.2 or later; build it for wasm32-wasip1"))
        }
        [b'M', b'Z', ..] | [0xcf | 0xca, 0xfa | 0xfe, ..] => {
            Err(format!("{path} is an executable for Windows or macOS; {build}"))
        }
        _ => Err(format!("{path} is not a WebAssembly module, an executable or a script; {build}")),
    }
}

fn is_hash(text: &str) -> bool {
    text.len() == 16 && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Formats the program as `path#hash`. A scenario can use this syntax to refer to the program.
impl fmt::Display for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}#{}", self.loaded.path, self.loaded.hash)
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
