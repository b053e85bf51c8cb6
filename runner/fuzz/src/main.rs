//! A libFuzzer target that feeds arbitrary bytes to the scenario loader.

#![no_main]

#[path = "../../tests/register/mod.rs"]
mod register;

use std::sync::LazyLock;

use libfuzzer_sys::fuzz_target;
use sim_runner::Catalogue;
use sim_runner::internal::survives;

static CATALOGUE: LazyLock<Catalogue> =
    LazyLock::new(|| Catalogue::standard().with::<register::StubRegisterSubject>());

fuzz_target!(|bytes: &[u8]| {
    if let Err(why) = survives(&CATALOGUE, bytes) {
        panic!("{why}");
    }
});
