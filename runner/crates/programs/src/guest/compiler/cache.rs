//! Caches compiled modules on disk, because compiling a Go program takes many seconds.
//!
//! We do not use Wasmtime's own cache, because it has no checksums and could execute a corrupted entry. In this cache,
//! each entry starts with a digest computed over its key and its machine code. Any problem with the cache is treated as
//! a cache miss, so it cannot affect the outcome of a run.

use std::env::var_os;
use std::fs::{self, DirBuilder};
use std::io::{self, Write as _};
use std::path::PathBuf;

use sha2::{Digest as _, Sha256};
use sim_core::hash::content;
use wasmtime::{Engine, Error, Module};

/// Modules smaller than this are not cached. They compile quickly, and caching them would evict more valuable entries.
const MIN_MODULE_BYTES: usize = 64 << 10;

/// The maximum number of cached modules. Every rebuild of a program adds a new entry, so the oldest entries are deleted
/// when this limit is reached.
const MAX_ENTRIES: usize = 16;

const SUFFIX: &str = ".sim-module";

/// Loads a module from the user's cache, or else compiles it and adds it to the cache.
pub(super) fn load_or_compile(engine: &Engine, wasm: &[u8]) -> Result<Module, Error> {
    match directory().filter(|_| wasm.len() >= MIN_MODULE_BYTES).and_then(ModuleCache::open) {
        Some(cache) => cache.load_or_compile(engine, wasm),
        None => Module::from_binary(engine, wasm),
    }
}

/// Returns the cache directory, or `None` if `SIM_CACHE_DIR` is empty or the user has no home directory.
fn directory() -> Option<PathBuf> {
    if let Some(directory) = var_os("SIM_CACHE_DIR") {
        return (!directory.is_empty()).then(|| directory.into());
    }
    let absolute = |name| var_os(name).map(PathBuf::from).filter(|path| path.is_absolute());
    let base = absolute(if cfg!(windows) { "LOCALAPPDATA" } else { "XDG_CACHE_HOME" });
    Some(base.or_else(|| Some(absolute("HOME")?.join(".cache")))?.join("sim"))
}

/// An on-disk cache of compiled WebAssembly modules.
struct ModuleCache {
    directory: PathBuf,
}

impl ModuleCache {
    /// Opens or creates the cache in `directory`. Returns `None` if other users can write to the directory, because the
    /// cache holds machine code that we will execute.
    fn open(directory: PathBuf) -> Option<Self> {
        let mut builder = DirBuilder::new();
        #[cfg(unix)]
        std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
        builder.recursive(true).create(&directory).ok()?;
        #[cfg(unix)]
        if std::os::unix::fs::MetadataExt::mode(&directory.metadata().ok()?) & 0o022 != 0 {
            return None;
        }
        Some(Self { directory })
    }

    fn load_or_compile(&self, engine: &Engine, wasm: &[u8]) -> Result<Module, Error> {
        let name = entry_name(engine, wasm);
        if let Some(module) = self.load(engine, &name) {
            return Ok(module);
        }
        let module = Module::from_binary(engine, wasm)?;
        // Ignore a failure to write the cache entry. The module will simply be compiled again next time.
        let _ = self.store(&name, &module);
        Ok(module)
    }

    #[expect(unsafe_code, reason = "Wasmtime cannot validate machine code")]
    fn load(&self, engine: &Engine, name: &str) -> Option<Module> {
        let entry = fs::read(self.directory.join(name)).ok()?;
        let (expected, code) = entry.split_first_chunk()?;
        if digest(name.as_bytes(), code) != *expected {
            return None;
        }
        // SAFETY: the digest shows that `code` is what `store` got from `Module::serialize`. Forging an entry requires
        // write access to the user's cache directory, which is trusted like the `sim` executable itself.
        unsafe { Module::deserialize(engine, code) }.ok()
    }

    /// Writes an entry atomically, because several commands may compile the same module at once.
    fn store(&self, name: &str, module: &Module) -> Result<(), Error> {
        let code = module.serialize()?;
        self.make_room()?;
        // Give the temporary file the same suffix as a cache entry. If the process is killed and leaves the file
        // behind, normal eviction will eventually delete it.
        let mut file = tempfile::Builder::new().suffix(SUFFIX).tempfile_in(&self.directory)?;
        file.write_all(&digest(name.as_bytes(), &code))?;
        file.write_all(&code)?;
        file.persist(self.directory.join(name))?;
        Ok(())
    }

    fn make_room(&self) -> io::Result<()> {
        let mut entries: Vec<_> = fs::read_dir(&self.directory)?
            .flatten()
            .filter(|entry| entry.file_name().to_string_lossy().ends_with(SUFFIX))
            .filter_map(|entry| Some((entry.metadata().ok()?.modified().ok()?, entry.path())))
            .collect();
        entries.sort();
        for (_, path) in entries.iter().rev().skip(MAX_ENTRIES - 1) {
            // Ignore errors, because another `sim` process may already have deleted the entry.
            let _ = fs::remove_file(path);
        }
        Ok(())
    }
}

