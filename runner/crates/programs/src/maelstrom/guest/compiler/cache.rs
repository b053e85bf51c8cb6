//! Caches compiled modules on disk, because compiling a Go program takes many seconds.
//!
//! We do not use Wasmtime's own cache, because it has no checksums and could execute a corrupted entry.

use sim_core::internal::hash::content;
use wasmtime::{Engine, Error, Module};

use crate::common::cache::DiskCache;

/// Modules smaller than this are not cached. They compile quickly, and caching them would evict more valuable entries.
const MIN_MODULE_BYTES: usize = 64 << 10;

const SUFFIX: &str = ".sim-module";

/// Loads a module from the user's cache, or else compiles it and adds it to the cache.
pub(super) fn load_or_compile(engine: &Engine, wasm: &[u8]) -> Result<Module, Error> {
    match (wasm.len() >= MIN_MODULE_BYTES).then(|| DiskCache::of_user(SUFFIX)).flatten() {
        Some(cache) => load_or_compile_in(&cache, engine, wasm),
        None => Module::from_binary(engine, wasm),
    }
}

fn load_or_compile_in(cache: &DiskCache, engine: &Engine, wasm: &[u8]) -> Result<Module, Error> {
    let key = key(engine, wasm);
    if let Some(module) = load(cache, engine, &key) {
        return Ok(module);
    }
    let module = Module::from_binary(engine, wasm)?;
    if let Ok(code) = module.serialize() {
        cache.store(&key, &code);
    }
    Ok(module)
}

#[expect(unsafe_code, reason = "Wasmtime cannot validate machine code")]
fn load(cache: &DiskCache, engine: &Engine, key: &[u8]) -> Option<Module> {
    let code = cache.load(key)?;
    // SAFETY: the cache's digest shows that `code` came from `Module::serialize`. Forging an entry requires write access
    // to the user's cache directory, which is trusted like the `sim` executable itself.
    unsafe { Module::deserialize(engine, code) }.ok()
}

/// Combines the module, Wasmtime's version and settings, and the features of the processor.
fn key(engine: &Engine, wasm: &[u8]) -> Vec<u8> {
    [&content(&engine.precompile_compatibility_hash()).to_le_bytes()[..], wasm].concat()
}

#[cfg(test)]
mod tests {
    use tempfile::TempDir;
    use wasmtime::{Config, Instance, Store};

    use super::*;

    fn empty_cache() -> (TempDir, DiskCache, Engine) {
        let parent = TempDir::new().unwrap();
        let cache = DiskCache::open(parent.path().join("cache"), SUFFIX).unwrap();
        (parent, cache, Engine::default())
    }

    /// Builds a module whose function `f` returns `value`.
    fn wasm(value: i32) -> Vec<u8> {
        wat::parse_str(format!(r#"(module (func (export "f") (result i32) i32.const {value}))"#))
            .unwrap()
    }

    fn run(cache: &DiskCache, engine: &Engine, value: i32) -> i32 {
        let (module, mut store) =
            (load_or_compile_in(cache, engine, &wasm(value)).unwrap(), Store::new(engine, ()));
        let instance = Instance::new(&mut store, &module, &[]).unwrap();
        instance.get_typed_func(&mut store, "f").unwrap().call(&mut store, ()).unwrap()
    }

    #[test]
    fn a_valid_entry_is_used_instead_of_compiling() {
        let (_parent, cache, engine) = empty_cache();
        let other = Module::from_binary(&engine, &wasm(2)).unwrap();
        cache.store(&key(&engine, &wasm(1)), &other.serialize().unwrap());
        assert_eq!(run(&cache, &engine, 1), 2);
    }

    #[test]
    fn an_entry_for_other_settings_is_not_used() {
        let (_parent, cache, engine) = empty_cache();
        let other = Engine::new(Config::new().cranelift_nan_canonicalization(true)).unwrap();
        load_or_compile_in(&cache, &other, &wasm(1)).unwrap();
        assert!(load(&cache, &other, &key(&other, &wasm(1))).is_some());
        assert!(load(&cache, &engine, &key(&engine, &wasm(1))).is_none());
    }
}
