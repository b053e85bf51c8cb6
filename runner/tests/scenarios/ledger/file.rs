//! Reads, writes and compares a file of recorded hashes.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::PathBuf;
use std::{env, fs};

const RECORD: &str = "BLESS=1 cargo test --workspace --test scenarios ledger:: -- --ignored";

/// The hashes of each scenario, in the order of the columns.
pub(super) type Ledger = BTreeMap<String, Vec<String>>;

/// A file with a line of hashes for each scenario.
pub(super) struct LedgerFile {
    pub(super) path: PathBuf,
    pub(super) columns: &'static [&'static str],
}

impl LedgerFile {
    /// Like [`compare`](Self::compare), but first records the measured hashes if `BLESS` is set.
    pub(super) fn bless_and_compare<'a>(
        &self,
        scenarios: impl Iterator<Item = &'a String> + Clone,
        measured: &Ledger,
    ) {
        if env::var_os("BLESS").is_some() {
            let (mut ledger, names) = (self.read(), BTreeSet::from_iter(scenarios.clone()));
            ledger.retain(|name, _| names.contains(name));
            ledger.extend(measured.clone());
            self.write(&ledger);
        }
        self.compare(scenarios, measured);
    }

    /// Asserts that the file has the measured hashes, and no line for anything but `scenarios`.
    pub(super) fn compare<'a>(
        &self,
        scenarios: impl Iterator<Item = &'a String>,
        measured: &Ledger,
    ) {
        let (ledger, names) = (self.read(), BTreeSet::from_iter(scenarios));
        let removed = ledger.keys().filter(|name| !names.contains(name));
        let mut differences: Vec<_> =
            removed.map(|name| format!("{name}: no such scenario")).collect();
        for (name, hashes) in measured {
            for (index, (column, hash)) in self.columns.iter().zip(hashes).enumerate() {
                let recorded = ledger.get(name).and_then(|hashes| hashes.get(index));
                let recorded = recorded.map_or("nothing", String::as_str);
                if hash != recorded {
                    differences
                        .push(format!("{name}: `{column}` is {hash}, but {recorded} is recorded"));
                }
            }
        }
        assert!(
            differences.is_empty(),
            "{}\nIf this change of behaviour is intended, run `{RECORD}`.",
            differences.join("\n")
        );
    }

    fn read(&self) -> Ledger {
        let text = fs::read_to_string(&self.path).expect("the ledger can be read");
        let parse = |line: &str| {
            let mut words = line.split_whitespace().map(String::from);
            Some((words.next()?, words.collect()))
        };
        text.lines().filter(|line| !line.starts_with('#')).filter_map(parse).collect()
    }

    fn write(&self, ledger: &Ledger) {
        let mut text = format!("# Written by `{RECORD}`.\n# scenario {}\n", self.columns.join(" "));
        for (name, hashes) in ledger {
            writeln!(text, "{name} {}", hashes.join(" ")).expect("writing to a string cannot fail");
        }
        fs::write(&self.path, text).expect("the ledger can be written");
    }
}