/// Derives a file name from the module, Wasmtime's version and settings, and the features of the processor.
fn entry_name(engine: &Engine, wasm: &[u8]) -> String {
    let settings = content(&engine.precompile_compatibility_hash());
    digest(&settings.to_le_bytes(), wasm).map(|byte| format!("{byte:02x}")).concat() + SUFFIX
}

fn digest(prefix: &[u8], bytes: &[u8]) -> [u8; 32] {
    Sha256::new().chain_update(prefix).chain_update(bytes).finalize().into()
}

#[cfg(test)]
mod tests {
    use tempfile::TempDir;
    use wasmtime::{Config, Instance, Store};

    use super::*;

    fn empty_cache() -> (TempDir, ModuleCache, Engine) {
        let parent = TempDir::new().unwrap();
        let cache = ModuleCache::open(parent.path().join("cache")).unwrap();
        (parent, cache, Engine::default())
    }

    /// Builds a module whose function `f` returns `value`.
    fn wasm(value: i32) -> Vec<u8> {
        wat::parse_str(format!(r#"(module (func (export "f") (result i32) i32.const {value}))"#))
            .unwrap()
    }

    fn run(cache: &ModuleCache, engine: &Engine, value: i32) -> i32 {
        let (module, mut store) =
            (cache.load_or_compile(engine, &wasm(value)).unwrap(), Store::new(engine, ()));
        let instance = Instance::new(&mut store, &module, &[]).unwrap();
        instance.get_typed_func(&mut store, "f").unwrap().call(&mut store, ()).unwrap()
    }

    #[test]
    fn a_valid_entry_is_used_instead_of_compiling() {
        let (_parent, cache, engine) = empty_cache();
        let other = Module::from_binary(&engine, &wasm(2)).unwrap();
        cache.store(&entry_name(&engine, &wasm(1)), &other).unwrap();
        assert_eq!(run(&cache, &engine, 1), 2);
    }

    #[test]
    fn a_damaged_or_misplaced_entry_is_replaced() {
        let (_parent, cache, engine) = empty_cache();
        let path = |value| cache.directory.join(entry_name(&engine, &wasm(value)));
        assert_eq!([1, 2].map(|value| run(&cache, &engine, value)), [1, 2]);
        let [intact, other] = [1, 2].map(|value| fs::read(path(value)).unwrap());
        // Combine module 1's digest with module 2's code. Without the digest check, Wasmtime would load this and return
        // 2.
        let wrong_code = [&intact[..32], &other[32..]].concat();
        for entry in [&[][..], &intact[..intact.len() / 2], &wrong_code, &other] {
            fs::write(path(1), entry).unwrap();
            assert_eq!(run(&cache, &engine, 1), 1);
            assert_eq!(fs::read(path(1)).unwrap(), intact);
        }
    }

    #[test]
    fn an_entry_for_other_settings_is_not_used() {
        let (_parent, cache, engine) = empty_cache();
        let other = Engine::new(Config::new().cranelift_nan_canonicalization(true)).unwrap();
        cache.load_or_compile(&other, &wasm(1)).unwrap();
        assert!(cache.load(&other, &entry_name(&other, &wasm(1))).is_some());
        assert!(cache.load(&engine, &entry_name(&engine, &wasm(1))).is_none());
    }

    #[test]
    fn an_unwritable_cache_is_harmless() {
        let (_parent, cache, engine) = empty_cache();
        fs::remove_dir(&cache.directory).unwrap();
        fs::write(&cache.directory, "not a directory").unwrap();
        assert_eq!(run(&cache, &engine, 1), 1);
        assert!(ModuleCache::open(cache.directory).is_none());
    }

    #[cfg(unix)]
    #[test]
    fn a_directory_that_others_can_write_is_not_used() {
        let (_parent, cache, _) = empty_cache();
        fs::set_permissions(&cache.directory, std::os::unix::fs::PermissionsExt::from_mode(0o777))
            .unwrap();
        assert!(ModuleCache::open(cache.directory).is_none());
    }

    #[test]
    fn eviction_keeps_the_newest_entry_and_unrelated_files() {
        let (_parent, cache, engine) = empty_cache();
        fs::write(cache.directory.join("notes"), "").unwrap();
        (0..20).for_each(|value| assert_eq!(run(&cache, &engine, value), value));
        assert_eq!(fs::read_dir(&cache.directory).unwrap().count(), MAX_ENTRIES + 1);
        assert!(cache.directory.join("notes").exists());
        assert!(cache.load(&engine, &entry_name(&engine, &wasm(19))).is_some());
    }
}
