"""Tests that each kind of breaking change both starts the comparison and fails it."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from compare import Api, findings
from declarations import outline

SOURCE = """
#![allow(dead_code)]
pub const fn double(n: u8) -> u8 { let _ = ('}', "}"); n * 2 }
#[derive(Clone)] pub struct Open { pub a: u8 }
pub struct Closed(Private);
struct Private(u8);
impl Closed { pub fn get(&self) {} #[doc(hidden)] pub fn internal() {} }
#[doc(hidden)] pub use Closed as Former;
pub enum Fixed { A }
#[non_exhaustive] pub enum Growing { B }
pub trait Check { fn required(&self); fn provided(&self) {} }
"""
BREAKING = [
    ("pub const fn", "pub(crate) const fn", "double: removed"),
    ("const fn", "fn", "double: changed: const"),
    ("n: u8", "n: u16", "double: changed: signature"),
    ("#[derive(Clone)]", "", "Open: changed: impl Clone"),
    ("pub a: u8", "pub a: u16", "Open::a: changed: type"),
    ("pub a: u8", "pub a: u8, b: u8", "Open: changed: exhaustive list of fields"),
    ("Private(u8)", "Private(*const u8)", "Closed: changed: impl Send"),
    ("pub fn get", "fn get", "Closed::get: removed"),
    ("pub use", "use", "Former: removed"),
    ("{ A }", "{ A, B }", "Fixed: changed: exhaustive list of variants"),
    ("provided(&self) {}", "provided(&self);", "Check::provided: now required"),
    ("Check {", "Check { fn new() {}", "Check: changed: dyn compatibility"),
]
COMPATIBLE = [
    ("{ B }", "{ B, C }"),
    ("required(&self);", "required(&self) {}"),
    ("fn internal()", "fn other()"),
    ("pub enum Fixed { A }", "mod moved { pub enum Fixed { A } } pub use moved::*;"),
]


def api(source: str, with_internal: bool) -> Api:
    flags = "--edition 2024 -Z unstable-options --output-format json --document-private-items --document-hidden-items"
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "lib.rs").write_text(source)
        command = ["rustdoc", "lib.rs", *flags.split()]
        subprocess.run(command, cwd=folder, env={**os.environ, "RUSTC_BOOTSTRAP": "1"}, check=True)
        return Api([Path(folder, "doc/lib.json")], with_internal)


class Tests(unittest.TestCase):
    def test_breaking_changes_are_found(self) -> None:
        released = api(SOURCE, with_internal=False)
        for old, new, finding in BREAKING:
            changed = SOURCE.replace(old, new)
            self.assertNotEqual(outline(SOURCE), outline(changed), finding)
            self.assertIn(f"lib::{finding}", findings(released, api(changed, with_internal=True)))

    def test_compatible_changes_pass(self) -> None:
        changed = SOURCE
        for old, new in COMPATIBLE:
            changed = changed.replace(old, new)
        self.assertEqual(findings(api(SOURCE, with_internal=False), api(changed, with_internal=True)), [])

    def test_bodies_and_private_functions_start_no_comparison(self) -> None:
        private = "use std::{fmt, io}; const N: u8 = { 1 }; pub(crate) fn helper() {} // A comment."
        self.assertEqual(outline(SOURCE), outline(SOURCE.replace("n * 2", "n + n") + private))


if __name__ == "__main__":
    unittest.main()
